/**
 * The terms for the attributes, sources and ids of a block, and those that a search asks for. Pure.
 *
 * Attribute values are indexed by their words, which are runs of ASCII letters and digits. Indexing each run of three
 * characters, as for messages, would cost more than the ids in the values take themselves. Text beyond ASCII has the
 * terms of a message.
 *
 * The numbers are stored: changing them needs a new format.
 */
import { crc32 } from 'node:zlib';
import { termsIn, termsSought } from './terms.js';

/**
 * Values that rarely repeat share this many terms. A term of its own would cost each of them 40 bytes; a shared one
 * costs a search one needless block for each half million of such values. A prime, so that all bits of an id count.
 */
export const SHARED_TERMS = 2 ** 19 - 1;
const [ID_WORDS, PAIRS, PLAIN_WORDS] = [2 ** 28, 2 ** 29, 2 ** 30];
/** A word with a digit counts as an id from this length on. */
const ID_WORD_CHARS_MIN = 5;
const PAIR_VALUE_CHARS_MAX = 64;
const [HASH_START, HASH_FACTOR] = [0x811c9dc5, 0x01000193];

const STRING = String.raw`"([^"\\]*(?:\\.[^"\\]*)*)"`;
/** A string of a JSON text; if it is a name, also its value unless that is an object or an array. */
const MEMBER = new RegExp(String.raw`${STRING}(?:\s*:\s*(?:${STRING}|([^\s,{}[\]"]+)))?`, 'g');
const BEYOND_ASCII = /[\u0080-\uFFFF]+/g;

export const sourceTerm = (source: string): number => crc32(`source ${source}`) | (1 << 31);

/** `log_record_by_id` computes the same in SQL. */
export function idTerm(id: string): number {
  const hex = id.replaceAll('-', '');
  let folded = 0;
  for (let at = 0; at < 32; at += 8) folded ^= Number.parseInt(hex.slice(at, at + 8), 16);
  return (folded >>> 0) % SHARED_TERMS;
}

/** Calls `take` for the members of JSON texts, at any depth. An object, an array and a string without a name give no value. */
export function eachMember(json: string, take: (name: string, value: string | undefined) => void): void {
  MEMBER.lastIndex = 0;
  for (let match = MEMBER.exec(json); match !== null; match = MEMBER.exec(json))
    take(unescaped(match[1]!), match[2] === undefined ? match[3] : unescaped(match[2]));
}

/** The distinct terms of records. `attributes` holds their JSON texts, in which numbers count as they are written. */
export function fieldTermsIn(attributes: string, sources: Iterable<string>): number[] {
  const terms = new Set<number>();
  for (const source of new Set(sources)) terms.add(sourceTerm(source));
  eachMember(attributes, (name, value) => {
    if (value !== undefined) addAttribute(terms, name, value);
  });
  for (const term of termsIn(attributes.match(BEYOND_ASCII)?.join('\n') ?? '')) terms.add(term);
  return [...terms];
}

/** The terms of an attribute value that contains `text`, with its first and last word whole. */
export function wordsSought(text: string): number[] {
  const terms = new Set(text.match(BEYOND_ASCII)?.flatMap(termsSought));
  addWords(terms, text);
  return [...terms];
}

/** The terms of an attribute that has exactly this name and value. */
export function attributeSought(name: string, value: string): number[] {
  const terms = new Set(wordsSought(value));
  addAttribute(terms, name, value);
  return [...terms];
}

/** Short common words, as in `retries=3`, select few blocks only together with the name. */
function addAttribute(terms: Set<number>, name: string, value: string): void {
  if (addWords(terms, value) || value.length > PAIR_VALUE_CHARS_MAX) return;
  terms.add(PAIRS + (mixed(hashOf(value, hashOf(name, HASH_START) + 1)) % SHARED_TERMS));
}

/** Returns whether one of the words is an id. */
function addWords(terms: Set<number>, text: string): boolean {
  let [hash, length, hasDigit, hasId] = [HASH_START, 0, false, false];
  for (let at = 0; at <= text.length; at++) {
    const unit = at < text.length ? text.charCodeAt(at) : 0;
    const [isDigit, lower] = [unit >= 0x30 && unit <= 0x39, unit | 0x20];
    if (isDigit || (lower >= 0x61 && lower <= 0x7a)) {
      hash = Math.imul(hash ^ lower, HASH_FACTOR);
      hasDigit ||= isDigit;
      length++;
    } else if (length > 0) {
      const isId: boolean = hasDigit && length >= ID_WORD_CHARS_MIN;
      terms.add(isId ? ID_WORDS + (mixed(hash) % SHARED_TERMS) : PLAIN_WORDS + (mixed(hash) >>> 2));
      hasId ||= isId;
      [hash, length, hasDigit] = [HASH_START, 0, false];
    }
  }
  return hasId;
}

const unescaped = (text: string): string => (text.includes('\\') ? String(JSON.parse(`"${text}"`)) : text);

/** FNV-1a. */
function hashOf(text: string, start: number): number {
  let hash = start;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), HASH_FACTOR);
  return hash;
}

function mixed(hash: number): number {
  const once = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return (once ^ (once >>> 13)) >>> 0;
}
