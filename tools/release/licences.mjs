/** Names the packages that a bundle contains, each with the text of its licence, as most licences ask for. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const TEXT = /^(licen[cs]e|copying|notice)/i;
const BETWEEN = `\n\n${'-'.repeat(80)}\n\n`;

/** `folders`: those of the packages. */
export function licencesOf(folders) {
  const parts = new Map();
  for (const folder of folders) {
    const { name, version, license, author } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    const texts = readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() && TEXT.test(entry.name))
      .map((entry) => readFileSync(join(folder, entry.name), 'utf8').trim());
    const by = typeof author === 'string' ? author : (author?.name ?? '');
    const head = `${name} ${version} · ${typeof license === 'string' ? license : (license?.type ?? 'see its text')}`;
    parts.set(head, [head, ...(texts.length > 0 ? texts : [by])].join('\n\n'));
  }
  return `${[...parts.values()].join(BETWEEN)}\n`;
}

/** The packages that a text of `licencesOf` names. */
export function packagesNamedIn(text) {
  return text.split(BETWEEN).flatMap((part) => {
    const [, name, version, license] = /^(\S+) (\S+) · (.+)/.exec(part) ?? [];
    return name === undefined ? [] : [{ name, version, license }];
  });
}

export function packagesIn(files) {
  const folders = files.map((file) => /^(.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+)[\\/]/.exec(file)?.[1]);
  return [...new Set(folders.filter((folder) => folder !== undefined))];
}
