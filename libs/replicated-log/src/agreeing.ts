/** For a coordinator that shuts down: whether its group can still commit, and whether the group needs it to. */
import type { RaftPeer, RaftStatus } from '@muster/contracts';

type Seen = Pick<RaftStatus, 'state' | 'nodeId' | 'leaderId' | 'hasQuorum' | 'peers'>;

/** A voter that was silent for longer takes no part in an election. Milliseconds. */
const ELECTING_SILENT_MS_MAX = 2000;

/** Sooner than the group itself finds out: a connection that was closed tells at once that nobody is there. */
export function canAgree(status: Seen): boolean {
  if (status.state === 'leader') return votersInTouch(status) >= majorityOf(status);
  if (status.leaderId === null) return isElecting(status);
  // Followers may have nothing to say to each other; their leader knows who is there.
  return status.hasQuorum && status.peers.some((peer) => peer.nodeId === status.leaderId && isInTouch(peer));
}

/** Whether the others would lose their majority without this coordinator. */
export function isNeeded(status: Seen): boolean {
  return canAgree(status) && votersInTouch(status) - 1 < majorityOf(status);
}

/** No leader is known for a moment of every handover. A majority that talks will have one again at once. */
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
