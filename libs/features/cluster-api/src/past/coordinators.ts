/** Summarises the Raft status of a coordinator for display. Pure. */
import type { CoordinatorsView, CoordinatorView, RaftPeer, RaftStatus } from '@muster/contracts';

/** Followers answer several times a second, so this long without a message counts as silent. Milliseconds. */
const SILENT_MS = 2000;

export function coordinatorsOf(status: RaftStatus): CoordinatorsView {
  const { nodeId, term, leaderId, hasQuorum, peers } = status;
  const coordinators = peers
    .map((peer) => coordinatorOf(peer, status))
    .toSorted((one, other) => (one.nodeId < other.nodeId ? -1 : 1));
  const voters = coordinators.filter(({ voter }) => voter);
  const answering = voters.filter(({ state }) => state !== 'silent').length;
  const needed = Math.floor(voters.length / 2) + 1;
  return {
    leaderId,
    term,
    hasQuorum,
    mayFail: hasQuorum ? Math.max(0, answering - needed) : 0,
    servedBy: nodeId,
    coordinators,
  };
}

function coordinatorOf(peer: RaftPeer, status: RaftStatus): CoordinatorView {
  const { nodeId, voter, httpUrl, matchIndex, silentMs, rttMs } = peer;
  const isServing = nodeId === status.nodeId;
  return {
    nodeId,
    state: isServing ? status.state : stateOf(peer, status),
    voter,
    behind: isServing ? (status.state === 'leader' ? 0 : null) : behindOf(matchIndex, status),
    silentMs: isServing ? null : silentMs,
    rttMs,
    httpUrl,
  };
}

const behindOf = (matchIndex: number | null, { commitIndex }: RaftStatus): number | null =>
  matchIndex === null ? null : Math.max(0, commitIndex - matchIndex);

function stateOf({ nodeId, voter, silentMs }: RaftPeer, status: RaftStatus): CoordinatorView['state'] {
  // Only the leader has contact with all peers. Followers have contact with each other only during an election.
  if (silentMs === null) return status.state === 'leader' || !status.hasQuorum ? 'silent' : 'unknown';
  if (silentMs >= SILENT_MS && (status.state === 'leader' || !status.hasQuorum || nodeId === status.leaderId))
    return 'silent';
  if (nodeId === status.leaderId) return 'leader';
  return voter ? 'follower' : 'joining';
}
