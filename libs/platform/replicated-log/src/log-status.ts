/** Translates the status of the Raft group into that of the log. */
import type { RaftState, RaftStatus } from '@muster/contracts';
import type { LogRole, LogStatus } from './replicated-log.js';

const ROLES: Readonly<Record<RaftState, LogRole>> = {
  forming: 'follower',
  joining: 'follower',
  follower: 'follower',
  candidate: 'candidate',
  leader: 'leader',
  removed: 'shutdown',
  shutdown: 'shutdown',
};

/** `status` is null before there is a group. */
export function logStatus(status: RaftStatus | null, isClosed: boolean): LogStatus {
  if (status === null)
    return {
      role: isClosed ? 'shutdown' : 'follower',
      term: 0,
      commitIndex: 0,
      appliedIndex: 0,
      leaderId: null,
      hasQuorum: false,
      contactAgeMs: null,
      fault: 'its Raft group is not open',
    };
  const { state, term, commitIndex, appliedIndex, leaderId, hasQuorum, contactAgeMs, detail } = status;
  const role = isClosed ? 'shutdown' : ROLES[state];
  return {
    role,
    term,
    commitIndex,
    appliedIndex,
    leaderId: role === 'shutdown' ? null : leaderId,
    hasQuorum: hasQuorum && role !== 'shutdown',
    contactAgeMs,
    fault: detail,
  };
}

/** Why this coordinator is not a voting member of a group; empty if it is one, even in a minority. */
export function whyNoPart({ state, nodeId, peers, detail }: RaftStatus): string {
  if (state === 'forming' || state === 'joining' || state === 'removed' || state === 'shutdown')
    return detail === '' ? state : `${state}: ${detail}`;
  if (!peers.some((peer) => peer.nodeId === nodeId && peer.voter)) return 'it receives the log, and has no vote yet';
  return '';
}
