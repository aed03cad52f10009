/** Follows the committed offset of one partition of one group. `GroupJudge` decides whether it is stuck. */
import type { ConsumptionState, TopicPartition } from '@muster/contracts';
import { Arrivals } from '../arrivals.js';
import type { PartitionReading } from './reading.js';

/** Lag that may consist only of transaction markers, aborted records or compaction gaps. Only a read can show that. */
export interface Doubt extends TopicPartition {
  readonly position: number;
  /** `offset` is that of the first record that a consumer would get or, if there is none, how far the log was read. */
  resolve(found: { readonly offset: number; readonly isRecord: boolean } | 'refused'): void;
}

export interface Step {
  /** How long records were seen to wait for this commit. */
  readonly waitedMs: number;
  /** The longer of the last two gaps between commits: one alone may be cut short by a rebalance. */
  readonly gapMs: number;
  readonly recordsPerMs: number;
}

/** Lag at the time of a commit that still counts as keeping up. */
const KEEPING_UP_MS = 12_000;
const TREND_MS = 30_000;
/** How long a rewind or a loss is shown. */
const NOTICE_MS = 60_000;
/** Records that come this soon after a standstill began may be in the batch that is being worked on. */
const BATCH_FILLS_MS = 7500;

export class PartitionTrack implements Doubt {
  readonly topic: string;
  readonly partition: number;
  /** The committed offset, or beyond it where nothing but markers follows. */
  position = -1;
  lag = 0;
  movedAtMs = -Infinity;
  /** Since when records wait while the offset stands; null when none do. */
  waitsSinceMs: number | null = null;
  /** Number of polls during this standstill at which the log had grown. */
  growths = 0;
  proof: 'none' | 'record' | 'refused' = 'none';
  isStuck = false;
  seenAtMs = 0;
  private committed = -1;
  private end = -1;
  /** Where the log ended when the standstill began: later records have not waited that long. */
  private endAtFirst = 0;
  private batch = 0;
  private gapMs = Infinity;
  private ownerId: string | null = null;
  private readonly arrivals = new Arrivals();
  private baseline: { readonly atMs: number; readonly lag: number; readonly lagMs: number } | null = null;
  private trend: 'flowing' | 'catching-up' | 'falling-behind' = 'flowing';
  private notice: { readonly state: ConsumptionState; readonly detail: string; readonly atMs: number } | null = null;

  constructor(public reading: PartitionReading) {
    this.topic = reading.topic;
    this.partition = reading.partition;
  }

  /** Returns the step forward since the last poll, if there was one. */
  take(reading: PartitionReading, nowMs: number): Step | null {
    const { committed, log, owner } = reading;
    // An owner that is told to give the partition up gets time for that.
    if (reading.awaited !== undefined && this.reading.awaited === undefined && !this.isStuck) this.restart();
    this.reading = reading;
    this.seenAtMs = nowMs;
    if (committed === null || typeof log === 'string') {
      if (log !== 'unavailable') this.restart();
      return null;
    }
    const step = committed === this.committed ? null : this.move(committed, nowMs);
    if (owner !== null && owner.memberId !== this.ownerId) {
      this.ownerId = owner.memberId;
      this.restart();
    }
    if (log.start - committed > 1) {
      const detail = `offsets ${committed} to ${log.start - 1} were deleted before the group committed them`;
      this.notice = { state: 'overtaken', detail, atMs: nowMs };
    }
    this.position = Math.max(this.position, log.start);
    this.lag = Math.max(0, log.end - this.position);
    this.arrivals.note(this.position, this.lag > 1 ? log.end : this.position, nowMs);
    this.wait(log.end, nowMs);
    if (step !== null) this.followTrend(nowMs);
    return step;
  }

  resolve(found: Parameters<Doubt['resolve']>[0]): void {
    if (found === 'refused') this.proof = 'refused';
    else if (found.isRecord && found.offset < this.endAtFirst) this.proof = 'record';
    else if (found.offset > this.position) {
      this.position = found.offset;
      this.restart();
    }
  }

  /** The standstill so far says nothing about the consumer. */
  restart(): void {
    this.waitsSinceMs = null;
    this.growths = 0;
    this.proof = 'none';
    this.isStuck = false;
  }

  stillMs(nowMs: number): number {
    return nowMs - (this.waitsSinceMs ?? nowMs);
  }

  /**
   * Records that its owner may be working on: those that waited when it could last have fetched. Call at every poll.
   */
  inHand(ownerMovedAtMs: number, nowMs: number): number {
    if (Math.min(this.stillMs(nowMs), nowMs - ownerMovedAtMs) < BATCH_FILLS_MS) this.batch = this.lag;
    return this.waitsSinceMs === null ? 0 : this.batch;
  }

  lagMs(nowMs: number): number {
    return this.arrivals.ageMs(this.position, nowMs);
  }

  recentNotice(nowMs: number): readonly [ConsumptionState, string] | null {
    const { notice } = this;
    return notice !== null && nowMs - notice.atMs < NOTICE_MS ? [notice.state, notice.detail] : null;
  }

  flowState(nowMs: number): ConsumptionState {
    if (this.lag > 1) return this.trend;
    return nowMs - this.movedAtMs < KEEPING_UP_MS ? 'flowing' : 'idle';
  }

  private move(committed: number, nowMs: number): Step | null {
    const before = this.committed;
    const waitedMs = this.proof === 'refused' && this.growths === 0 ? 0 : this.stillMs(nowMs);
    this.position = this.committed = committed;
    this.restart();
    if (before < 0) return null;
    const [gapBeforeMs, gapMs] = [this.gapMs, nowMs - this.movedAtMs];
    this.gapMs = gapMs;
    this.movedAtMs = nowMs;
    if (committed > before)
      return { waitedMs, gapMs: Math.max(gapMs, gapBeforeMs), recordsPerMs: (committed - before) / Math.max(1, gapMs) };
    this.notice = { state: 'going-back', detail: `the offset went back from ${before} to ${committed}`, atMs: nowMs };
    return null;
  }

  /**
   * A lag of 1 is ignored: a marker ends every transaction, and many programs commit the last offset instead of the
   * next.
   */
  private wait(end: number, nowMs: number): void {
    if (this.waitsSinceMs !== null && end > this.end) this.growths++;
    this.end = end;
    if (this.lag <= 1) return this.restart();
    if (this.waitsSinceMs !== null) return;
    this.waitsSinceMs = nowMs;
    this.endAtFirst = end;
  }

  /** A burst grows older while it is worked off, so falling behind needs both: older records, and more of them. */
  private followTrend(nowMs: number): void {
    const { lag, baseline } = this;
    const lagMs = this.lagMs(nowMs);
    if (lagMs <= KEEPING_UP_MS) {
      this.trend = 'flowing';
      this.baseline = null;
    } else if (baseline === null || nowMs - baseline.atMs >= TREND_MS) {
      if (baseline !== null)
        this.trend = lagMs >= baseline.lagMs && lag > baseline.lag ? 'falling-behind' : 'catching-up';
      this.baseline = { atMs: nowMs, lag, lagMs };
    }
  }
}
