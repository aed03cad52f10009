/** What is usual for a service: the yardstick for each of its members. */
import { emptyTally } from './tally.js';

/** An answer is slow if it takes this multiple of the median, and at least `SLOW_MS_MIN`. */
const SLOW_RATIO = 10;
const SLOW_MS_MIN = 100;
/** The estimate of the median moves by this factor towards each sample. */
const MEDIAN_STEP = 1.05;
const RECENT_WEIGHT = 1 / 16;
/** At this many answers the long-term counts are halved. */
const HISTORY_MAX = 8192;

export class ServiceResults {
  readonly tally = emptyTally();
  /** Share of failures among the last few dozen results of members that are not taken out. 0..1. */
  recentShare = 0;
  /** Of the same results, the latest failures without another result between them. Count. */
  failuresInARow = 0;
  private medianMs = 0;
  private answers = 0;
  private slowAnswers = 0;

  noteResult(isFailure: boolean): void {
    this.recentShare += ((isFailure ? 1 : 0) - this.recentShare) * RECENT_WEIGHT;
    this.failuresInARow = isFailure ? this.failuresInARow + 1 : 0;
  }

  /** True if the answer is slow. */
  noteLatency(latencyMs: number): boolean {
    if (this.medianMs === 0) this.medianMs = Math.max(1, latencyMs);
    const isSlow = latencyMs >= Math.max(SLOW_MS_MIN, SLOW_RATIO * this.medianMs);
    this.medianMs = Math.max(1, this.medianMs * (latencyMs > this.medianMs ? MEDIAN_STEP : 1 / MEDIAN_STEP));
    this.answers += 1;
    if (isSlow) this.slowAnswers += 1;
    if (this.answers >= HISTORY_MAX) [this.answers, this.slowAnswers] = [this.answers / 2, this.slowAnswers / 2];
    return isSlow;
  }

  /** Long-term share of slow answers, without the `except` latest ones. Above 0. */
  slowShare(except: number): number {
    return (Math.max(0, this.slowAnswers - except) + 1) / (this.answers + 1);
  }
}
