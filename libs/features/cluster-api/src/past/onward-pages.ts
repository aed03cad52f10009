/** Pages of `/cluster/events` that go onwards from an index. Pure. */
import { type EventPage, EVENTS_LIMIT_DEFAULT, EVENTS_LIMIT_MAX } from '@muster/contracts';
import type { Membership } from '@muster/membership';
import { AppError } from '@muster/service-host';
import { clusterEvent } from '../events/cluster-events.js';
import { type ClusterRequest, queryOf } from '../queries/cluster-request.js';

type Request = Pick<ClusterRequest, 'url'> & Partial<Pick<ClusterRequest, 'headers'>>;

/** The index after which the reader wants to begin, if it names one. */
export const sinceOf = (request: Request): number | undefined =>
  whole(
    'since',
    queryOf(request, 'since') ?? request.headers?.['last-event-id']?.toString(),
    0,
    Number.MAX_SAFE_INTEGER,
  );

export const onwardQuery = (request: Request): { readonly since: number; readonly limit: number } => ({
  since: sinceOf(request) ?? 0,
  limit: whole('limit', queryOf(request, 'limit') ?? '', 1, EVENTS_LIMIT_MAX) ?? EVENTS_LIMIT_DEFAULT,
});

/** The events after `since`. A page never splits a log entry, so one large entry may exceed `limit`. */
export function onwardPage(
  cluster: Parameters<typeof clusterEvent>[0],
  membership: Pick<Membership, 'forgottenIndex' | 'changesAfter'>,
  { since, limit }: ReturnType<typeof onwardQuery>,
): EventPage {
  const { forgottenIndex } = membership;
  const changes = membership.changesAfter(since, limit);
  return {
    events: changes.flatMap((change) => clusterEvent(cluster, change) ?? []),
    nextSince: changes.at(-1)?.index ?? Math.max(since, forgottenIndex),
    missingUpToIndex: since < forgottenIndex ? forgottenIndex : null,
  };
}

function whole(name: string, text: string | undefined, min: number, max: number): number | undefined {
  if (text === undefined || text === '') return undefined;
  const value = Number(text);
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new AppError('QUERY_INVALID', `${name} is '${text.slice(0, 40)}': give a whole number from ${min} to ${max}`, {
    statusCode: 400,
  });
}
