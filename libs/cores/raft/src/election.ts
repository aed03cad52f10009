/** Elections with pre-vote, leader stickiness and check-quorum (thesis 4.2.3, 6.2, 9.6). */
import type { MessageOf } from './message.js';
import { hasQuorum, voteResult } from './quorum.js';
import { beginTerm, broadcastHeartbeat } from './replication.js';
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate, canCampaign, type State } from './state.js';
import type { PeerId } from './types.js';

export type Campaign = 'pre' | 'real' | 'transfer';

export function tickElection(state: State): void {
  state.electionElapsed += 1;
  state.leaderTicks += 1;
  if (!canCampaign(state) || state.electionElapsed < state.electionTimeout) return;
  campaign(state, 'pre');
}

/** A leader steps down when it loses its majority: it cannot commit, and another leader may have been elected. */
export function tickLeader(state: State): void {
  state.electionElapsed += 1;
  state.heartbeatElapsed += 1;
  if (state.transferTo !== null) {
    state.transferElapsed += 1;
    if (state.transferElapsed >= state.settings.electionTicks) state.transferTo = null;
  }
  if (state.electionElapsed >= state.settings.electionTicks) {
    state.electionElapsed = 0;
    const isResponsive = (peer: PeerId): boolean => peer === state.id || state.peers.get(peer)?.isActive === true;
    if (!hasQuorum(state.log.config, isResponsive)) return becomeFollower(state, state.term, null);
    for (const progress of state.peers.values()) progress.isActive = false;
  }
  if (state.heartbeatElapsed >= heartbeatTicks(state)) broadcastHeartbeat(state);
}

/** Ticks until the first one that can have an effect, unless other input comes first. At least 1. */
export function ticksUntilDue(state: State): number {
  if (state.role !== 'leader')
    return canCampaign(state) ? Math.max(1, state.electionTimeout - state.electionElapsed) : Infinity;
  if (state.transferTo !== null) return 1;
  const untilQuorumCheck = state.settings.electionTicks - state.electionElapsed;
  return Math.max(1, Math.min(untilQuorumCheck, heartbeatTicks(state) - state.heartbeatElapsed));
}

/** Heartbeats also repeat what was lost, so they slow down only while nothing is outstanding. */
function heartbeatTicks({ settings, log, peers, pendingReads, transferTo }: State): number {
  if (pendingReads.length > 0 || transferTo !== null) return settings.heartbeatTicks;
  for (const { match } of peers.values()) if (match < log.lastIndex) return settings.heartbeatTicks;
  return settings.idleHeartbeatTicks;
}

export function campaign(state: State, kind: Campaign): void {
  const isPre = kind === 'pre';
  if (isPre) becomePreCandidate(state);
  else becomeCandidate(state);
  state.votes.set(state.id, true);
  if (isDecided(state)) return;
  const { config, lastIndex, lastTerm } = state.log;
  const term = isPre ? state.term + 1 : state.term;
  for (const to of new Set([...config.voters, ...config.outgoing])) {
    // Sent after the write: if a crash lost our own vote, we could vote twice in this term.
    if (to !== state.id)
      state.late.push({
        kind: 'vote',
        from: state.id,
        to,
        term,
        isPre,
        lastIndex,
        lastTerm,
        isTransfer: kind === 'transfer',
      });
  }
}

/** True while a leader's message arrived recently, in whatever term: the member then refuses to vote for another. */
function hasActiveLeader(state: State): boolean {
  return state.role === 'leader' || state.leaderTicks < state.settings.electionTicks;
}

/** Whether to consider a vote request. While a leader is active, only its own requests and transfers count. */
export function isWelcome(state: State, { from, isTransfer }: MessageOf<'vote'>): boolean {
  return isTransfer || from === state.leaderId || !hasActiveLeader(state);
}

export function endLoyalty(state: State): void {
  state.leaderTicks = state.settings.electionTicks;
}

export function onVote(state: State, message: MessageOf<'vote'>): void {
  const { from, isPre, term, lastIndex, lastTerm } = message;
  const isUndecided = state.votedFor === null && state.leaderId === null && isWelcome(state, message);
  const isFree = state.votedFor === from || isUndecided || (isPre && term > state.term);
  const granted = isFree && state.log.isUpToDate(lastIndex, lastTerm);
  if (granted && !isPre) {
    state.votedFor = from;
    // Only a real vote resets a follower's timer. Pre-votes could otherwise keep this member from ever campaigning.
    state.electionElapsed = 0;
  }
  // Two members whose pre-votes cross would both campaign and split the vote. The one with the greater id gives way.
  if (granted && isPre && state.role === 'pre-candidate' && from < state.id) becomeFollower(state, state.term, null);
  // A refusal carries our own term, or a candidate that lags would ask for ever.
  state.late.push({ kind: 'vote-reply', from: state.id, to: from, term: granted ? term : state.term, isPre, granted });
}

export function onVoteReply(state: State, { from, isPre, granted, term }: MessageOf<'vote-reply'>): void {
  if (state.role !== (isPre ? 'pre-candidate' : 'candidate')) return;
  // Ignore a stale pre-vote for a term that has already begun.
  if (isPre && granted && term !== state.term + 1) return;
  if (!state.votes.has(from)) state.votes.set(from, granted);
  isDecided(state);
}

export function onTimeoutNow(state: State): void {
  if (canCampaign(state)) campaign(state, 'transfer');
}

/** Acts on the votes that are known. False while the election is open. */
function isDecided(state: State): boolean {
  switch (voteResult(state.log.config, (peer) => state.votes.get(peer))) {
    case 'pending':
      return false;
    case 'lost':
      becomeFollower(state, state.term, null);
      return true;
    case 'won':
      if (state.role === 'pre-candidate') {
        campaign(state, 'real');
      } else {
        becomeLeader(state);
        beginTerm(state);
      }
      return true;
  }
}
