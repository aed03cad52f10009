/** The first lines of the page of leases. Pure. */
import type { ClusterLeases } from '@muster/contracts';
import { formatNumber, STALE_LEASES, type State } from '@muster/explain';

export function answerOf({ hasQuorum, hindrance, leases }: ClusterLeases): {
  status: readonly [State, string];
  rest: string;
} {
  if (!hasQuorum) return { status: ['down', 'cannot be renewed'], rest: STALE_LEASES };
  if (hindrance !== null)
    return {
      status: ['degraded', 'none granted'],
      rest: `${hindrance.replace(/^./, (first) => first.toUpperCase())}.`,
    };
  const count = leases.filter(({ holder }) => holder?.state === 'held').length;
  if (count > 0) return { status: ['healthy', `${formatNumber(count)} held`], rest: '' };
  const rest =
    'A lease lets one instance run a job. Take one with agent.lease(name), or with the command muster lease.';
  return { status: ['left', 'none held'], rest: leases.length === 0 ? rest : '' };
}
