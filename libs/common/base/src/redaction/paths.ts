/** Keeps the parts of a file's path that come from the program's source or settings. Any other part may be data. */
import { type Evidence, listWordsOf, splitWords } from './evidence.js';
import { isHarmlessWord } from './harmless-words.js';

/** Node quotes the path of a failed system call, which may be relative and may hold spaces. */
const OF_SYSTEM_ERROR = /(?<=\bE[A-Z]+: [a-z ]{1,60}, [a-z]{1,12} (?:'[^'\n]{0,500}' -> )?)(')([^'\n]{1,500})'(?!\w)/;
const QUOTED = /(?<!\w|module )(?<mark>["'])(\/[^"'\n]{1,500})\k<mark>(?!\w)/;
const BARE = /(?<!\S)(\/[^\s"'():,]{1,500})(?=[:,]?(?:\s|$))/;
const PATH = new RegExp([OF_SYSTEM_ERROR, QUOTED, BARE].map(({ source }) => source).join('|'), 'g');
const PLACEHOLDER = /\bPATH(\d+)\b/g;
const PATHS_MAX = 4;
const SEARCHED_MAX = 10_000;

/**
 * Runs `redact` on a text whose paths are replaced by placeholders, and then puts the masked paths back. A path inside
 * a place that is removed whole, such as a statement, disappears with it.
 */
export function withKnownPaths(text: string, evidence: Evidence, redact: (text: string) => string): string {
  const paths: string[] = [];
  const replace = (whole: string, ...groups: (string | undefined)[]): string => {
    const [systemMark, ofSystem, quotationMark, quoted, bare] = groups;
    if (paths.length >= PATHS_MAX) return whole;
    const masked = maskPath(ofSystem ?? quoted ?? bare ?? '', evidence);
    const mark = systemMark ?? quotationMark ?? '';
    return /[^/…]/.test(masked) ? `PATH${paths.push(mark + masked + mark) - 1}` : whole;
  };
  const hidden = text.slice(0, SEARCHED_MAX).replaceAll(PATH, replace) + text.slice(SEARCHED_MAX);
  return redact(hidden).replaceAll(PLACEHOLDER, (_, index: string) => paths[Number(index)] ?? '…');
}

function maskPath(path: string, evidence: Evidence): string {
  const parts = path.split('/');
  const partsFromSettings = countPartsFromSettings(parts, evidence.settings());
  const ofStatements = listWordsOf(evidence.statements);
  const isProven = (part: string, at: number): boolean => {
    if (at < partsFromSettings || splitWords(part).every((word) => ofStatements.has(word))) return true;
    // A last part without an extension is mostly the name of a record, which any literal could equal by chance.
    const mayBeConstant = at < parts.length - 1 || part.includes('.');
    return mayBeConstant && evidence.files().some((file) => isPartOfLiteral(part, file));
  };
  return parts
    .map((part, at) => (isHarmlessWord(part) && isProven(part, at) ? part : '…'))
    .join('/')
    .replaceAll(/…(?:\/…)+/g, '…');
}

/** The number of leading parts that the path shares with the value of one setting. */
function countPartsFromSettings(parts: readonly string[], settings: readonly string[]): number {
  const counts = settings.map((value) => {
    const known = value.split('/');
    const firstDifference = parts.findIndex((part, at) => part !== known[at]);
    return firstDifference < 0 ? parts.length : firstDifference;
  });
  return Math.max(0, ...counts);
}

/** `part` has a harmless shape, so the dot and the dollar are its only special characters. */
const isPartOfLiteral = (part: string, file: string): boolean =>
  file.includes(part) && new RegExp(`["'\`/]${part.replaceAll(/[^\w-]/g, '.')}["'\`/]`).test(file);
