/**
 * This file learns how many requests of a series come together. Real clients come in visits, so a route that misses
 * twenty requests may only have missed two visitors. A test for missing work must count visits, and not requests.
 */
import { PERIOD, VISITS } from '../policy/index.js';

export class Visits {
  private count = 0;
  private ms = 0;
  private earlierCount = 0;
  private earlierMs = 0;
  private periodCount = 0;

  /** `variance` is that of the counts in a period, as a multiple of their mean. It is 1 for requests that come singly. */
  constructor(public variance = 1) {}

  get size(): number {
    return Math.max(1, this.variance);
  }

  add(count: number, ms: number): void {
    this.count += count;
    this.ms += ms;
  }

  /** Compares a period with the one before it, so that the rise and fall of a day does not count. */
  endPeriodIfDue(): void {
    const { count, ms, earlierCount, earlierMs } = this;
    if (ms < PERIOD.ms || count === 0) return;
    [this.count, this.ms, this.earlierCount, this.earlierMs] = [0, 0, count, ms];
    if (earlierMs === 0) return;
    const [both, part] = [count + earlierCount, ms / (ms + earlierMs)];
    const variance = Math.min(
      VISITS.sizeMax,
      VISITS.growthMax * this.size,
      (count - both * part) ** 2 / (both * part * (1 - part)),
    );
    this.periodCount = Math.min(VISITS.periods, this.periodCount + 1);
    this.variance += (variance - this.variance) / (this.periodCount + VISITS.assumedPeriods);
  }

  /** Forgets the work that has come during trouble. */
  discard(): void {
    this.count = this.ms = this.earlierCount = this.earlierMs = 0;
  }
}
