/**
 * The failure detectors of all nodes: takes beats, and returns stages, φ and the next deadline. Evidence other than
 * silence is left to the caller.
 *
 * Gaps are measured on the sender's clock. Silence is measured on ours (`nowMs`, monotonic), from the estimated send
 * time of the beat. Unobserved time (stalled loop, bus outage) is excused, for all nodes or for one partition.
 * Suspicion restarts after a long absence of the observer. The verdict limit only skips the unobserved time, so an
 * observer that is often absent still reaches a verdict.
 *
 * A node is a slot in numeric columns: a beat allocates, moves and scans nothing. Where `nowMs` "goes forward only", it
 * must not decrease between calls.
 */
import type { Beat } from '@muster/contracts';
import type { DetectorConfig } from './config.js';
import { DeadlineHeap } from './deadline-heap.js';
import { grown } from './grown.js';
import { LeastDelays } from './least-delays.js';
import { Rhythms } from './rhythms.js';

/** `late`: worth a probe. `overdue`: past the φ deadline. `silent`: past the limit for a verdict. */
export type Stage = 'alive' | 'late' | 'overdue' | 'silent';

export type BeatTiming = Pick<Beat, 'seq' | 'sentMonoMs' | 'intervalMs'>;

export interface Reading {
  /** Based on the last sign of life: a beat or an answered probe. */
  readonly stage: Stage;
  /** Suspicion from the absence of beats. 0..300, for display. */
  readonly phi: number;
  /** Observed time since the last sign of life. Milliseconds, >= 0. */
  readonly silenceMs: number;
  /** 0 is a perfect rhythm. */
  readonly irregularity: number;
  /** Whether the beat is late, or overdue, even if the node answers probes. */
  readonly isBeatLate: boolean;
  readonly isBeatOverdue: boolean;
}

/** A node's estimated rhythm and the resulting deadlines. Milliseconds. */
export interface Rhythm {
  readonly intervalMs: number;
  readonly gapMeanMs: number;
  readonly gapDeviationMs: number;
  readonly lateAfterMs: number;
  readonly suspectAfterMs: number;
  readonly silentAfterMs: number;
}

/**
 * A beat is backdated by at most this share of the suspicion deadline, so that consumer lag cannot make a node suspect
 * while its beats arrive.
 */
const QUEUED_SHARE_MAX = 0.5;
const UNKNOWN_PARTITION = -1;
const ABSENT = -1;

const SEQ = 0;
const SENT = 1;
/** When the last beat was made; suspicion of its absence counts from here. */
const BEAT = 2;
/** When the last sign of life was given; suspicion counts from here. */
const LAST_SEEN = 3;
/** The same for the verdict limit, moved only by unobserved time. Never after `LAST_SEEN`. */
const OBSERVED = 4;
/** The delay of the last beat beyond the shortest recent delay. */
const UNDERWAY = 5;
const STRIDE = 6;

export class DetectorSet {
  private readonly slots = new Map<string, number>();
  /** Caches the last lookup, because calls about one node usually come together. */
  private lastNodeId = '';
  private lastSlot: number | undefined;
  private readonly nodeIds: string[] = [];
  private readonly free: number[] = [];
  private readonly rhythms: Rhythms;
  private readonly delays = new LeastDelays();
  private readonly due = new DeadlineHeap();
  private columns = new Float64Array(0);
  private partitions = new Int32Array(0);
  /** Slots found late, and the position of each in that list. Some may have sent a beat since. */
  private readonly lateSlots: number[] = [];
  private latePlace = new Int32Array(0);

  constructor(config: DetectorConfig) {
    this.rhythms = new Rhythms(config);
  }

  /** Starts watching a node as if it had just sent a beat. Discards what was learnt about it before. */
  watch(nodeId: string, start: { readonly intervalMs: number; readonly nowMs: number }): void {
    const slot = this.slotOf(nodeId) ?? this.take(nodeId);
    this.columns.fill(start.nowMs, slot * STRIDE, (slot + 1) * STRIDE);
    this.columns[slot * STRIDE + SEQ] = 0;
    this.columns[slot * STRIDE + UNDERWAY] = 0;
    this.partitions[slot] = UNKNOWN_PARTITION;
    this.rhythms.seed(slot, start.intervalMs);
    this.delays.clear(slot);
    this.due.set(slot, start.nowMs + this.rhythms.lateAfterMs(slot));
  }

