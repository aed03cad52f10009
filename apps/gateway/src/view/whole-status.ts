/** Completes a partial snapshot from the status that the gateway had when it asked for it. Pure. */
import { eventIdOf } from '@muster/cluster-api';
import type { ClusterStatus, WatchMessage } from '@muster/contracts';

/** The value of `?known=`. It omits the last log entry, because a stream can break between two changes of an entry. */
export const knownIn = ({ index, clusterId }: ClusterStatus): string => eventIdOf(Math.max(0, index - 1), clusterId);

/** Null if the partial snapshot does not fit the known status. */
export function wholeStatus(
  { status, partial }: Extract<WatchMessage, { kind: 'snapshot' }>,
  known: ClusterStatus | null,
): ClusterStatus | null {
  if (partial === undefined) return status;
  if (known === null) return null;
  const members = new Map([...Object.entries(known.membership), ...Object.entries(status.membership)]);
  for (const nodeId of partial.removed) members.delete(nodeId);
  return members.size === partial.memberCount ? { ...status, membership: Object.fromEntries(members) } : null;
}
