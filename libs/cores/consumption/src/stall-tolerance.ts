/** How long a standstill is tolerated: twice the longest recent one that ended by itself, and never below a floor. */

/** A window closes after this long and this many steps, so a consumer of rare records keeps what was learnt of it. */
const WINDOW_MS = 3_600_000;
const WINDOW_STEPS = 100;
/** Limits the growth of the tolerance: a real hang of one hour must not hide the next one for two hours. */
const GROWTH_MAX = 3;
const LEARNT_MS_MAX = 900_000;

export class StallTolerance {
  private longestMs = 0;
  private longestBeforeMs = 0;
  private steps = 0;
  private windowFromMs = 0;

  constructor(private readonly floorMs: number) {}

  get limitMs(): number {
    return Math.max(this.floorMs, 2 * this.longestMs, 2 * this.longestBeforeMs);
  }

  learn(tookMs: number, nowMs: number): void {
    this.longestMs = Math.max(this.longestMs, Math.min(tookMs, GROWTH_MAX * this.limitMs, LEARNT_MS_MAX));
    if (++this.steps < WINDOW_STEPS || nowMs - this.windowFromMs < WINDOW_MS) return;
    this.longestBeforeMs = this.longestMs;
    this.longestMs = this.steps = 0;
    this.windowFromMs = nowMs;
  }
}

/** The longest time allowed for a batch because of its size: Kafka's default of `max.poll.interval.ms`. */
export const BATCH_MS_MAX = 300_000;
/** No new verdict for this long after brokers were away: clients wait up to 30 s between attempts, then join again. */
export const RECOVERY_MS = 60_000;
