/** The sentences of the logs page. Pure. */
import type { StoredLog } from '@muster/contracts';
import { asSentence, plain } from '@muster/explain';
import type { Fault } from '../../data/requests.js';

/** `around`: the moment as people read it; empty for the newest records. */
export function headlineOf(filter: URLSearchParams, around: string, isEmpty: boolean): string {
  const subject = filter.has('traceId') ? 'this trace' : (filter.get('source') ?? filter.get('service'));
  const of = subject === null ? '' : ` of ${plain(subject)}`;
  const isNarrowed = filter.size > (subject === null ? 0 : 1);
  if (isEmpty) return `No record${of} ${isNarrowed ? 'matches' : 'is stored'}.`;
  const records = `${isNarrowed ? 'matching ' : ''}records${of}`;
  return around === '' ? `The newest ${records}.` : asSentence(`${records} around ${around}`);
}

const NEAR_MS = 300_000;

/** True if there are records, and none within five minutes of the moment. */
export const areFar = (rows: readonly StoredLog[], aroundUnixMs: number | null): boolean =>
  aroundUnixMs !== null &&
  rows.length > 0 &&
  rows.every(({ time }) => Math.abs(Date.parse(time) - aroundUnixMs) > NEAR_MS);

export function formatFault({ statusCode, code, message }: Fault): string {
  if (statusCode === 401) return 'Sign in to read logs.';
  if (statusCode === 403) return `You lack the right to read logs: ${message}.`;
  if (code === 'NO_MEMBER')
    return 'Logs are stored by Muster’s service “consumer”, and none of its members is responding. Start one, or try again.';
  if (code === 'QUERY_TIMEOUT' || statusCode === 504)
    return 'The search took too long. Narrow it by a service, a source or a level.';
  return asSentence(statusCode === 400 ? `The search was refused: ${message}` : message);
}
