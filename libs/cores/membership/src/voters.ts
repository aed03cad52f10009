/**
 * Reads from a coordinator's status who counts, and how many may fail. Every tool and page asks here. The leader has
 * decided who counts (`hindrances.ts` in `raft-group`).
 */
import type { Hindrance, RaftPeer, RaftStatus } from '@muster/contracts';

export interface VoterCount {
  readonly voters: readonly string[];
  /** The voters that take part in Raft now. */
  readonly counting: readonly string[];
  /** The size of a majority. */
  readonly needed: number;
  readonly mayFail: number;
}

/** Limits for a status without the leader's verdict, as while there is no quorum. */
const WITHOUT_VERDICT = { silentMs: 2000, lagMax: 100 };
const SILENT: Hindrance = { kind: 'silent' };

/** `unreachable`: voters that the caller itself has found to be away, which the leader may not have noticed yet. */
export function countVoters(status: RaftStatus, unreachable: readonly string[] = []): VoterCount {
  const voters = status.peers.filter(({ voter }) => voter);
  const counting = voters.filter((peer) => hindranceOf(peer, status) === null && !unreachable.includes(peer.nodeId));
  const needed = Math.floor(voters.length / 2) + 1;
  return {
    voters: voters.map(({ nodeId }) => nodeId),
    counting: counting.map(({ nodeId }) => nodeId),
    needed,
    mayFail: status.hasQuorum ? Math.max(0, counting.length - needed) : 0,
  };
}

/** Why a member does not count, as far as the coordinator with this status knows; null if it counts. */
export function hindranceOf(peer: RaftPeer, status: RaftStatus): Hindrance | null {
  const { hasQuorum, state, leaderId, lastIndex } = status;
  if (peer.nodeId === status.nodeId) return hasQuorum ? (peer.hindrance ?? null) : { kind: 'no-quorum' };
  if (hasQuorum && peer.hindrance !== undefined) return peer.hindrance;
  // Followers have contact with each other only during an election, so silence between them means nothing.
  const isContactExpected = state === 'leader' || !hasQuorum;
  if (peer.silentMs === null) return isContactExpected ? SILENT : null;
  if (peer.silentMs >= WITHOUT_VERDICT.silentMs && (isContactExpected || peer.nodeId === leaderId)) return SILENT;
  return peer.matchIndex !== null && lastIndex - peer.matchIndex > WITHOUT_VERDICT.lagMax ? { kind: 'behind' } : null;
}

/** Why the coordinator with this status does not count itself; null if it does. */
export function ownHindranceOf(status: RaftStatus): Hindrance | null {
  const own = status.peers.find(({ nodeId }) => nodeId === status.nodeId);
  return own === undefined ? { kind: 'no-quorum' } : hindranceOf(own, status);
}
