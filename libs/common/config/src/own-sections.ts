/** Tells a file of Muster's settings from another of the same name. Pure. */
import { sectionOf } from './file-settings.js';

const KEY = /^(?<indent>[^\S\r\n]*)(?:\{\s*)?["']?(?<name>[\w.-]+)["']?\s*:/gm;

/**
 * Whether a key at the top level names a section. The text is not parsed, because a file with a syntax error must be
 * recognised too, so that the error is reported.
 */
export function hasOwnSections(text: string): boolean {
  const keys = Array.from(text.matchAll(KEY), ({ groups }) => groups as { indent: string; name: string });
  const top = keys[0]?.indent.length ?? 0;
  return keys.some(({ indent, name }) => indent.length <= top && sectionOf(name, []) !== undefined);
}
