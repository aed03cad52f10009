/** Reduces a surface to the names that the manual of its folder shows, because only those are promised. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const MANUAL = [
  '{README,SECURITY}.md',
  'docs/*.md',
  'docs/{basics,concepts,guides,operating,reference}/*.md',
  'docs/api/*.json',
  'examples/**/*.{md,ts,mjs}',
  'docker/{README.md,prometheus/*.yml,grafana/dashboards/*.json}',
  'libs/{sdk/*,common/contracts}/README.md',
];
/** The manual lists all of the other sections, in generated pages or by `--help`. */
const BY_NAME = ['agent', 'client', 'contracts', 'gossip', 'metrics', 'schemas'];

/** Of a page only the code counts, because its prose has words such as "Reach" and "Silence" too. */
function codeIn(file) {
  const text = readFileSync(file, 'utf8');
  if (file.includes('grafana')) return (text.match(/"expr": .*/g) ?? []).join(' ');
  return file.endsWith('.md') ? (text.match(/```[^]*?```|`[^`\n]+`/g) ?? []).join(' ') : text;
}

export function documentedPart(surface, folder) {
  const files = globSync(MANUAL, { cwd: folder, exclude: (path) => path.endsWith('node_modules') });
  const words = new Set(files.flatMap((file) => codeIn(join(folder, file)).match(/\w+/g) ?? []));
  const kept = Object.fromEntries(Object.keys(surface).map((section) => [section, {}]));
  // What a promised name takes or gives is promised too.
  const keep = (section, name) => {
    const found = surface[section]?.[name];
    if (found === undefined || name in kept[section]) return;
    kept[section][name] = found;
    for (const [, where, other] of JSON.stringify(found).matchAll(/"#(\w+)\.([^"]+)"/g)) keep(where, other);
  };
  const isShown = (name) => ['', '_bucket', '_count', '_sum'].some((ending) => words.has(name + ending));
  for (const [section, names] of Object.entries(surface))
    for (const name of Object.keys(names)) if (!BY_NAME.includes(section) || isShown(name)) keep(section, name);
  return kept;
}
