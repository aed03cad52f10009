/** Checks that every relative link in a Markdown file leads to a file, and to a heading if it names one. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

const root = resolve(import.meta.dirname, '..');
const LINK = /\]\((?![a-z]+:)([^)#\s]*)(?:#([^)\s]+))?\)/g;

const proseOf = (file) => readFileSync(file, 'utf8').replaceAll(/^ *```[^]*?^ *```/gm, '');
/** The anchor that GitHub gives a heading. */
const anchorOf = (heading) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
const anchorsIn = (file) => [...proseOf(file).matchAll(/^#+ (.*)/gm)].map(([, heading]) => anchorOf(heading));

const pages = globSync('**/*.md', { cwd: root, exclude: ['**/node_modules', '**/dist'] });
const broken = pages.flatMap((page) =>
  [...proseOf(join(root, page)).matchAll(LINK)].flatMap(([link, path, anchor]) => {
    const target = path === '' ? join(root, page) : join(root, dirname(page), path);
    const isThere =
      existsSync(target) && (anchor === undefined || !target.endsWith('.md') || anchorsIn(target).includes(anchor));
    return isThere ? [] : [`${page}: ${link.slice(2, -1)} leads nowhere`];
  }),
);
console.log(broken.length === 0 ? `the links of ${pages.length} pages hold` : broken.join('\n'));
process.exitCode = broken.length === 0 ? 0 : 1;
