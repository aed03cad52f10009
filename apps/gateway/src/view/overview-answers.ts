/** Derives past events, history and the state of services from the retained events and the current members. Pure. */
import { historyOf, minutesOf, pageOf, pastQuery, type PastQuery, refuseForeign, type Turn } from '@muster/cluster-api';
import { MemberReports, withAbandonedGroups } from '@muster/consumption';
import {
  type ClusterEvent,
  type ClusterHistory,
  type ClusterLeases,
  type ClusterServices,
  type ClusterStatus,
  type CoordinatorsView,
  isMemberEvent,
  type PastEvents,
} from '@muster/contracts';
import { servicesOf } from '@muster/membership';
import { AppError } from '@muster/service-host';

/** All retained events, oldest first. */
export interface Kept {
  readonly events: readonly ClusterEvent[];
  /** Changes up to this index are forgotten; null when none is. */
  readonly missingUpToIndex: number | null;
}

const pastOf = (past: PastQuery, { events, missingUpToIndex }: Kept, missing: string): PastEvents =>
  pageOf(past, events.toReversed(), missingUpToIndex ?? 0, missing);

function historyFrom({ events }: Kept, status: ClusterStatus, minutes: number): ClusterHistory {
  const now = Object.values(status.membership);
  return historyOf({ turns: events.flatMap(turnOf), now, nowUnixMs: Date.now(), minutes });
}

export const servicesFrom = ({ hasQuorum, membership, brakes }: ClusterStatus): ClusterServices => ({
  hasQuorum,
  services: servicesOf(Object.values(membership), brakes),
});

/** Answers the queries that gateways without coordinators support; null for others. `path` includes the query. */
export function overviewWithoutCoordinators(path: string, status: ClusterStatus, kept: () => Kept): object | null {
  switch (path.replace(/\?.*$/s, '')) {
    case '/cluster/events': {
      const past = pastQuery(path);
      if (past === null) return null;
      refuseForeign(past, status.index);
      return pastOf(past, kept(), 'the shared backend keeps the latest changes, and nobody stores older ones');
    }
    case '/cluster/services':
      return servicesFrom(status);
    case '/cluster/problems/history':
    case '/cluster/problems/record':
      throw new AppError('CONFLICT', 'the history of problems needs coordinators, and this cluster has none', {
        statusCode: 409,
      });
    case '/cluster/recording':
      throw new AppError('CONFLICT', 'recordings need coordinators, and this cluster has none', { statusCode: 409 });
    case '/cluster/performance':
    case '/cluster/performance/services':
      throw new AppError('CONFLICT', 'response times need coordinators, and this cluster has none', {
        statusCode: 409,
      });
    case '/cluster/dependencies':
      return { dependencies: [], services: [], omittedCount: 0 };
    case '/cluster/leases':
      return {
        hasQuorum: status.hasQuorum,
        hindrance: 'leases need coordinators, and this cluster has none',
        leases: [],
      } satisfies ClusterLeases;
    case '/cluster/history':
      return historyFrom(kept(), status, minutesOf(path));
    case '/cluster/coordinators':
      return {
        leaderId: null,
        term: status.term,
        hasQuorum: status.hasQuorum,
        mayFail: 0,
        servedBy: null,
        coordinators: [],
      } satisfies CoordinatorsView;
    case '/cluster/groups': {
      const name = new URLSearchParams(path.split('?')[1]).get('group') || null;
      const members = Object.values(status.membership);
      const groups = withAbandonedGroups(members, new MemberReports(members).merged([]));
      return { kafkas: [], groups: groups.filter(({ group }) => name === null || group === name) };
    }
    default:
      return null;
  }
}

/** Forgetting a member produces no event, so a removed member counts until its last event. */
function turnOf(event: ClusterEvent): Turn[] {
  if (!isMemberEvent(event) || event.data.update !== undefined) return [];
  const { from, to, member } = event.data;
  return [{ nodeId: member.nodeId, atUnixMs: Date.parse(event.time), from, to }];
}
