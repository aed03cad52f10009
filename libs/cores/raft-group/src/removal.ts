/** Whether the group can do without a member. Pure. */
import type { RaftStatus } from '@muster/raft';

/** Why the member cannot be removed now; null if it can. `status` is the leader's. */
export function removalRefusal(
  { id, config, peers }: Pick<RaftStatus, 'id' | 'config' | 'peers'>,
  nodeId: string,
  silentTicksMax: number,
): string | null {
  if (!config.voters.includes(nodeId)) return null;
  const rest = config.voters.filter((voter) => voter !== nodeId);
  if (rest.length === 0) return `'${nodeId}' is the only member with a vote: add another one first`;
  const responsive = rest.filter(
    (voter) => voter === id || peers.some((peer) => peer.id === voter && peer.silentTicks < silentTicksMax),
  );
  if (2 * responsive.length > rest.length) return null;
  const silent = rest.filter((voter) => !responsive.includes(voter)).join(', ');
  return `without '${nodeId}' only ${responsive.length} of ${rest.length} voters would be in touch, which is no majority: start ${silent} first, or first remove the members that are permanently lost`;
}
