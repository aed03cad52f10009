/**
 * The names of queues, topics and patterns. Work is counted under the real name, which may be that of a customer. In the
 * name that leaves the process, each part that may be data is replaced by a short hash: `sync-…#3fa`.
 *
 * Members share no secret, so anybody can compute that hash for a guess. It is therefore too short to single out a value:
 * one in 4,093 has the same. It covers only the hidden part, so further queues of one customer tell nothing more.
 */
import { isHarmlessWord } from '@muster/base';
import { ROUTE_LENGTH_MAX, TOPIC_LENGTH_MAX } from '@muster/contracts';
import { memoized } from '../hooks/memoized.js';
import { Busiest, sumByName } from './busiest.js';

/** The largest prime of three hexadecimal digits. */
const HASHES = 4093;
const HASH = /(?<=…)#[\da-f]{3}/g;
/** Customers' queues must leave histograms for other work, also for work that is too rare to displace them. */
const HASHED_HISTOGRAMS_MAX = 64;
const SEARCHED_MAX = 1000;
const DIGITS_MAX = 5;

/** What follows `SCOPE` keeps work apart, and is never shown. */
const SCOPE = '\0';
const HANDLER_OF = /^(handler of \w+ )([^\0]*)/;

const IN_ADDRESS = String.raw`[^ :/\\{}()[\]<>,;|]`;
const LETTER = String.raw`[^ \p{P}\p{S}]`;
/** A mail address; a UUID or MAC address; a number with its groups; a word. */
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

/** FNV-1a. */
export function hashOf(text: string): number {
  let hash = 0x81_1c_9d_c5;
  for (const byte of Buffer.from(text)) hash = Math.imul(hash ^ byte, 0x01_00_01_93);
  return hash >>> 1;
}

const hidden = (text: string): string => `…#${(hashOf(text) % HASHES).toString(16).padStart(3, '0')}`;

/** A short number, or words with at most one number and a version: `b2b`, `oauth2`, `syncCRM`, `s3UploadV2`. */
function isOrdinary(part: string): boolean {
  if (part.replaceAll(/\D/g, '').length > DIGITS_MAX || /[@%\p{C}]/u.test(part)) return false;
  if (/^[\d +()./_-]+$/.test(part)) return true;
  const words = part.replace(VERSION, '').split(/\d+/);
  return words.length <= 2 && words.every((word) => PLAIN.test(word) || isHarmlessWord(word.replace(ACRONYM, '')));
}

export function maskedName(given: string): string {
  const name = given.slice(0, SEARCHED_MAX);
  const spans: { readonly start: number; end: number }[] = [];
  const parts = [...name.matchAll(PART)];
  // A token may hold separators, and some of its pieces look like words.
  const hasToken = parts.some(([part]) => MIXED_CASE.test(part) && !isOrdinary(part));
  for (const { 0: part, index } of parts) {
    if (isOrdinary(part) && !(hasToken && /[A-Z]/.test(part))) continue;
    const last = spans.at(-1);
    // The hash of each piece of a token would tell more than one of the whole.
    if (last !== undefined && /^[_+-]*$/.test(name.slice(last.end, index))) last.end = index + part.length;
    else spans.push({ start: index, end: index + part.length });
  }
  return spans.reduceRight(
    (rest, { start, end }) => rest.slice(0, start) + hidden(name.slice(start, end)) + rest.slice(end),
    name,
  );
}

/** The name under which a route, handler or job leaves the process. Those that are cut stay distinct too. */
export const shownWork = memoized((work) => {
  const [, kind, name = ''] = HANDLER_OF.exec(work) ?? [];
  const shown = kind === undefined ? work : kind + maskedName(name);
  if (shown.length <= ROUTE_LENGTH_MAX) return shown;
  const end = hidden(shown);
  return shown.slice(0, ROUTE_LENGTH_MAX - end.length).toWellFormed() + end;
});

/** The name under which a Kafka topic leaves the process. */
export const shownTopic = memoized((topic) => maskedName(topic).slice(0, TOPIC_LENGTH_MAX).toWellFormed());

/** The names of histograms. The busiest names with a hash keep it, and the others share the name without it. */
export class HistogramNames {
  private readonly hashed = new Busiest(HASHED_HISTOGRAMS_MAX);

  of(work: string): string {
    const shown = shownWork(work);
    const shared = shown.replaceAll(HASH, '');
    return shared !== shown && this.hashed.admit(shown) ? shown : shared;
  }

  /** `counts` are the uses of each name in the last window. Returns whether `of` gives other names from now on. */
  keepBusiest(counts: ReadonlyMap<string, number>): boolean {
    const hashed = [...sumByName(counts, shownWork)].filter(([shown]) => shown.search(HASH) >= 0);
    return this.hashed.review(new Map(hashed)).length > 0;
  }
}
