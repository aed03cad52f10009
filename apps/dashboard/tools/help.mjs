/** Renders the first part of the manual as one page, so that it is at hand in an incident, and fits the running release. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { Marked } from 'marked';
import { BASE, projectFolder } from './vite-options.mjs';

const FOLDER = 'docs/basics';
const PAGES = ['messages', 'noise', 'notifications', 'services', 'install', 'privacy'];
const STYLES = ['src/style/tokens.css', 'tools/help.css'];

const read = (path) => readFileSync(join(projectFolder, path), 'utf8');
const anchorOf = (heading) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');

const marked = new Marked({
  renderer: {
    heading: ({ text, depth }) => `<h${depth + 1} id="${anchorOf(text)}">${text}</h${depth + 1}>`,
    link({ href, tokens }) {
      const [text, [path, anchor]] = [this.parser.parseInline(tokens), href.split('#')];
      if (URL.canParse(href)) return text;
      if (path.startsWith('..')) return `${text} (<code>${posix.join(FOLDER, path)}</code>)`;
      return `<a href="#${anchor ?? posix.basename(path, '.md')}">${text}</a>`;
    },
  },
});

function documentOf(stylesheet) {
  const pages = PAGES.map((name) => [name, read(`../../${FOLDER}/${name}.md`).replace(/^Next: .*/m, '')]);
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Help · Muster</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="${BASE}${stylesheet}">
<nav>
<h1><a href="${BASE}">Muster</a> help</h1>
${pages.map(([name, text]) => `<a href="#${name}">${/^# (.*)/.exec(text)[1]}</a>`).join('\n')}
</nav>
<main>${pages.map(([name, text]) => `<article id="${name}">${marked.parse(text, { async: false })}</article>`).join('\n')}</main>
</html>`;
}

export const isOfHelp = (fileName) => /^(?:assets.)?help[.-]/.test(fileName);

export const help = {
  name: 'help',
  generateBundle() {
    const styles = this.emitFile({ type: 'asset', name: 'help.css', source: STYLES.map(read).join('') });
    this.emitFile({ type: 'asset', fileName: 'help.html', source: documentOf(this.getFileName(styles)) });
  },
};
