/**
 * This file computes recent percentiles of call durations. Agents send histograms that count from the start of the
 * process, so the recent calls are the difference between the last two histograms of a target.
 */
import type { Histogram } from '@muster/contracts';

/** These values describe the buckets of the agents' histograms, and must equal `BUCKETS` in the contracts. */
export const BUCKETS = { firstMs: 0.25, perDoubling: 2, count: 48 };
/** Histograms are kept for at most this many targets of a process, which is as many targets as an agent reports. */
const TARGETS_MAX = 65;

export const createBuckets = (): Float64Array => new Float64Array(BUCKETS.count);

/** Holds the bucket counts of the latest histogram of a target, and those of the histogram before it. */
interface LastTwoHistograms extends Pick<Histogram, 'from' | 'n'> {
  earlierFrom: number;
  earlierN: string;
}

export class Durations {
  private readonly histogramsByUrl = new Map<string, LastTwoHistograms>();

  /**
   * Keeps the histograms of calls. An unchanged histogram is ignored, because a heartbeat may repeat the previous one.
   */
  take(histograms: readonly Histogram[]): void {
    for (const histogram of histograms) {
      const known = this.histogramsByUrl.get(histogram.of);
      if (known === undefined) {
        this.takeFirst(histogram);
      } else if (known.n !== histogram.n) {
        known.earlierFrom = known.from;
        known.earlierN = known.n;
        known.from = histogram.from;
        known.n = histogram.n;
      }
    }
  }

  /** Adds the calls that ended between the last two histograms of the target `url` to `buckets`. */
  addRecent(url: string, buckets: Float64Array): void {
    const known = this.histogramsByUrl.get(url);
    if (known === undefined) return;
    const earlierCounts = known.earlierN.split(',');
    known.n.split(',', BUCKETS.count - known.from).forEach((count, offset) => {
      const bucket = known.from + offset;
      const increase = (Number(count) || 0) - (Number(earlierCounts[bucket - known.earlierFrom]) || 0);
      buckets[bucket] = (buckets[bucket] ?? 0) + Math.max(0, increase);
    });
  }

  private takeFirst({ of: name, from, n }: Histogram): void {
    if (this.histogramsByUrl.size < TARGETS_MAX && name.includes('://')) {
      this.histogramsByUrl.set(name, { from, n, earlierFrom: 0, earlierN: '' });
    }
  }
}

/**
 * Estimates a percentile as the middle of the bucket that contains it, which is accurate to about 20%. Returns
 * undefined if all buckets are empty.
 */
export function computePercentileMs(buckets: Float64Array, share: number): number | undefined {
  let total = 0;
  const runningTotals = buckets.map((count) => (total += count));
  if (total === 0) return undefined;
  const bucket = runningTotals.findIndex((count) => count >= share * total);
  const middleMs = BUCKETS.firstMs * 2 ** ((bucket - 0.5) / BUCKETS.perDoubling);
  return Number(middleMs.toPrecision(2));
}
