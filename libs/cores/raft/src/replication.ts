/** Log replication, for both leader and follower (paper 5.3, thesis 10.2). */
import { isJoint, isVoter, leaveJoint } from './configuration.js';
import type { MessageOf } from './message.js';
import type { Progress } from './progress.js';
import { committedIndex } from './quorum.js';
import { releaseReads } from './reads.js';
import { sendSnapshot } from './send-snapshot.js';
import { becomeFollower, markFollowerSeen, markLeaderSeen, type State, syncPeers } from './state.js';
import { type Configuration, type Entry, entryBytes, type PeerId } from './types.js';

/** Appends the term's initial no-op, which commits the entries of earlier terms (paper, section 8). */
export function beginTerm(state: State): void {
  state.uncommittedBytes = state.log.bytesBetween(state.log.commitIndex + 1, state.log.lastIndex);
  appendOwn(state, [{ index: state.log.lastIndex + 1, term: state.term, kind: 'noop' }]);
  broadcastHeartbeat(state);
}

export function appendOwn(state: State, entries: readonly Entry[]): void {
  state.log.append(entries);
  state.uncommittedBytes += bytesOf(entries);
  if (entries.some((entry) => entry.kind === 'config')) syncPeers(state);
  broadcastAppend(state);
}

export function appendConfig(state: State, config: Configuration): number {
  const index = state.log.lastIndex + 1;
  appendOwn(state, [{ index, term: state.term, kind: 'config', config }]);
  return index;
}

function broadcastAppend(state: State): void {
  for (const [peer, progress] of state.peers) if (peer !== state.id) fill(state, peer, progress);
}

/** Starts a heartbeat round, which also confirms leadership for pending reads. */
export function broadcastHeartbeat(state: State): void {
  state.heartbeatElapsed = 0;
  state.isRoundDue = false;
  state.round += 1;
  for (const [to, progress] of state.peers) {
    // The commit index is capped at the follower's match index: beyond it, its log may differ.
    if (to !== state.id)
      state.early.push({
        kind: 'heartbeat',
        from: state.id,
        to,
        term: state.term,
        commit: Math.min(progress.match, state.log.commitIndex),
        round: state.round,
      });
  }
  releaseReads(state);
}

/** Sends while the window has room and there is something to send. */
export function fill(state: State, to: PeerId, progress: Progress): void {
  do {
    if (progress.isPaused) return;
    send(state, to, progress);
  } while (progress.state === 'replicate' && progress.next <= state.log.lastIndex);
}

function send(state: State, to: PeerId, progress: Progress): void {
  const { log, settings } = state;
  const prevIndex = progress.next - 1;
  const prevTerm = progress.next < log.firstIndex ? null : log.termAt(prevIndex);
  if (prevTerm === null || progress.state === 'snapshot') return sendSnapshot(state, to, progress);
  const entries = log.slice(progress.next, settings.appendBytesMax);
  state.early.push({
    kind: 'append',
    from: state.id,
    to,
    term: state.term,
    prevIndex,
    prevTerm,
    entries,
    commit: log.commitIndex,
  });
  const last = entries.at(-1);
  if (last !== undefined) progress.sent(last.index, bytesOf(entries));
  else if (progress.state === 'probe') progress.wait();
}

export function onAppend(state: State, message: MessageOf<'append'>): void {
  const { log } = state;
  const { from, prevIndex, prevTerm, entries, commit } = message;
  markLeaderSeen(state, from);
  // Everything up to our commit index agrees with any leader's log.
  if (prevIndex < log.commitIndex) return replyAppend(state, from, { matchIndex: log.commitIndex });
  if (log.termAt(prevIndex) !== prevTerm) return replyRejected(state, from, message);
  log.merge(entries);
  const lastNew = prevIndex + entries.length;
  log.commitTo(Math.min(commit, lastNew));
  replyAppend(state, from, { matchIndex: lastNew });
}

export function onAppendReply(state: State, message: MessageOf<'append-reply'>): void {
  const progress = state.peers.get(message.from);
  if (state.role !== 'leader' || progress === undefined) return;
  markFollowerSeen(state, progress);
  if (!message.accepted) {
    if (progress.rejected(message.rejectedIndex, conflictIndex(state, message.hintIndex, message.hintTerm)))
      fill(state, message.from, progress);
    return;
  }
  // Entries beyond the end of the leader's log are stale and will be overwritten.
  const hasAdvanced = progress.matched(Math.min(message.matchIndex, state.log.lastIndex));
  if ((!hasAdvanced || !maybeCommit(state)) && progress.next <= state.log.lastIndex)
    fill(state, message.from, progress);
  if (state.transferTo === message.from && progress.match === state.log.lastIndex) handOver(state, message.from);
}

