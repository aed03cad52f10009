/** Reads the commands out of the pages that a team follows to set Muster up. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '@muster/test-cluster';

/** With a heading, only the first section of that name counts, up to the next heading. */
const PAGES = [
  'README.md#For a team',
  'CHANGELOG.md#Upgrade steps',
  ...['install', 'services', 'notifications', 'messages', 'noise', 'privacy'].map((name) => `docs/basics/${name}.md`),
  ...['upgrades', 'server', 'tls', 'security', 'production', 'load-balancers'].map(
    (name) => `docs/operating/${name}.md`,
  ),
  'docs/guides/without-coordinators.md',
];
const FENCED = /^ *```(\w*)\n([^]*?)^ *```$/gm;
/** In running text, code is a command if it begins with one of these programs. */
const INLINE = /`((?:\w+=\S+ )*(?:muster|npm|npx|node|docker|helm|kubectl|curl|openssl|systemctl) [^`]+)`/g;

export interface Command {
  readonly page: string;
  /** As it is written, without a comment at its end. */
  readonly text: string;
}

function textOf(page: string): string {
  const [file = '', heading] = page.split('#');
  const text = readFileSync(join(ROOT, file), 'utf8');
  const section = heading === undefined ? text : text.split(/^##+ /m).find((part) => part.startsWith(heading));
  if (section === undefined) throw new Error(`there is no ${page}`);
  return section;
}

/** A line that ends in a backslash or a pipe goes on in the next. */
const linesOf = (block: string): string[] =>
  block
    .split(/(?<![\\|])\n/)
    .map((line) => line.replace(/(^|\s+)#.*$/, '').trim())
    .filter((line) => line !== '');

export function commandsIn(text: string): string[] {
  const blocks = Array.from(text.matchAll(FENCED), ([, language, block = '']) => (language === 'sh' ? block : ''));
  const inline = Array.from(text.replaceAll(FENCED, '').matchAll(INLINE), ([, command = '']) => command);
  return [...new Set([...blocks.flatMap(linesOf), ...inline])];
}

export const allCommands = (): Command[] =>
  PAGES.flatMap((page) => commandsIn(textOf(page)).map((text) => ({ page: page.replace(/#.*/, ''), text })));

/** The first block of a page in this language, such as a settings file. */
export function blockOf(page: string, language: string): string {
  const block = Array.from(textOf(page).matchAll(FENCED)).find(([, found]) => found === language)?.[2];
  if (block === undefined) throw new Error(`${page} has no block of ${language}`);
  return block;
}
