/** The latest stretch of each histogram that a process reports, and percentiles over those of several processes. */
import type { Histogram } from '@muster/contracts';

/** `BUCKETS` of the contracts. */
const BUCKETS = { firstMs: 0.25, perDoubling: 2, count: 48 };
/** As many targets as an agent has. */
const KEPT_MAX = 65;

function countsOf(histogram: Histogram | undefined): number[] {
  const given = histogram?.n.split(',') ?? [];
  return Array.from({ length: BUCKETS.count }, (_, at) => Number(given[at - (histogram?.from ?? 0)]) || 0);
}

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

  /** By bucket. */
  recentOf(name: string): number[] {
    const [now, before] = this.latest.get(name) ?? [];
    const earlier = countsOf(before);
    return countsOf(now).map((count, at) => Math.max(0, count - (earlier[at] ?? 0)));
  }
}

/** The middle of its bucket, so it is right within a fifth. Undefined without any count. */
export function percentileMs(histograms: readonly (readonly number[])[], share: number): number | undefined {
  let total = 0;
  const upTo = countsOf(undefined).map((_, at) => (total += histograms.reduce((sum, one) => sum + (one[at] ?? 0), 0)));
  const at = upTo.findIndex((count) => count >= share * total);
  return total === 0 ? undefined : Number((BUCKETS.firstMs * 2 ** ((at - 0.5) / BUCKETS.perDoubling)).toPrecision(2));
}
