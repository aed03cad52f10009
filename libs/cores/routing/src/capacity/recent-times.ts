/** Finds out from a route's last answers how long its requests wait in a queue. */

const BATCH_SIZE = 16;
/** A batch is late if its quickest answer exceeds the best mean by this factor. */
const RISE = 1.5;
/** A batch is sparse if it takes this many times as long as usual to fill. */
const SPARSE = 2.5;
/** A queue has nearly outgrown the callers' patience at this share of it. */
const NEARLY = 0.6;

const createBatch = () => ({ count: 0, beganMs: 0, sumMs: 0, quickestMs: Number.POSITIVE_INFINITY });

export class RecentTimes {
  private batch = createBatch();
  private bestMeanMs = Number.POSITIVE_INFINITY;
  /** How long a batch that is not late takes to fill. */
  private usualSpanMs = 0;
  /** The time that even the quickest answers take, while they come late and at a steady rate. Otherwise 0. */
  private queuedMs = 0;

  note(tookMs: number, nowMs: number): void {
    const { batch } = this;
    if (batch.count === 0) batch.beganMs = nowMs;
    batch.quickestMs = Math.min(batch.quickestMs, tookMs);
    batch.sumMs += tookMs;
    if (++batch.count < BATCH_SIZE) return;
    this.batch = createBatch();
    this.bestMeanMs = Math.min(this.bestMeanMs, batch.sumMs / BATCH_SIZE);
    const spanMs = nowMs - batch.beganMs;
    if (batch.quickestMs < RISE * this.bestMeanMs) {
      this.usualSpanMs = this.usualSpanMs === 0 ? spanMs : 0.9 * this.usualSpanMs + 0.1 * spanMs;
      this.queuedMs = 0;
    } else if (spanMs <= SPARSE * this.usualSpanMs || batch.quickestMs < this.queuedMs) {
      this.queuedMs = batch.quickestMs;
    }
  }

  /**
   * Whether a queue has grown as long as the callers wait. When a route hangs, its last answers are late too, but they
   * are the few stragglers of the time before.
   */
  haveRisenTo(patienceMs: number): boolean {
    return this.queuedMs >= NEARLY * patienceMs && this.queuedMs <= patienceMs;
  }
}
