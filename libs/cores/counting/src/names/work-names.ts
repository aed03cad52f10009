/**
 * Masks the names of queues, topics and patterns. Work is counted under its real name, which may contain the name of a
 * customer. In the name that leaves the process, a short hash replaces each part that may be data: `sync-…#3fa`.
 *
 * Members share no secret, so anybody can compute that hash for a guess. The hash is therefore too short to single out a
 * value: one value in 4,093 has the same hash. It covers only the hidden part, so further queues of one customer reveal
 * nothing more.
 */
import { Busiest, sumByName } from '../figures/busiest.js';
import { DIGEST_LENGTH, ROUTE_LENGTH_MAX, TOPIC_LENGTH_MAX } from '../limits.js';
import { memoized } from './memoized.js';

/** The number of different hashes is the largest prime that has three hexadecimal digits. */
const HASH_COUNT = 4093;
const HASH = /(?<=…)#[\da-f]{3}/g;
/** Only this many histograms may have a hash in their name, so that customers' queues leave room for rare other work. */
const HASHED_HISTOGRAMS_MAX = 64;
const SEARCHED_MAX = 1000;
const DIGITS_MAX = 5;

/** The text after this character keeps two handlers of the same queue name apart, and never leaves the process. */
const SCOPE = '\0';
const HANDLER_OF = /^(handler of \w+ )([^\0]*)/;

const IN_ADDRESS = String.raw`[^ :/\\{}()[\]<>,;|]`;
const LETTER = String.raw`[^ \p{P}\p{S}]`;
/** Matches one part of a name: a mail address, a UUID or MAC address, a number with its groups, or a word. */
const PART = new RegExp(
  [
    String.raw`${IN_ADDRESS}+(?:@|%40)(?!v?\d{1,3}(?:\.\d{1,3}){0,2}$)${IN_ADDRESS}+`,
    String.raw`[\da-f]{2,8}(?:[:-][\da-f]{2,12}){4,}(?!${LETTER})`,
    String.raw`\+?\(?\d+(?:[ ()./_-]{1,2}\d+)*(?!${LETTER})`,
    `${LETTER}+`,
  ].join('|'),
  'giu',
);
const PLAIN = /^(?:[a-z]|[A-Z][a-z]{2})*$/;
const ACRONYM = /(?<=[a-z]{2})[A-Z]{2,5}(?![a-z])|^[A-Z]{2,5}(?=[A-Z][a-z]{2})/;
const MIXED_CASE = /^[^@]*[a-z]\d*[A-Z][^@]*$/;
const VERSION = /[vV]\d{1,2}(?:(?:alpha|beta)\d{1,2})?$/;

export const handlerOfQueue = (queue: string, scope?: string): string =>
  `handler of queue ${queue}${scope === undefined ? '' : SCOPE + scope}`;

/** Returns the FNV-1a hash of the text's bytes in UTF-8, without its lowest bit. */
export function hashOf(text: string): number {
  let hash = 0x81_1c_9d_c5;
  for (const [byte] of encodeURIComponent(text.toWellFormed()).matchAll(/%..|./g)) {
    const value = byte.length === 1 ? byte.charCodeAt(0) : parseInt(byte.slice(1), 16);
    hash = Math.imul(hash ^ value, 0x01_00_01_93);
  }
  return hash >>> 1;
}

/** Senders and subscribers name a queue or pattern by this digest of its library and its masked name. */
export const computeDigest = memoized((destination) => hashOf(destination).toString(36).padStart(DIGEST_LENGTH, '0'));

const hide = (text: string): string => `…#${(hashOf(text) % HASH_COUNT).toString(16).padStart(3, '0')}`;

export class WorkNames {
  /** `isHarmlessWord` says whether a word of mixed case looks like an identifier, and not like a token. */
  constructor(private readonly isHarmlessWord: (word: string) => boolean) {}

  /** Returns the name under which a route, handler or job leaves the process. Long names stay distinct when cut. */
  readonly showWork = memoized((work) => {
    const [, kind, name = ''] = HANDLER_OF.exec(work) ?? [];
    const shown = kind === undefined ? work : kind + this.mask(name);
    if (shown.length <= ROUTE_LENGTH_MAX) return shown;
    const end = hide(shown);
    return shown.slice(0, ROUTE_LENGTH_MAX - end.length).toWellFormed() + end;
  });

  /** Returns the name under which a Kafka topic leaves the process. */
  readonly showTopic = memoized((topic) => this.mask(topic).slice(0, TOPIC_LENGTH_MAX).toWellFormed());

  /** Replaces each part of the name that may be data by a short hash. */
  mask(given: string): string {
    const name = given.slice(0, SEARCHED_MAX);
    const spans: { readonly start: number; end: number }[] = [];
    const parts = [...name.matchAll(PART)];
    // If one part is a token, all parts with capitals are hidden, because a token may contain separators and some of
    // its pieces look like words.
    const hasToken = parts.some(([part]) => MIXED_CASE.test(part) && !this.isOrdinary(part));
    for (const { 0: part, index } of parts) {
      const mayBePieceOfToken = hasToken && /[A-Z]/.test(part);
      if (this.isOrdinary(part) && !mayBePieceOfToken) continue;
      const last = spans.at(-1);
      // Neighbouring parts share one hash, because a hash for each piece of a token would reveal more of the token.
      if (last !== undefined && /^[_+-]*$/.test(name.slice(last.end, index))) last.end = index + part.length;
      else spans.push({ start: index, end: index + part.length });
    }
    return spans.reduceRight(
      (rest, { start, end }) => rest.slice(0, start) + hide(name.slice(start, end)) + rest.slice(end),
      name,
    );
  }

  /** True for a short number, and for words with at most one number and a version: `b2b`, `syncCRM`, `s3UploadV2`. */
  private isOrdinary(part: string): boolean {
    if (part.replaceAll(/\D/g, '').length > DIGITS_MAX || /[@%\p{C}]/u.test(part)) return false;
    if (/^[\d +()./_-]+$/.test(part)) return true;
    const words = part.replace(VERSION, '').split(/\d+/);
    const isWord = (word: string): boolean => PLAIN.test(word) || this.isHarmlessWord(word.replace(ACRONYM, ''));
    return words.length <= 2 && words.every(isWord);
  }
}

/** Names the histograms of work. The busiest names with a hash keep their hash, and the others share the name without it. */
export class HistogramNames {
  private readonly hashed = new Busiest(HASHED_HISTOGRAMS_MAX);

  constructor(private readonly names: WorkNames) {}

  of(work: string): string {
    const shown = this.names.showWork(work);
    const shared = shown.replaceAll(HASH, '');
    return shared !== shown && this.hashed.admit(shown) ? shown : shared;
  }

  /** Takes the number of uses of each name in the last window. Returns true if `of` gives other names from now on. */
  keepBusiest(counts: ReadonlyMap<string, number>): boolean {
    const hashed = [...sumByName(counts, this.names.showWork)].filter(([shown]) => shown.search(HASH) >= 0);
    return this.hashed.review(new Map(hashed)).length > 0;
  }
}