  /**
   * Records a node's newest beat in a batch. The gap since the last one is divided among `arrivedCount` new beats.
   * Without `partition`, the known partition stays. Returns false, and changes nothing, if the node is not watched or
   * the beat is not new.
   */
  heartbeat(nodeId: string, beat: BeatTiming, arrivedCount: number, nowMs: number, partition?: number): boolean {
    const slot = this.slotOf(nodeId);
    if (slot === undefined) return false;
    const { columns, rhythms } = this;
    const at = slot * STRIDE;
    const lastSeq = columns[at + SEQ]!;
    if (beat.seq <= lastSeq) return false;
    const sentGapMs = beat.sentMonoMs - columns[at + SENT]!;
    if (beat.intervalMs !== rhythms.intervalMs(slot)) rhythms.seed(slot, beat.intervalMs);
    // `arrivedCount` may include duplicates from another lane, so it is capped by the number of beats sent.
    else if (lastSeq > 0) rhythms.learn(slot, sentGapMs / Math.min(Math.max(1, arrivedCount), beat.seq - lastSeq));
    if (lastSeq > 0 && sentGapMs < 0) this.delays.clear(slot);
    columns[at + UNDERWAY] = this.delays.note(slot, nowMs - beat.sentMonoMs);
    const queuedMs = Math.min(columns[at + UNDERWAY]!, QUEUED_SHARE_MAX * rhythms.suspectAfterMs(slot));
    columns[at + SEQ] = beat.seq;
    columns[at + SENT] = beat.sentMonoMs;
    columns[at + BEAT] = Math.max(columns[at + BEAT]!, nowMs - queuedMs);
    this.markSeen(slot, nowMs - queuedMs);
    if (partition !== undefined) this.partitions[slot] = partition;
    this.noLaterThan(slot, columns[at + BEAT]! + rhythms.lateAfterMs(slot));
    return true;
  }

  /** Records a sign of life other than a beat, such as an answered probe. Ends the silence, but adds no gap. */
  answered(nodeId: string, nowMs: number): void {
    const slot = this.slotOf(nodeId);
    if (slot === undefined) return;
    this.markSeen(slot, nowMs);
    this.noLaterThan(slot, this.columns[slot * STRIDE + LAST_SEEN]! + this.rhythms.lateAfterMs(slot));
  }

  forget(nodeId: string): void {
    const slot = this.slotOf(nodeId);
    if (slot === undefined) return;
    this.due.remove(slot);
    this.noteInTime(slot);
    this.slots.delete(nodeId);
    this.lastNodeId = nodeId;
    this.lastSlot = undefined;
    this.nodeIds[slot] = '';
    this.free.push(slot);
  }

  /**
   * Excuses the last `unobservedMs` before `nowMs`, which must not have been excused before. An absence of at least
   * `graceFromMs` gives a full deadline from now. A shorter one moves deadlines by its length, to a full deadline at
   * most. With `partition`, only nodes on that or an unknown partition are affected. Visits every node.
   */
  excuse(
    nowMs: number,
    unobservedMs: number,
    graceFromMs: number,
    partition?: number,
    except?: ReadonlySet<string>,
  ): void {
    if (!(unobservedMs > 0)) return;
    const { columns, partitions } = this;
    const movedMs = unobservedMs >= graceFromMs ? Infinity : unobservedMs;
    for (const slot of this.slots.values()) {
      if (partition !== undefined && partitions[slot] !== partition && partitions[slot] !== UNKNOWN_PARTITION) continue;
      if (except?.has(this.nodeIds[slot]!)) continue;
      const at = slot * STRIDE;
      columns[at + BEAT] = Math.min(nowMs, columns[at + BEAT]! + movedMs);
      columns[at + LAST_SEEN] = Math.min(nowMs, columns[at + LAST_SEEN]! + movedMs);
      columns[at + OBSERVED] = Math.min(nowMs, columns[at + OBSERVED]! + unobservedMs);
      this.noLaterThan(slot, this.nextMs(slot, nowMs));
    }
  }

  /**
   * The earliest time at which anything changes by silence alone: a stage, or that a beat is late or overdue; null when
   * nothing can. `nowMs` goes forward only.
   */
  nextDeadlineMs(nowMs: number): number | null {
    this.findLate(nowMs);
    for (let slot = this.due.first(); slot !== ABSENT; slot = this.due.first()) {
      const heldMs = this.due.dueMs(slot);
      const trueMs = this.nextMs(slot, nowMs);
      if (trueMs <= heldMs) return heldMs === Infinity ? null : heldMs;
      this.due.set(slot, trueMs);
    }
    return null;
  }

