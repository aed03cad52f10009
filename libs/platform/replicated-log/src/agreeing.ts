/** For a coordinator that shuts down: whether its group can still commit, and whether the group needs it to. */
import type { RaftPeer, RaftStatus } from '@muster/contracts';

type Seen = Pick<RaftStatus, 'state' | 'nodeId' | 'leaderId' | 'hasQuorum' | 'peers'>;

/** A voter that was silent for longer takes no part in an election. Milliseconds. */
const ELECTING_SILENT_MS_MAX = 2000;

/** Whether the group can commit. Uses the recorded contact with peers, besides the group's own quorum flag. */
export function canAgree(status: Seen): boolean {
  if (status.state === 'leader') return votersInTouch(status) >= majorityOf(status);
  if (status.leaderId === null) return isElecting(status);
  // Followers may exchange no messages, so only contact with the leader counts.
  return status.hasQuorum && status.peers.some((peer) => peer.nodeId === status.leaderId && isInTouch(peer));
}

/**
 * Whether the others would lose their majority without this coordinator. The last contact with a voter stays on record
 * after it has ended, so `isGone` says which ones left or failed.
 */
export function isNeeded(status: Seen, isGone: (nodeId: string) => boolean = () => false): boolean {
  const others = status.peers.filter((peer) => peer.voter && peer.nodeId !== status.nodeId && isInTouch(peer));
  return canAgree(status) && others.filter(({ nodeId }) => !isGone(nodeId)).length < majorityOf(status);
}

/** Every handover is briefly leaderless. A responsive majority elects a new leader at once. */
function isElecting(status: Seen): boolean {
  if (status.state !== 'candidate' && status.state !== 'follower') return false;
  const talking = status.peers.filter(
    ({ voter, silentMs }) => voter && silentMs !== null && silentMs <= ELECTING_SILENT_MS_MAX,
  );
  return talking.length >= majorityOf(status);
}

function votersInTouch({ peers }: Seen): number {
  return peers.filter((peer) => peer.voter && isInTouch(peer)).length;
}

function majorityOf({ peers }: Seen): number {
  return Math.floor(peers.filter(({ voter }) => voter).length / 2) + 1;
}

function isInTouch({ silentMs }: RaftPeer): boolean {
  return silentMs !== null;
}
