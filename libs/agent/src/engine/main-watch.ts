/**
 * How long the main loop has not moved, from a mark that it makes while it moves: the time, in 32 bits.
 *
 * Only time is counted in which the watcher itself was awake: when the whole process was paused, nobody stood still in
 * it.
 */
export interface MainWatchConfig {
  /** Time between two marks. Milliseconds, > 0. */
  readonly markMs: number;
  /** Standing still for less is moving. Milliseconds. */
  readonly graceMs: number;
}

/** A look that is later than this may follow a pause of the whole process. Milliseconds. */
const LATE_MS_MAX = 100;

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

  /** The next mark should be there already. Until then, rare looks miss nothing. */
  get isOverdue(): boolean {
    return this.stillMs > 0;
  }

  /** `lateMs`: how much later than planned this look is. */
  look(mark: number, nowMs: number, lateMs: number): number {
    const { markMs } = this.config;
    const isLate = lateMs > LATE_MS_MAX;
    const elapsedMs = nowMs - this.lookedAtMs;
    if (mark === this.mark) this.stillMs += isLate ? markMs + LATE_MS_MAX : elapsedMs;
    else if (isLate || this.mark === null) this.stillMs = 0;
    else this.stillMs = Math.min(elapsedMs, markAt(nowMs - mark) - markMs);
    this.mark = mark;
    this.lookedAtMs = nowMs;
    return this.lagMs;
  }
}
