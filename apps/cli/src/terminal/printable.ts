/** Control characters, line separators, and the marks that reorder the text around them. */
const UNPRINTABLE = /[\p{Cc}\u2028\u2029\u202A-\u202E\u2066-\u2069]/gu;

const hex = (character: string, digits: number): string => character.charCodeAt(0).toString(16).padStart(digits, '0');

/** Escapes control characters but those in `kept`, so that untrusted text cannot command the terminal. */
export const printableBut = (text: string, kept: string): string =>
  text.replaceAll(UNPRINTABLE, (one) =>
    kept.includes(one) ? one : one < '\u0100' ? `\\x${hex(one, 2)}` : `\\u${hex(one, 4)}`,
  );

export const printable = (text: string): string => printableBut(text, '');

const NAME_SHOWN_MAX = 60;

/** A printable name that leaves room on its line. `--json` has it whole. */
export function shortened(name: string): string {
  const shown = printable(name);
  return shown.length > NAME_SHOWN_MAX ? `${shown.slice(0, NAME_SHOWN_MAX - 1).toWellFormed()}…` : shown;
}

/** The same JSON value, with the characters escaped that `JSON.stringify` leaves as they are. Null for other text. */
export function printableJson(text: string): string | null {
  if (!/^[[{]/.test(text)) return null;
  if (text.search(UNPRINTABLE) === -1) return text;
  try {
    JSON.parse(text);
  } catch {
    return null;
  }
  return text.replaceAll(UNPRINTABLE, (one) => (one === '\n' ? one : one < ' ' ? ' ' : `\\u${hex(one, 4)}`));
}
