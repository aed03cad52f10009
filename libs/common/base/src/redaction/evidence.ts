/** What is known of the program that has written a text. It shows which words are the program's own, and so no data. */

export interface Evidence {
  /** The source code of the statements that have thrown or logged the text. */
  readonly statements: readonly string[];
  /** Whole source files, in which the text may be defined as a constant. They are read only if they are needed. */
  readonly files: () => readonly string[];
  /** The values of the program's settings, and its folders. They vouch for hosts and for the start of a path. */
  readonly settings: () => readonly string[];
  /** True if the place that has written the text is known, and its source was read. */
  readonly hasPlace?: boolean;
  /** True if a server or its driver has written the text, and not the application. */
  readonly isOfServer?: boolean;
}

export const NO_EVIDENCE: Evidence = { statements: [], files: () => [], settings: () => [] };

const WORD = /[\p{L}\p{M}\d_]+(?:['’]\p{L}+)?/gu;
/** A literal that has only the start or the end of a text must share this many words with it. Fewer may be a name. */
const SHARED_WORDS_MIN = 3;
const LITERAL_LENGTH_MAX = 400;
const QUOTATION_MARKS = ["'", '"', '`'];

export const splitWords = (text: string): string[] => text.match(WORD) ?? [];

/** In `can\'t` and `\nNext`, the backslash belongs to the language and not to the text. */
const unescaped = (source: string): string => source.replaceAll(/\\[nrt]/g, ' ').replaceAll('\\', '');

/** The words of source code. A prefix such as Python's `f'` is no part of the word that follows it. */
export function listWordsOf(sources: readonly string[]): Set<string> {
  const words = sources.flatMap((source) => splitWords(unescaped(source)));
  return new Set([...words, ...words.flatMap((word) => word.split(/['’]/))]);
}

/** Finds the string literal that is the whole text, or with which the text begins. */
export function findOpeningLiteral(text: string, files: readonly string[]): string | undefined {
  const words = text.split(' ');
  const isShort = words.length < SHARED_WORDS_MIN && !text.includes('…');
  // What redaction has masked is in no literal, so the opening ends before it.
  const opening = words
    .slice(0, SHARED_WORDS_MIN)
    .join(' ')
    .replace(/[^\p{L}\d]*….*/u, '');
  if (!isShort && !opening.includes(' ')) return undefined;
  for (const mark of QUOTATION_MARKS) {
    const found = findIn(files, mark + escapeMark(opening, mark) + (isShort ? mark : ''));
    if (found !== undefined) return readLiteral(found.file.slice(found.at + 1, found.at + LITERAL_LENGTH_MAX), mark);
  }
  return undefined;
}

/** Finds the template with which the text ends, such as `Order ${id} was not found`. */
export function findClosingLiteral(text: string, files: readonly string[]): string | undefined {
  const words = text.split(' ');
  if (words.length <= SHARED_WORDS_MIN) return undefined;
  const closing = words.slice(-SHARED_WORDS_MIN).join(' ');
  for (const mark of QUOTATION_MARKS) {
    const found = findIn(files, escapeMark(closing, mark) + mark);
    if (found === undefined) continue;
    const before = found.file.slice(Math.max(0, found.at - LITERAL_LENGTH_MAX), found.at);
    return before.slice(before.lastIndexOf(mark) + 1) + closing;
  }
  return undefined;
}

const escapeMark = (text: string, mark: string): string => text.replaceAll(mark, `\\${mark}`);

function findIn(files: readonly string[], part: string): { file: string; at: number } | undefined {
  for (const file of files) {
    const at = file.indexOf(part);
    if (at >= 0) return { file, at };
  }
  return undefined;
}

/** A literal ends at its closing mark, unless `+` joins it to another one. */
function readLiteral(source: string, mark: string): string {
  const end = new RegExp(String.raw`(?<!\\|\+\s{0,40})${mark}(?!\s{0,40}\+)`).exec(source);
  return source.slice(0, end?.index);
}
