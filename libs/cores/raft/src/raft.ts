/**
 * One Raft member. It takes messages, ticks and proposals, and returns what to write, send and apply.
 *
 * It has no I/O, clock or randomness of its own. After any input the driver calls `ready()`, writes entries, term and
 * vote durably, sends, applies, and calls `advance()`. Only one `Ready` may be outstanding. A leader sends its entries
 * as `early` messages while it writes them (thesis 10.2.1), and counts its own copy only after the write.
 */
import { type ConfigChange, isJoint, planChange, isVoter } from './configuration.js';
import {
  campaign,
  endLoyalty,
  isWelcome,
  onTimeoutNow,
  onVote,
  onVoteReply,
  tickElection,
  tickLeader,
  ticksUntilDue,
} from './election.js';
import { invariant } from './invariant.js';
import type { Message } from './message.js';
import { type RaftOptions, settingsOf } from './options.js';
import { RaftLog } from './raft-log.js';
import { onReadIndex, onReadIndexReply, requestRead } from './reads.js';
import {
  appendConfig,
  appendOwn,
  broadcastHeartbeat,
  fill,
  handOver,
  onAppend,
  onAppendReply,
  onHeartbeat,
  onHeartbeatReply,
  ownDurable,
} from './replication.js';
import { onSnapshot, onSnapshotReply } from './snapshots.js';
import { answerRead, becomeFollower, canCampaign, newState, type ReadAnswer, type Role, type State } from './state.js';
import type { Configuration, Entry, HardState, PeerId, Restored, Snapshot } from './types.js';
import { entryBytes } from './types.js';

export interface Ready {
  /** Null if unchanged. A new commit index alone is included only when entries are written anyway. */
  readonly hard: HardState | null;
  /** A snapshot that replaces log and state machine; to be written before `entries`. */
  readonly snapshot: Snapshot | null;
  /** Entries to write. They replace all stored entries from their first index on. */
  readonly entries: readonly Entry[];
  /** May be sent before or during the write: they depend on no term or vote that is not yet durable. */
  readonly early: readonly Message[];
  /** Must be sent only after the write is durable. */
  readonly messages: readonly Message[];
  /** To be applied, in order. */
  readonly committed: readonly Entry[];
  readonly reads: readonly ReadAnswer[];
}

export type Proposed =
  | { readonly kind: 'appended'; readonly index: number; readonly term: number }
  | { readonly kind: 'transferring' }
  | { readonly kind: 'not-leader'; readonly leaderId: PeerId | null }
  /** Retry later: earlier entries must commit first, or a leadership transfer is in progress. */
  | { readonly kind: 'busy'; readonly reason: string }
  | { readonly kind: 'refused'; readonly reason: string };

export interface PeerStatus {
  readonly id: PeerId;
  readonly voter: boolean;
  readonly match: number;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  /** Ticks since the peer's last message. */
  readonly silentTicks: number;
}

export interface RaftStatus {
  readonly id: PeerId;
  readonly role: Role;
  readonly term: number;
  readonly leaderId: PeerId | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  readonly snapshotIndex: number;
  readonly config: Configuration;
  readonly isTransferring: boolean;
  /** What a leader knows of the others; empty otherwise. */
  readonly peers: readonly PeerStatus[];
}

export class Raft {
  private readonly state: State;
  private written: HardState;
  private isReadyOut = false;

  /** `restored` is the store's content: at least `founded(...)` for a founder, empty for a member that joins. */
  constructor(options: RaftOptions, restored: Restored) {
    this.state = newState(settingsOf(options), new RaftLog(restored), restored.hard);
    this.written = restored.hard;
  }

  tick(): void {
    this.state.ticks += 1;
    if (this.state.role === 'leader') tickLeader(this.state);
    else tickElection(this.state);
  }

  /** The driver may sleep for so many ticks, if it makes up for those that have passed before any other input. */
  get ticksUntilDue(): number {
    return ticksUntilDue(this.state);
  }

  /** Handles a message. One that is misaddressed or has an older term changes no state. */
  step(message: Message): void {
    const { state } = this;
    if (message.to !== state.id || message.from === state.id) return;
    if (message.term < state.term) return this.answerPast(message);
    if (message.term > state.term && !this.meetsHigherTerm(message)) return;
    this.dispatch(message);
  }

  propose(commands: readonly Uint8Array[]): Proposed {
    const { state } = this;
    const refusal = this.refusal();
    if (refusal !== null) return refusal;
    if (commands.length === 0) return { kind: 'refused', reason: 'nothing was proposed' };
    const from = state.log.lastIndex + 1;
    const entries = commands.map((data, position): Entry => ({
      kind: 'command',
      index: from + position,
      term: state.term,
      data,
    }));
    const bytes = entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
    if (bytes > state.settings.uncommittedBytesMax)
      return {
        kind: 'refused',
        reason: `${bytes} bytes in one proposal, and at most ${state.settings.uncommittedBytesMax} may wait to be committed: propose less at once`,
      };
    if (state.uncommittedBytes + bytes > state.settings.uncommittedBytesMax)
      return {
        kind: 'busy',
        reason: `${bytes} bytes more would exceed the ${state.settings.uncommittedBytesMax} that may wait to be committed`,
      };
    appendOwn(state, entries);
    return { kind: 'appended', index: from + entries.length - 1, term: state.term };
  }

