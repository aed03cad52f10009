/** Which records a live tail shows, and the event id from which it resumes. Pure. */
import type { LogRecord } from '@muster/contracts';
import type { Offsets } from '@muster/log-query';
import type { LogFilter, Parsed } from '../query/filters.js';
import { spellingsOf, withOneSigma } from '../query/spellings.js';

/** The offsets of all partitions in their order, such as `17.0.230`. */
export function tailId(offsets: Offsets): string {
  const length = Math.max(0, ...Object.keys(offsets).map(Number)) + 1;
  return Array.from({ length }, (_, partition) => offsets[partition] ?? 0).join('.');
}

export function parseTailId(text: string): Parsed<Offsets> {
  if (/^\d{1,15}(\.\d{1,15})*$/.test(text))
    return { kind: 'ok', value: Object.fromEntries(text.split('.').map(Number).entries()) };
  return {
    kind: 'rejected',
    reason: `Last-Event-ID: is ${JSON.stringify(text.slice(0, 80))}: must be an id of this stream`,
  };
}

export const matches = ({ from, to, level, service, q }: LogFilter, record: LogRecord): boolean =>
  (from === undefined || record.timeUnixMs >= from.getTime()) &&
  (to === undefined || record.timeUnixMs < to.getTime()) &&
  (level === undefined || level.includes(record.level)) &&
  (service === undefined || record.service === service) &&
  (q === undefined || spellingsOf(q).some((text) => folded(record.message).includes(folded(text))));

const folded = (text: string): string => withOneSigma(text).toLowerCase();
