/** Durations, numbers and names as people read them. */
const MINUTE_S = 60;
const HOUR_S = 3600;
const DAY_S = 86_400;

/** A rounded duration: `0.4 s`, `12 s`, `3 min`, `5 h`, `2 d`. */
export function formatDuration(ms: number): string {
  const seconds = Math.max(0, ms) / 1000;
  return seconds < 10 ? `${seconds.toFixed(1)} s` : formatLong(seconds);
}

/** The same in whole seconds, for live counters: `8 s`, `3 min`. */
export const formatSeconds = (ms: number): string => formatLong(Math.max(0, ms) / 1000);

function formatLong(seconds: number): string {
  if (seconds < 2 * MINUTE_S) return `${Math.round(seconds)} s`;
  if (seconds < 2 * HOUR_S) return `${Math.round(seconds / MINUTE_S)} min`;
  if (seconds < 2 * DAY_S) return `${Math.round(seconds / HOUR_S)} h`;
  return `${Math.round(seconds / DAY_S)} d`;
}

/** `310 ms`, `1.2 s`. */
export const formatShort = (ms: number): string =>
  ms < 1000 ? `${Math.max(0, Math.round(ms))} ms` : formatDuration(ms);

/** `97%`. */
export const formatShare = (share: number): string => `${Math.round(share * 100)}%`;

/** `1 member`, `1,200 members`. */
export const formatCount = (count: number, singular: string, plural = `${singular}s`): string =>
  `${formatNumber(count)} ${count === 1 ? singular : plural}`;

export const formatNumber = (value: number): string => String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ',');

/** `a`, `a and b`, `a, b and 12 more`. */
export function formatNames(names: readonly string[], shownMax = 3): string {
  if (names.length <= 1) return names.join('');
  const shown = names.length > shownMax ? names.slice(0, shownMax - 1) : names.slice(0, -1);
  const last = names.length > shownMax ? `${formatNumber(names.length - shown.length)} more` : names.at(-1);
  return `${shown.join(', ')} and ${last}`;
}

/** Prefixes `zone` unless the name begins with it: `zone-b`, `zone eu-1`. Null is the whole cluster. */
export function formatZone(zone: string | null): string {
  if (zone === null) return 'the cluster';
  // Members that name no zone get this one.
  if (zone === 'default') return 'the services without a zone';
  return /^zone/i.test(zone) ? zone : `zone ${zone}`;
}

/** Puts user text on one line, and strips control characters and bidirectional overrides. */
export const plain = (text: string): string =>
  text
    .replace(/[\p{Cc}\s]+/gu, ' ')
    .replace(/[\u202A-\u202E\u2066-\u2069]/g, '')
    .trim();

/** Adds a full stop unless the text already has closing punctuation. */
export function withStop(text: string): string {
  const trimmed = text.trim();
  return trimmed === '' || /[.!?…]$/.test(trimmed) ? trimmed : `${trimmed}.`;
}

/** Text of a user or of a service as a sentence. */
export const asSentence = (text: string): string => capital(withStop(text));

export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** `12.0 s`. */
export const formatTenths = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** The limit of a reason and of a mark's detail in the contracts. Characters. */
const RECORD_TEXT_LENGTH_MAX = 512;

/** Shortens a sentence until it fits into a record. */
export const cutToLength = (text: string): string =>
  text.length <= RECORD_TEXT_LENGTH_MAX ? text : `${text.slice(0, RECORD_TEXT_LENGTH_MAX - 1).toWellFormed()}…`;
