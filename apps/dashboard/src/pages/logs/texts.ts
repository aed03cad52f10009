/** The sentences of the logs page. Pure. */
import type { StoredLog } from '@muster/contracts';
import { asSentence, plain } from '@muster/explain';
import type { Fault } from '../../data/requests.js';

const subjectOf = (filter: URLSearchParams): string | null =>
  filter.has('traceId') ? 'this trace' : (filter.get('source') ?? filter.get('service'));

function suffixOf(filter: URLSearchParams): string {
  const subject = subjectOf(filter);
  return subject === null ? '' : ` of ${plain(subject)}`;
}

export const titleOf = (filter: URLSearchParams): string => `Logs${suffixOf(filter)}`;

export function absenceOf(filter: URLSearchParams, hasRange: boolean): string {
  const isNarrowed = hasRange || filter.size > (subjectOf(filter) === null ? 0 : 1);
  return `No record${suffixOf(filter)} ${isNarrowed ? 'matches' : 'is stored'}.`;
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
  return statusCode === 400 ? 'This address names a filter that is not valid. Clear the filters.' : asSentence(message);
}