  /**
   * Allows one change at a time, and none before an entry of this term is committed. The second rule fixes the known
   * bug in the original single-server changes.
   */
  changeConfig(change: ConfigChange): Proposed {
    const { state } = this;
    const refusal = this.refusal();
    if (refusal !== null) return refusal;
    const { log } = state;
    if (log.commitIndex < state.termStartIndex)
      return { kind: 'busy', reason: 'this leader has not committed an entry of its own term yet' };
    if (log.configIndex > log.commitIndex || isJoint(log.config))
      return { kind: 'busy', reason: 'another change of the members is not committed yet' };
    const plan = planChange(log.config, change);
    if (plan.kind === 'illegal') return { kind: 'refused', reason: plan.reason };
    return { kind: 'appended', index: appendConfig(state, plan.config), term: state.term };
  }

  /** Starts a transfer. Proposals are refused until it completes or an election timeout has passed. */
  transferLeadership(to: PeerId): Proposed {
    const { state } = this;
    const refusal = this.refusal();
    if (refusal !== null) return refusal;
    const progress = state.peers.get(to);
    if (to === state.id || progress === undefined || !isVoter(state.log.config, to))
      return {
        kind: 'refused',
        reason: `'${to}' is no other voter: leadership can go to ${state.log.config.voters.filter((peer) => peer !== state.id).join(', ') || 'nobody'}`,
      };
    state.transferTo = to;
    state.transferElapsed = 0;
    if (progress.match === state.log.lastIndex) handOver(state, to);
    else fill(state, to, progress);
    return { kind: 'transferring' };
  }

  /** Requests a read index; see `Ready.reads`. Ids must be unique. Answers can be lost, so callers need a timeout. */
  requestRead(requestId: number): void {
    requestRead(this.state, requestId);
  }

  get isLeader(): boolean {
    return this.state.role === 'leader';
  }

  get role(): Role {
    return this.state.role;
  }

  get leaderId(): PeerId | null {
    return this.state.leaderId;
  }

  get term(): number {
    return this.state.term;
  }

  get commitIndex(): number {
    return this.state.log.commitIndex;
  }

  get appliedIndex(): number {
    return this.state.log.appliedIndex;
  }

  /** The configuration in force, committed or not. */
  get config(): Configuration {
    return this.state.log.config;
  }

  /** Hint that a peer's process has ended. If it was the leader, an election starts early. */
  peerGone(peer: PeerId): void {
    const { state } = this;
    const progress = state.peers.get(peer);
    if (progress?.state === 'probe') progress.resume();
    else progress?.become('probe');
    if (peer !== state.leaderId || state.role !== 'follower') return;
    state.leaderId = null;
    state.isLeaderGone = true;
    endLoyalty(state);
    // Two survivors cannot split the vote (see `onVote`), so they need less of a spread than more would.
    const spread = state.settings.goneTicksMax / (state.log.config.voters.length <= 3 ? 3 : 1);
    const soon = 1 + Math.floor(state.settings.random() * spread);
    state.electionElapsed = Math.max(state.electionElapsed, state.electionTimeout - soon);
  }

  /** Begins an election now, whatever the timeout; for tests and for the first start. */
  campaign(): void {
    if (canCampaign(this.state)) campaign(this.state, 'pre');
  }

  /**
   * Returns a snapshot at `upToIndex` for the driver to write, and drops the log before it. Keeps the last `keep`
   * entries, within `keepBytesMax`. Also keeps those after a snapshot that is being sent, or its receiver would need
   * another at once.
   */
  compact(upToIndex: number, data: Uint8Array, keep: number): Snapshot | null {
    const { log, peers, ticks, settings } = this.state;
    const term = log.termAt(upToIndex);
    if (upToIndex <= log.snapshotIndex || upToIndex > log.appliedIndex || term === null) return null;
    const snapshot: Snapshot = { index: upToIndex, term, config: log.configAt(upToIndex), data };
    const underWay = [...peers.values()]
      .filter(({ lastSeenTick }) => ticks - lastSeenTick < settings.electionTicks)
      .map((progress) => progress.snapshot?.index ?? Infinity);
    log.compact(snapshot, Math.min(log.keptFrom(upToIndex, keep, settings.keepBytesMax), 1 + Math.min(...underWay)));
    return snapshot;
  }

