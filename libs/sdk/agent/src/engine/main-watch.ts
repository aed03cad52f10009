/**
 * Measures main-loop stalls from a mark that the loop keeps updating: the 32-bit time at which it is due to do so again.
 *
 * Only time in which the watcher itself ran counts: a pause of the whole process is not a stall.
 */
export interface MainWatchConfig {
  /** Time between two marks of a busy loop. Milliseconds, > 0. */
  readonly markMs: number;
  /** Shorter stalls are reported as 0. Milliseconds. */
  readonly graceMs: number;
}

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
  private lookedAtMs = 0;
  private stillMs = 0;

  constructor(private readonly config: MainWatchConfig) {}

  /** 0 while the loop moves. */
  get lagMs(): number {
    return this.stillMs < this.config.graceMs ? 0 : this.stillMs;
  }

  /** True if the next mark is overdue. Until then, infrequent checks miss nothing. */
  get isOverdue(): boolean {
    return this.stillMs > HEAD_START_MS + TOGETHER_MS;
  }

  /** Returns the lag. `lateMs` is the delay of this check. */
  look(mark: number, nowMs: number, lateMs: number): number {
    const { markMs } = this.config;
    const isLate = lateMs > LATE_MS_MAX;
    const elapsedMs = nowMs - this.lookedAtMs;
    if (mark === this.mark) this.stillMs += isLate ? markMs + LATE_MS_MAX : elapsedMs;
    else if (isLate || this.mark === null) this.stillMs = 0;
    else this.stillMs = Math.min(elapsedMs, markAt(nowMs - mark) + HEAD_START_MS);
    this.mark = mark;
    this.lookedAtMs = nowMs;
    return this.lagMs;
  }
}
