/** The latest stretch of each histogram that a process reports, and percentiles over those of several processes. */
import type { Histogram } from '@muster/contracts';

/** `BUCKETS` of the contracts. */
export const BUCKETS = { firstMs: 0.25, perDoubling: 2, count: 48 };
/** As many targets as an agent has. */
const KEPT_MAX = 65;
const QUEUES_MAX = 8;
const OF_QUEUE = 'handler of queue ';

export const emptyBuckets = (): Float64Array => new Float64Array(BUCKETS.count);

/** The counts of the last two histograms of a target. */
interface Stretch extends Pick<Histogram, 'from' | 'n'> {
  earlierFrom: number;
  earlierN: string;
}

export class Durations {
  /** The first few queues whose jobs the process has handled. */
  readonly queues: string[] = [];
  private readonly latest = new Map<string, Stretch>();

  /** Keeps those of calls. A heartbeat may repeat the histograms of the one before. */
  take(histograms: readonly Histogram[]): void {
    for (const { of, from, n } of histograms) {
      const known = this.latest.get(of);
      if (known === undefined) {
        if (of.startsWith(OF_QUEUE)) this.addQueue(of.slice(OF_QUEUE.length));
        if (this.latest.size < KEPT_MAX && of.includes('://'))
          this.latest.set(of, { from, n, earlierFrom: 0, earlierN: '' });
      } else if (known.n !== n)
        [known.earlierFrom, known.earlierN, known.from, known.n] = [known.from, known.n, from, n];
    }
  }

  /** Adds the counts between its last two histograms to `buckets`. */
  addRecent(name: string, buckets: Float64Array): void {
    const known = this.latest.get(name);
    const earlier = known?.earlierN.split(',') ?? [];
    known?.n.split(',', BUCKETS.count - known.from).forEach((count, offset) => {
      const at = known.from + offset;
      const more = (Number(count) || 0) - (Number(earlier[at - known.earlierFrom]) || 0);
      buckets[at] = (buckets[at] ?? 0) + Math.max(0, more);
    });
  }

  private addQueue(name: string): void {
    if (this.queues.length < QUEUES_MAX && !this.queues.includes(name)) this.queues.push(name);
  }
}

/** The middle of its bucket, so it is right within a fifth. Undefined without any count. */
export function percentileMs(buckets: Float64Array, share: number): number | undefined {
  let total = 0;
  const upTo = buckets.map((count) => (total += count));
  const at = upTo.findIndex((count) => count >= share * total);
  return total === 0 ? undefined : Number((BUCKETS.firstMs * 2 ** ((at - 0.5) / BUCKETS.perDoubling)).toPrecision(2));
}
