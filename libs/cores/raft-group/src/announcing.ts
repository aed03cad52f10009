/**
 * Decides whether a member that cannot reach all peers announces its address, and to whom. The answer also tells it
 * whether it is still a member.
 */
import type { RaftIntroduction } from '@muster/contracts';
import { type Configuration, membersOf } from '@muster/raft';

export interface OwnStatus {
  readonly nodeId: string;
  /** Null also if the leader was not seen recently: a removed learner would otherwise keep its last leader for ever. */
  readonly leaderId: string | null;
  /** The configuration in its own log; empty before it has received the log. */
  readonly config: Configuration;
  /** Its copy of the directory lists its current address. */
  readonly isAddressCurrent: boolean;
  /** It knows no peer. */
  readonly isLost: boolean;
}

export function hasToAnnounce({ nodeId, leaderId, config, isAddressCurrent, isLost }: OwnStatus): boolean {
  if (isLost || leaderId === null || !isAddressCurrent) return true;
  // A member that has read of its own removal gets no messages and starts no election, so it never drops its leader.
  const members = membersOf(config);
  return members.length > 0 && !members.includes(nodeId);
}

/**
 * The leader's URL according to the others. A node that names itself is preferred, because removed members may remember
 * an old leader.
 */
export function leaderUrlIn(
  introductions: readonly RaftIntroduction[],
  clusterId: string,
  ownStoreId: string,
): string | null {
  const others = introductions.filter(
    (other) => other.clusterId === clusterId && other.storeId !== ownStoreId && other.leaderHttpUrl !== null,
  );
  const found = others.find(({ nodeId, leaderId }) => nodeId === leaderId) ?? others[0];
  return found?.leaderHttpUrl ?? null;
}
