/**
 * Measures main-loop stalls from a mark that the loop keeps updating: the 32-bit time at which it is due to do so again.
 *
 * Only time in which the watcher itself ran counts: a pause of the whole process is not a stall. Neither is a short wait
 * for a processor: on a busy machine, ordinary work would look like a blocked loop.
 */
export interface MainWatchConfig {
  /** Time between two marks of a busy loop. Milliseconds, > 0. */
  readonly markMs: number;
  /** Shorter stalls are reported as 0. Milliseconds. */
  readonly graceMs: number;
  /** Called only while a mark is overdue. */
  readonly threadTimes?: () => ThreadTimes | null;
}

/** Totals since the start of the thread. Milliseconds. */
export interface ThreadTimes {
  readonly ranMs: number;
  /** Time spent waiting for a processor, excluding a wait that is still in progress. */
  readonly queuedMs: number;
  readonly isRunnable: boolean;
}

/** A loop that stands still for so long is stalled, whatever the reason. Milliseconds. */
const STARVED_MS_MAX = 5000;
/** A check delayed by more than this may follow a pause of the whole process. Milliseconds. */
const LATE_MS_MAX = 100;
/** A check and a mark can be due at the same time, and either may come first. Milliseconds. */
const TOGETHER_MS = 10;
/** A stall begins at some time before the mark is due. It is counted from this much earlier. Milliseconds. */
const HEAD_START_MS = 25;

/** Wraps around after 49 days; differences stay right. */
export const markAt = (nowMs: number): number => nowMs | 0;

export class MainWatch {
  private mark: number | null = null;
  private polledAtMs = 0;
  private stillMs = 0;
  /** The part of `stillMs` in which the thread waited for a processor. */
  private starvedMs = 0;
  private times: ThreadTimes | null = null;

  constructor(private readonly config: MainWatchConfig) {}

  /** 0 while the loop moves. */
  get lagMs(): number {
    const lagMs = this.stillMs < STARVED_MS_MAX ? this.stillMs - this.starvedMs : this.stillMs;
    return lagMs < this.config.graceMs ? 0 : lagMs;
  }

  /** True if the next mark is overdue. Until then, infrequent checks miss nothing. */
  get isOverdue(): boolean {
    return this.stillMs > HEAD_START_MS + TOGETHER_MS;
  }

  /** Returns the lag. `lateMs` is the delay of this check. */
  poll(mark: number, nowMs: number, lateMs: number): number {
    const { markMs } = this.config;
    const isLate = lateMs > LATE_MS_MAX;
    const elapsedMs = nowMs - this.polledAtMs;
    const countedMs = isLate ? markMs + LATE_MS_MAX : elapsedMs;
    if (mark === this.mark) this.stillMs += countedMs;
    else if (isLate || this.mark === null) this.stillMs = 0;
    else this.stillMs = Math.min(elapsedMs, markAt(nowMs - mark) + HEAD_START_MS);
    const before = this.times;
    this.times = this.isOverdue ? (this.config.threadTimes?.() ?? null) : null;
    if (mark !== this.mark) this.starvedMs = 0;
    else if (before !== null && this.times !== null)
      this.starvedMs += Math.max(0, countedMs - blockedMsBetween(before, this.times, elapsedMs));
    this.mark = mark;
    this.polledAtMs = nowMs;
    return this.lagMs;
  }
}

/** Time in which the thread computed, or slept in a synchronous call. */
const blockedMsBetween = (before: ThreadTimes, now: ThreadTimes, elapsedMs: number): number =>
  before.isRunnable && now.isRunnable
    ? now.ranMs - before.ranMs
    : Math.max(0, elapsedMs - (now.queuedMs - before.queuedMs));