  /** The same for one node. */
  deadlineMs(nodeId: string, nowMs: number): number | null {
    const slot = this.slotOf(nodeId);
    const atMs = slot === undefined ? Infinity : this.nextMs(slot, nowMs);
    return atMs === Infinity ? null : atMs;
  }

  /**
   * Nodes whose beats are late, even if they answer probes. Cost grows with their number. `nowMs` goes forward only.
   */
  late(nowMs: number): string[] {
    this.findLate(nowMs);
    const found: string[] = [];
    for (let place = this.lateSlots.length - 1; place >= 0; place--) {
      const slot = this.lateSlots[place]!;
      if (this.isBeatLate(slot, nowMs)) found.push(this.nodeIds[slot]!);
      else this.noteInTime(slot);
    }
    return found;
  }

  /** Those of the late ones whose beats are past the φ deadline. */
  overdue(nowMs: number): string[] {
    return this.late(nowMs).filter((nodeId) => this.isBeatOverdue(this.slotOf(nodeId)!, nowMs));
  }

  /** The stage by the last beat or answered probe; null for a node that is not watched. */
  stage(nodeId: string, nowMs: number): Stage | null {
    const slot = this.slotOf(nodeId);
    return slot === undefined ? null : this.stageOf(slot, nowMs);
  }

  /** Whether its beats are late, whether or not it answers otherwise. */
  isLate(nodeId: string, nowMs: number): boolean {
    const slot = this.slotOf(nodeId);
    return slot !== undefined && this.isBeatLate(slot, nowMs);
  }

  reading(nodeId: string, nowMs: number): Reading | null {
    const slot = this.slotOf(nodeId);
    if (slot === undefined) return null;
    const at = slot * STRIDE;
    return {
      stage: this.stageOf(slot, nowMs),
      phi: this.rhythms.phi(slot, nowMs - this.columns[at + BEAT]!),
      silenceMs: Math.max(0, nowMs - this.columns[at + OBSERVED]!),
      irregularity: this.rhythms.irregularity(slot),
      isBeatLate: this.isBeatLate(slot, nowMs),
      isBeatOverdue: this.isBeatOverdue(slot, nowMs),
    };
  }

  /** When its observed silence has lasted for longer than a beat should take; Infinity if it is not watched. */
  missedAtMs(nodeId: string): number {
    const slot = this.slotOf(nodeId);
    return slot === undefined ? Infinity : this.columns[slot * STRIDE + OBSERVED]! + this.rhythms.lateAfterMs(slot);
  }

  /** The estimated extra delay of the node's last beat. Milliseconds; 0 for a node that is not watched. */
  underwayMs(nodeId: string): number {
    const slot = this.slotOf(nodeId);
    return slot === undefined ? 0 : this.columns[slot * STRIDE + UNDERWAY]!;
  }

  rhythm(nodeId: string): Rhythm | null {
    const slot = this.slotOf(nodeId);
    if (slot === undefined) return null;
    const { rhythms } = this;
    return {
      intervalMs: rhythms.intervalMs(slot),
      gapMeanMs: rhythms.gapMeanMs(slot),
      gapDeviationMs: rhythms.gapDeviationMs(slot),
      lateAfterMs: rhythms.lateAfterMs(slot),
      suspectAfterMs: rhythms.suspectAfterMs(slot),
      silentAfterMs: rhythms.silentAfterMs(slot),
    };
  }

  /** φ that a silence of this length would have, for display. 0..300; null for a node that is not watched. */
  phiAt(nodeId: string, silenceMs: number): number | null {
    const slot = this.slotOf(nodeId);
    return slot === undefined ? null : this.rhythms.phi(slot, silenceMs);
  }

  has(nodeId: string): boolean {
    return this.slotOf(nodeId) !== undefined;
  }

  get size(): number {
    return this.slots.size;
  }

  private slotOf(nodeId: string): number | undefined {
    if (nodeId === this.lastNodeId) return this.lastSlot;
    this.lastNodeId = nodeId;
    return (this.lastSlot = this.slots.get(nodeId));
  }

  private take(nodeId: string): number {
    const slot = this.free.pop() ?? this.nodeIds.length;
    if (slot >= this.partitions.length) this.reserve(Math.max(64, Math.ceil(1.5 * slot)));
    this.slots.set(nodeId, slot);
    this.nodeIds[slot] = nodeId;
    this.lastNodeId = nodeId;
    this.lastSlot = slot;
    return slot;
  }