/** Tells an up-to-date member to start an election at once (thesis 3.10). */
export function handOver(state: State, to: PeerId): void {
  state.early.push({ kind: 'timeout-now', from: state.id, to, term: state.term });
}

export function onHeartbeat(state: State, { from, commit, round }: MessageOf<'heartbeat'>): void {
  markLeaderSeen(state, from);
  state.log.commitTo(Math.min(commit, state.log.lastIndex));
  state.late.push({ kind: 'heartbeat-reply', from: state.id, to: from, term: state.term, round });
}

export function onHeartbeatReply(state: State, { from, round }: MessageOf<'heartbeat-reply'>): void {
  const progress = state.peers.get(from);
  if (state.role !== 'leader' || progress === undefined) return;
  markFollowerSeen(state, progress);
  // Resend, in case a message was lost. A snapshot chunk is large, so it gets one election timeout to arrive.
  if (progress.state !== 'snapshot' || state.ticks - progress.sentAtTick >= state.settings.electionTicks)
    progress.resume();
  progress.freeOldest();
  if (progress.match < state.log.lastIndex || progress.state !== 'replicate') fill(state, from, progress);
  if (round <= progress.round) return;
  progress.round = round;
  releaseReads(state);
}

/** Counts the leader's completed write like a follower's acknowledgement. */
export function ownDurable(state: State): void {
  if (state.role !== 'leader') return;
  const hasAdvanced = state.peers.get(state.id)?.matched(state.log.durableIndex) ?? false;
  if (hasAdvanced) maybeCommit(state);
}

/**
 * Advances and broadcasts the commit index; true if it moved. Only entries of this term commit by counting replicas.
 * Older entries commit with them (paper 5.4.2, figure 8).
 */
export function maybeCommit(state: State): boolean {
  const { log, peers } = state;
  const index = committedIndex(log.config, (peer) => peers.get(peer)?.match ?? 0);
  if (index === Infinity || index <= log.commitIndex || log.termAt(index) !== state.term) return false;
  const before = log.commitIndex;
  state.uncommittedBytes -= log.bytesBetween(before + 1, index);
  log.commitTo(index);
  const isCommitted = log.configIndex <= index;
  // This also completes a joint configuration that an earlier leader committed.
  if (isCommitted && isJoint(log.config)) {
    appendConfig(state, leaveJoint(log.config));
    return true;
  }
  // Sent before removed members are dropped, so that all learn that the change is committed (thesis 4.2.2).
  broadcastAppend(state);
  if (isCommitted && log.configIndex > before) settleConfig(state);
  return true;
}

function settleConfig(state: State): void {
  const { log } = state;
  syncPeers(state);
  if (isVoter(log.config, state.id)) return;
  // An up-to-date voter can take over without waiting for a timeout.
  const successor = log.config.voters.find((peer) => state.peers.get(peer)?.match === log.lastIndex);
  if (successor !== undefined) handOver(state, successor);
  becomeFollower(state, state.term, null);
}

function bytesOf(entries: readonly Entry[]): number {
  return entries.reduce((bytes, entry) => bytes + entryBytes(entry), 0);
}

function replyAppend(state: State, to: PeerId, { matchIndex }: { readonly matchIndex: number }): void {
  state.late.push({
    kind: 'append-reply',
    from: state.id,
    to,
    term: state.term,
    accepted: true,
    matchIndex,
    rejectedIndex: 0,
    hintIndex: 0,
    hintTerm: 0,
  });
}

function replyRejected(
  state: State,
  to: PeerId,
  { prevIndex, prevTerm }: { readonly prevIndex: number; readonly prevTerm: number },
): void {
  const hintIndex = conflictIndex(state, Math.min(prevIndex, state.log.lastIndex), prevTerm);
  const hintTerm = state.log.termAt(hintIndex) ?? 0;
  state.late.push({
    kind: 'append-reply',
    from: state.id,
    to,
    term: state.term,
    accepted: false,
    matchIndex: 0,
    rejectedIndex: prevIndex,
    hintIndex,
    hintTerm,
  });
}

/**
 * The last index up to `index` whose term is not above `term`: logs cannot agree after it. Skips whole terms in one
 * answer.
 */
function conflictIndex({ log }: State, index: number, term: number): number {
  let found = Math.min(index, log.lastIndex);
  while (found > log.snapshotIndex && (log.termAt(found) ?? 0) > term) found -= 1;
  return found;
}
