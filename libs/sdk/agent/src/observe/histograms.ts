/** The durations of work and calls since the start. Heartbeats carry them in turn. */
import { BUCKETS, type Histogram as Encoded, HISTOGRAMS_MAX } from '@muster/contracts';

/** Each histogram with new counts is sent about once in this time. */
const ROUND_MS = 30_000;

export class Histogram {
  isChanged = false;
  private readonly counts: number[] = Array.from({ length: BUCKETS.count }, () => 0);
  private sumMs = 0;

  add(durationMs: number): void {
    const { firstMs, perDoubling, count } = BUCKETS;
    const at = durationMs > firstMs ? Math.min(count - 1, Math.ceil(perDoubling * Math.log2(durationMs / firstMs))) : 0;
    this.counts[at] = (this.counts[at] ?? 0) + 1;
    this.sumMs += Math.max(0, durationMs);
    this.isChanged = true;
  }

  encode(of: string): Encoded {
    const { counts } = this;
    const from = counts.findIndex(Boolean);
    this.isChanged = false;
    return { of, ms: Math.round(this.sumMs), from, n: counts.slice(from, counts.findLastIndex(Boolean) + 1).join() };
  }
}

export class Histograms {
  /** The one that was sent longest ago comes first. */
  private readonly byName = new Map<string, Histogram>();
  private takenAtMs: number | undefined;
  private due = 0;

  /** Names beyond `countMax` share the histogram `others`. */
  constructor(
    private readonly countMax: number,
    private readonly others: string,
  ) {}

  of(given: string): Histogram {
    const name = this.byName.size < this.countMax || this.byName.has(given) ? given : this.others;
    const histogram = this.byName.get(name) ?? new Histogram();
    this.byName.set(name, histogram);
    return histogram;
  }

  /** At most half of what a heartbeat holds, because work and calls share it. */
  take(nowMs: number): Encoded[] {
    const share = (nowMs - (this.takenAtMs ?? nowMs)) / ROUND_MS;
    this.takenAtMs = nowMs;
    this.due += share * this.byName.size;
    const count = Math.min(HISTOGRAMS_MAX / 2, Math.floor(this.due));
    this.due %= 1;
    const changed = count === 0 ? [] : [...this.byName].filter(([, one]) => one.isChanged);
    return changed.slice(0, count).map(([name, histogram]) => {
      this.byName.delete(name);
      this.byName.set(name, histogram);
      return histogram.encode(name);
    });
  }
}
