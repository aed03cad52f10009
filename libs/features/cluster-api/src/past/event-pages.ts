/**
 * Parses queries for past events and builds their pages, newest first. Shared by coordinators, gateways and event
 * stores. Pure.
 */
import {
  type ClusterEvent,
  EVENTS_LIMIT_DEFAULT,
  EVENTS_LIMIT_MAX,
  isMemberEvent,
  MEMBER_STATUSES,
  type PastEvents,
} from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { wholeIn } from '../queries/whole.js';

export interface PastQuery {
  /** Only events before this log index; `NEWEST` for all. */
  readonly before: number;
  readonly limit: number;
  readonly filters: PastFilters;
}
/** Values in one list are ORed, and lists are ANDed. An empty list matches all. */
export interface PastFilters {
  readonly nodeId: readonly string[];
  readonly service: readonly string[];
  readonly zone: readonly string[];
  /** The status that a member changed to. */
  readonly status: readonly string[];
}

export const NEWEST = Number.MAX_SAFE_INTEGER;
const FILTERS = ['nodeId', 'service', 'zone', 'status'] as const;
const KNOWN: readonly string[] = ['before', 'limit', 'format', 'consistency', ...FILTERS];
/** An index this far ahead belongs to another cluster: coordinators never differ by so many entries. */
const AHEAD_MAX = 10_000;

/** Null without `before` or a filter: such requests page forwards, as in the first release. */
export function pastQuery(url: string): PastQuery | null {
  const query = new URL(url, 'http://here').searchParams;
  if (!['before', ...FILTERS].some((name) => query.has(name))) return null;
  const unknown = [...query.keys()].find((name) => !KNOWN.includes(name));
  if (unknown === 'since')
    throw invalid(
      'since pages forwards, while before and filters page backwards from the newest: leave one of them out',
    );
  if (unknown !== undefined)
    throw invalid(`there is no parameter '${unknown.slice(0, 40)}' for past events: give ${KNOWN.join(', ')}`);
  const valuesOf = (name: (typeof FILTERS)[number]): string[] =>
    query
      .getAll(name)
      .flatMap((value) => value.split(','))
      .map((value) => value.trim())
      .filter((value) => value !== '');
  return {
    before: wholeIn(url, 'before', { min: 1 }) ?? NEWEST,
    limit: wholeIn(url, 'limit', { min: 1, max: EVENTS_LIMIT_MAX }) ?? EVENTS_LIMIT_DEFAULT,
    filters: {
      nodeId: valuesOf('nodeId'),
      service: valuesOf('service'),
      zone: valuesOf('zone'),
      status: valuesOf('status').map(statusOf),
    },
  };
}

/** Throws when that index cannot be one of this cluster. */
export function refuseForeign({ before }: PastQuery, latestIndex: number): void {
  if (before !== NEWEST && before > latestIndex + AHEAD_MAX)
    throw invalid(
      `before is ${before}, and this cluster has counted to ${latestIndex}: that place is in the log of another cluster. Begin with ${latestIndex + 1}`,
    );
}

/**
 * A page never splits a log entry, so it may exceed `limit`. `kept` is newest first, and lacks the events up to
 * `forgottenIndex`.
 */
export function pageOf(
  { before, limit, filters }: PastQuery,
  kept: Iterable<ClusterEvent>,
  forgottenIndex: number,
  whereElse: string,
): PastEvents {
  const events: ClusterEvent[] = [];
  let lastIndex = before;
  for (const event of kept) {
    const index = indexOf(event);
    if (index >= before || !matchesFilters(event, filters)) continue;
    if (events.length >= limit && index !== lastIndex) return { events, nextBefore: lastIndex, missing: null };
    events.push(event);
    lastIndex = index;
  }
  if (forgottenIndex === 0) return { events, nextBefore: null, missing: null };
  // A request for the next page gets `missing` again with no `nextBefore`, which marks the end.
  return { events, nextBefore: before > forgottenIndex + 1 ? forgottenIndex + 1 : null, missing: whereElse };
}

export const indexOf = (event: ClusterEvent): number =>
  isMemberEvent(event) ? event.data.member.index : event.data.index;

function matchesFilters(event: ClusterEvent, { nodeId, service, zone, status }: PastFilters): boolean {
  const has = (values: readonly string[], value: string | null): boolean =>
    values.length === 0 || (value !== null && values.includes(value));
  if (isMemberEvent(event)) {
    const { member, to, update } = event.data;
    const became = update === undefined ? to : null;
    return has(nodeId, member.nodeId) && has(service, member.service) && has(zone, member.zone) && has(status, became);
  }
  // A brake event matches its zone and each member that it protects.
  const { brake } = event.data;
  const isAbout = nodeId.length === 0 || nodeId.some((one) => brake.nodeIds.includes(one));
  return isAbout && has(service, null) && has(zone, brake.zone) && has(status, null);
}

function statusOf(text: string): string {
  const status = MEMBER_STATUSES.find((known) => known === text.toUpperCase());
  if (status === undefined)
    throw invalid(`status is '${text.slice(0, 40)}': give one of ${MEMBER_STATUSES.join(', ')}`);
  return status;
}

const invalid = (message: string): AppError => new AppError('QUERY_INVALID', message, { statusCode: 400 });