  ready(): Ready | null {
    invariant(!this.isReadyOut, 'a Ready is advanced before the next is taken', {});
    const { state } = this;
    if (state.role === 'leader' && state.isRoundDue) broadcastHeartbeat(state);
    const committed = state.received === null ? state.log.applicable(state.settings.applyBytesMax) : [];
    const isPromised = state.term === this.written.term && state.votedFor === this.written.votedFor;
    const hard = this.changedHardState();
    // Nothing is sent before term and vote are durable. A sole voter becomes leader before that write, so after a crash
    // its learners could otherwise see it lead the same term twice.
    const [early, messages] = isPromised ? [state.early, state.late] : [[], [...state.early, ...state.late]];
    const ready: Ready = {
      hard,
      snapshot: state.received,
      entries: state.log.takeUnwritten(),
      early,
      messages,
      committed,
      reads: state.answers,
    };
    if (
      hard === null &&
      ready.snapshot === null &&
      [ready.entries, ready.early, ready.messages, committed, ready.reads].every((list) => list.length === 0)
    )
      return null;
    state.early = [];
    state.late = [];
    state.answers = [];
    if (hard !== null) this.written = hard;
    this.isReadyOut = true;
    return ready;
  }

  /** The Ready was written, sent and applied. */
  advance(ready: Ready): void {
    invariant(this.isReadyOut, 'only a Ready that was taken is advanced', {});
    this.isReadyOut = false;
    const { state } = this;
    if (ready.snapshot !== null && state.received?.index === ready.snapshot.index) state.received = null;
    const last = ready.entries.at(-1);
    if (last !== undefined) state.log.durableTo(last.index, last.term);
    const applied = ready.committed.at(-1);
    if (applied !== undefined && applied.index > state.log.appliedIndex) state.log.appliedTo(applied.index);
    ownDurable(state);
  }

  status(): RaftStatus {
    const { id, role, term, leaderId, log, transferTo, peers, ticks } = this.state;
    const { commitIndex, appliedIndex, lastIndex, snapshotIndex, config } = log;
    const known = [...peers]
      .filter(([peer]) => peer !== id)
      .map(([peer, { match, state, lastSeenTick }]): PeerStatus => ({
        id: peer,
        voter: isVoter(config, peer),
        match,
        state,
        silentTicks: ticks - lastSeenTick,
      }));
    return {
      id,
      role,
      term,
      leaderId,
      commitIndex,
      appliedIndex,
      lastIndex,
      snapshotIndex,
      config,
      isTransferring: transferTo !== null,
      peers: known,
    };
  }

  private refusal(): Proposed | null {
    const { role, leaderId, transferTo } = this.state;
    if (role !== 'leader') return { kind: 'not-leader', leaderId };
    return transferTo === null ? null : { kind: 'busy', reason: `leadership is being handed to '${transferTo}'` };
  }

  /**
   * Steps down for a higher term, except for a pre-vote. Returns false for a vote request that is ignored because a
   * leader is active.
   */
  private meetsHigherTerm(message: Message): boolean {
    const { state } = this;
    if (message.kind === 'vote') {
      if (!isWelcome(state, message)) return false;
      if (message.isPre) return true;
      endLoyalty(state);
    }
    if (message.kind === 'vote-reply' && message.isPre && message.granted) return message.term === state.term + 1;
    const isFromLeader = message.kind === 'append' || message.kind === 'heartbeat' || message.kind === 'snapshot';
    becomeFollower(state, message.term, isFromLeader ? message.from : null);
    return true;
  }

  /** Answers a message of an older term with the current term, so that its sender steps down. */
  private answerPast(message: Message): void {
    const { id, term } = this.state;
    switch (message.kind) {
      case 'append':
      case 'heartbeat':
      case 'snapshot':
      case 'timeout-now':
        this.state.late.push({ kind: 'heartbeat-reply', from: id, to: message.from, term, round: 0 });
        return;
      case 'vote':
        this.state.late.push({
          kind: 'vote-reply',
          from: id,
          to: message.from,
          term,
          isPre: message.isPre,
          granted: false,
        });
        return;
      case 'read-index':
        return answerRead(this.state, message.from, { requestId: message.requestId, index: null });
      case 'append-reply':
      case 'heartbeat-reply':
      case 'snapshot-reply':
      case 'vote-reply':
      case 'read-index-reply':
    }
  }

  private dispatch(message: Message): void {
    const { state } = this;
    switch (message.kind) {
      case 'append':
        return onAppend(state, message);
      case 'append-reply':
        return onAppendReply(state, message);
      case 'heartbeat':
        return onHeartbeat(state, message);
      case 'heartbeat-reply':
        return onHeartbeatReply(state, message);
      case 'vote':
        return onVote(state, message);
      case 'vote-reply':
        return onVoteReply(state, message);
      case 'snapshot':
        return onSnapshot(state, message);
      case 'snapshot-reply':
        return onSnapshotReply(state, message);
      case 'timeout-now':
        return onTimeoutNow(state);
      case 'read-index':
        return onReadIndex(state, message);
      case 'read-index-reply':
        return onReadIndexReply(state, message);
    }
  }

  private changedHardState(): HardState | null {
    const { term, votedFor, log } = this.state;
    const { written } = this;
    const mustWrite = term !== written.term || votedFor !== written.votedFor;
    // The commit index is saved only when a write happens anyway.
    if (!mustWrite && !(log.hasUnwritten && log.commitIndex !== written.commit)) return null;
    return { term, votedFor, commit: log.commitIndex };
  }
}