  private reserve(count: number): void {
    const before = this.latePlace.length;
    this.columns = grown(this.columns, count * STRIDE);
    this.partitions = grown(this.partitions, count);
    this.latePlace = grown(this.latePlace, count);
    this.latePlace.fill(ABSENT, before);
    this.rhythms.reserve(count);
    this.delays.reserve(count);
    this.due.reserve(count);
  }

  private markSeen(slot: number, atMs: number): void {
    const { columns } = this;
    const at = slot * STRIDE;
    columns[at + LAST_SEEN] = Math.max(columns[at + LAST_SEEN]!, atMs);
    columns[at + OBSERVED] = Math.max(columns[at + OBSERVED]!, atMs);
  }

  /**
   * Times are compared as sums, here as in `nextMs`: a difference would round otherwise, and a deadline could pass
   * without a change.
   */
  private stageOf(slot: number, nowMs: number): Stage {
    if (nowMs >= this.silentAtMs(slot)) return 'silent';
    const lastSeenMs = this.columns[slot * STRIDE + LAST_SEEN]!;
    if (nowMs >= lastSeenMs + this.rhythms.suspectAfterMs(slot)) return 'overdue';
    return nowMs >= lastSeenMs + this.rhythms.lateAfterMs(slot) ? 'late' : 'alive';
  }

  /** After our own absence, a node near the limit gets a full deadline. The limit moves by one deadline at most. */
  private silentAtMs(slot: number): number {
    const suspectMs = this.rhythms.suspectAfterMs(slot);
    const limitMs = this.columns[slot * STRIDE + OBSERVED]! + this.rhythms.silentAfterMs(slot);
    return Math.min(Math.max(limitMs, this.columns[slot * STRIDE + LAST_SEEN]! + suspectMs), limitMs + suspectMs);
  }

  /** When silence alone would next change anything; Infinity when nothing can. */
  private nextMs(slot: number, nowMs: number): number {
    const beatMs = this.columns[slot * STRIDE + BEAT]!;
    const lastSeenMs = this.columns[slot * STRIDE + LAST_SEEN]!;
    const lateMs = this.rhythms.lateAfterMs(slot);
    const suspectMs = this.rhythms.suspectAfterMs(slot);
    let nextMs = Infinity;
    const silentAtMs = this.silentAtMs(slot);
    if (silentAtMs > nowMs) nextMs = silentAtMs;
    if (lastSeenMs + suspectMs > nowMs) nextMs = Math.min(nextMs, lastSeenMs + suspectMs);
    if (lastSeenMs + lateMs > nowMs) nextMs = Math.min(nextMs, lastSeenMs + lateMs);
    if (beatMs + suspectMs > nowMs) nextMs = Math.min(nextMs, beatMs + suspectMs);
    if (beatMs + lateMs > nowMs) nextMs = Math.min(nextMs, beatMs + lateMs);
    return nextMs;
  }

  private isBeatLate(slot: number, nowMs: number): boolean {
    return nowMs >= this.columns[slot * STRIDE + BEAT]! + this.rhythms.lateAfterMs(slot);
  }

  private isBeatOverdue(slot: number, nowMs: number): boolean {
    return nowMs >= this.columns[slot * STRIDE + BEAT]! + this.rhythms.suspectAfterMs(slot);
  }

  /** An earlier deadline updates the heap at once; a later one is found when the old time comes. */
  private noLaterThan(slot: number, atMs: number): void {
    if (atMs < this.due.dueMs(slot)) this.due.set(slot, atMs);
  }

  /** Looks at the slots whose time has come, and notes those that are late. */
  private findLate(nowMs: number): void {
    for (let slot = this.due.first(); slot !== ABSENT && this.due.dueMs(slot) <= nowMs; slot = this.due.first()) {
      if (this.isBeatLate(slot, nowMs) && this.latePlace[slot] === ABSENT)
        this.latePlace[slot] = this.lateSlots.push(slot) - 1;
      this.due.set(slot, this.nextMs(slot, nowMs));
    }
  }

  private noteInTime(slot: number): void {
    const place = this.latePlace[slot]!;
    if (place === ABSENT) return;
    this.latePlace[slot] = ABSENT;
    const last = this.lateSlots.pop()!;
    if (last === slot) return;
    this.lateSlots[place] = last;
    this.latePlace[last] = place;
  }
}
