/** The latest stretch of each histogram that a process reports, and percentiles over those of several processes. */
import type { Histogram } from '@muster/contracts';

/** `BUCKETS` of the contracts. */
export const BUCKETS = { firstMs: 0.25, perDoubling: 2, count: 48 };
/** As many targets as an agent has. */
const KEPT_MAX = 65;

export const emptyBuckets = (): Float64Array => new Float64Array(BUCKETS.count);

export class Durations {
  private readonly latest = new Map<string, readonly [now: Histogram, before: Histogram | undefined]>();

  /** Keeps those of calls. A heartbeat may repeat the histograms of the one before. */
  take(histograms: readonly Histogram[]): void {
    for (const one of histograms) {
      const [known] = this.latest.get(one.of) ?? [];
      const isNew = known === undefined ? this.latest.size < KEPT_MAX && one.of.includes('://') : known.n !== one.n;
      if (isNew) this.latest.set(one.of, [one, known]);
    }
  }

  /** Adds the counts between its last two histograms to `buckets`. */
  addRecent(name: string, buckets: Float64Array): void {
    const [now, before] = this.latest.get(name) ?? [];
    const earlier = before?.n.split(',') ?? [];
    now?.n.split(',', BUCKETS.count - now.from).forEach((count, offset) => {
      const at = now.from + offset;
      const more = (Number(count) || 0) - (Number(earlier[at - (before?.from ?? 0)]) || 0);
      buckets[at] = (buckets[at] ?? 0) + Math.max(0, more);
    });
  }
}

/** The middle of its bucket, so it is right within a fifth. Undefined without any count. */
export function percentileMs(buckets: Float64Array, share: number): number | undefined {
  let total = 0;
  const upTo = buckets.map((count) => (total += count));
  const at = upTo.findIndex((count) => count >= share * total);
  return total === 0 ? undefined : Number((BUCKETS.firstMs * 2 ** ((at - 0.5) / BUCKETS.perDoubling)).toPrecision(2));
}
