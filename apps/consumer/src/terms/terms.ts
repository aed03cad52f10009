/**
 * The terms under which a block is indexed, and those that a search asks for. Pure.
 *
 * A term is a number for the service, the level, a run of one to three characters, or a run of four digits. A block
 * that contains a text has all terms of that text. The reverse does not hold, so readers check each record.
 *
 * The numbers are stored: changing them needs a new format.
 */
import { crc32 } from 'node:zlib';

/** Three ASCII characters fit below this number without collisions. Other runs are hashed into the next range. */
const HASHED = 2 ** 21;
const DIGITS = 2 * HASHED;
const ZERO = 0x30;
const DOT_ABOVE = 0x307;

/** Scratch space: one bit for each term. All zero between calls. */
const seen = new Uint8Array((DIGITS + 10_000) / 8);
const folded = new Uint16Array(2 ** 16);

export const serviceTerm = (service: string): number => crc32(`service ${service}`) | (1 << 31);
export const levelTerm = (level: string): number => crc32(`level ${level}`) | (1 << 31);

/** SQL for a term that 256 consecutive blocks share, so that a search can be confined to some of them. */
export const NEIGHBOURS_TERM = `(${2 * DIGITS} + (block >> 8))::int`;

/** The distinct terms of stored text. */
export const termsIn = (text: string): number[] => termsOf(text, true);

/** The terms to ask for. Runs of one and two characters add nothing where there is a run of three. */
export function termsSought(text: string): number[] {
  const long = termsOf(text, false);
  return long.length > 0 ? long : termsIn(text);
}

function termsOf(text: string, withShort: boolean): number[] {
  const terms: number[] = [];
  let [first, second, digitCount, lastDigits] = [0, 0, 0, 0];
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    // Some locales add this mark when they lower "İ".
    if (unit === DOT_ABOVE) continue;
    const third = (folded[unit] ||= fold(unit));
    if ((withShort || first !== 0) && add(terms, runTerm(first, second, third)) && withShort) {
      add(terms, runTerm(0, second, third));
      add(terms, runTerm(0, 0, third));
    }
    digitCount = third >= ZERO && third <= ZERO + 9 ? digitCount + 1 : 0;
    if (digitCount > 0) lastDigits = (lastDigits % 1000) * 10 + third - ZERO;
    if (digitCount >= 4) add(terms, DIGITS + lastDigits);
    first = second;
    second = third;
  }
  for (const term of terms) seen[term >> 3] = 0;
  return terms;
}

/** Returns false if the run was certainly seen before. A hashed term may have come from another run. */
function add(terms: number[], term: number): boolean {
  const bit = 1 << (term & 7);
  if ((seen[term >> 3]! & bit) !== 0) return term >= HASHED;
  seen[term >> 3]! |= bit;
  terms.push(term);
  return true;
}

function runTerm(first: number, second: number, third: number): number {
  if ((first | second | third) < 0x80) return (first << 14) | (second << 7) | third;
  return HASHED + (Math.imul(Math.imul((first << 16) | second, 0x9e3779b1) ^ third, 0x85ebca6b) >>> 11);
}

/** Maps all cases of a letter to one code unit. It is coarser than `ILIKE`, whose rules depend on the server's locale. */
function fold(unit: number): number {
  // The cases of a letter outside the basic plane differ only in the low surrogate.
  if (unit >= 0xdc00 && unit <= 0xdfff) return 0xdc00;
  return String.fromCharCode(unit).toLowerCase().toUpperCase().toLowerCase().charCodeAt(0);
}
