/** All work, calls and CPU time of the processes of one service: as they are now, and as they usually are. */
import { GROWN_TIMES, HALF_LIFE_MS, PEAK_WEIGHT, SLOW_INTERVALS, SLOW_WINDOW } from '../policy.js';
import type { Sample } from './slow-periods.js';
import { learn, noTotals, totalOf, type Totals } from './totals.js';

/** The mean number of requests, messages and jobs that a process has under way. */
export const concurrencyOf = ({ ms, spanMs }: Totals): number => ms / Math.max(1, spanMs);

export class Load {
  /** Each waits out the window before it is learned, because a slowdown shows later than it begins. */
  private readonly samples: Sample[] = [];
  private learnedAtMs = -Infinity;

  constructor(public usual = noTotals()) {}

  take(sample: Sample): void {
    const { samples, usual } = this;
    samples.push(sample);
    const oldCount = samples.findIndex(({ atMs }) => sample.atMs - atMs < SLOW_WINDOW.ms);
    for (const { totals, atMs, isPending } of samples.splice(0, oldCount)) {
      if (!isPending) continue;
      const isPeak = usual.n > 0 && concurrencyOf(totals) > Math.max(1 / 2, GROWN_TIMES * concurrencyOf(usual));
      learn(
        usual,
        totals,
        Math.min(totals.spanMs, atMs - this.learnedAtMs) / HALF_LIFE_MS.load,
        isPeak ? PEAK_WEIGHT : 1,
      );
      this.learnedAtMs = atMs;
    }
  }

  /** Learns nothing from that time on. */
  exclude(sinceMs: number): void {
    for (const sample of this.samples) if (sample.atMs > sinceMs - SLOW_INTERVALS.ms / 2) sample.isPending = false;
  }

  /** The usual, with what has yet to be learned from before that time. */
  before(sinceMs: number): Totals {
    const earlier = this.samples.filter(({ atMs, isPending }) => isPending && atMs <= sinceMs - SLOW_INTERVALS.ms / 2);
    return totalOf([this.usual, ...earlier.map(({ totals }) => totals)]);
  }

  /** Of those members, or of all. */
  since(sinceMs: number, nodeIds?: ReadonlySet<string>): Totals {
    const own = this.samples.filter(({ atMs, source }) => atMs >= sinceMs && nodeIds?.has(source.nodeId) !== false);
    return totalOf(own.map(({ totals }) => totals));
  }
}
