/** Linearizable reads without writing to the log: ReadIndex (thesis 6.4). */
import type { MessageOf } from './message.js';
import { hasQuorum } from './quorum.js';
import { answerRead, type State } from './state.js';
import type { PeerId } from './types.js';

/** Asks for the index to read at; the answer comes with a later `Ready`. `requestId` must not have been used before. */
export function requestRead(state: State, requestId: number): void {
  if (state.role === 'leader') return admit(state, requestId, state.id);
  if (state.leaderId === null) return answerRead(state, state.id, { requestId, index: null });
  state.early.push({ kind: 'read-index', from: state.id, to: state.leaderId, term: state.term, requestId });
}

export function onReadIndex(state: State, { from, requestId }: MessageOf<'read-index'>): void {
  if (state.role === 'leader') admit(state, requestId, from);
  else answerRead(state, from, { requestId, index: null });
}

export function onReadIndexReply(state: State, { requestId, index }: MessageOf<'read-index-reply'>): void {
  state.answers.push({ requestId, index });
}

function admit(state: State, requestId: number, from: PeerId): void {
  const { log, settings } = state;
  // The commit index is not known to be current until an entry of this term is committed.
  if (log.commitIndex < state.termStartIndex || state.pendingReads.length >= settings.readsMax)
    return answerRead(state, from, { requestId, index: null });
  // Only a round that begins after the read arrived can confirm leadership for it.
  state.pendingReads.push({ requestId, from, index: log.commitIndex, round: state.round + 1 });
  state.isRoundDue = true;
}

/** Answers the reads whose round a quorum has answered, in order. */
export function releaseReads(state: State): void {
  if (state.pendingReads.length === 0) return;
  const roundOf = (peer: PeerId): number => (peer === state.id ? state.round : (state.peers.get(peer)?.round ?? 0));
  const isConfirmed = (round: number): boolean => hasQuorum(state.log.config, (peer) => roundOf(peer) >= round);
  let count = 0;
  for (const read of state.pendingReads) {
    if (!isConfirmed(read.round)) break;
    answerRead(state, read.from, { requestId: read.requestId, index: read.index });
    count += 1;
  }
  state.pendingReads.splice(0, count);
}
