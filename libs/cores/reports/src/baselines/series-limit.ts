/**
 * This file decides which series gives up its place when a service has as many series as it may have. A series that has
 * long been unused gives way to any other. One that is in use gives way only to a series that is far busier.
 */
import type { Histogram } from '@muster/contracts';
import { REMOVED_AFTER_MS } from '../policy/index.js';
import type { Series } from './series.js';
import { computeIncrease, countEnded } from './totals.js';

/**
 * A series without a place must have ended so much work, at so many times the rate of the idlest series. Both numbers
 * are high, because equally busy series would otherwise keep changing places by chance, and none would be learned.
 */
const BUSIER = { countMin: 10, times: 4 };
/** The rate of a series without a place is measured over this time at most. */
const MEASURED_MS = 120_000;
/** One process has no more histograms than this, unless its agent is faulty. */
const WAITING_MAX = 400;

/** Measures how busy the series are that one process reports, and that have no place. */
export class WaitingSeries {
  private readonly byName = new Map<string, { readonly count: number; readonly atMs: number }>();

  get size(): number {
    return this.byName.size;
  }

  /** Returns the work that the series ends in a millisecond, or 0 while too little work has been seen. */
  measure(histogram: Histogram, nowMs: number): number {
    const count = countEnded(histogram);
    const first = this.byName.get(histogram.of);
    if (first === undefined) {
      if (this.byName.size < WAITING_MAX) this.byName.set(histogram.of, { count, atMs: nowMs });
      return 0;
    }
    const added = computeIncrease(count, first.count);
    return added < BUSIER.countMin ? 0 : added / Math.max(1000, nowMs - first.atMs);
  }

  expire(nowMs: number): void {
    for (const [name, { atMs }] of this.byName) if (nowMs - atMs > MEASURED_MS) this.byName.delete(name);
  }
}

/** Returns the series that gives its place to one that ends `perMs` pieces of work in a millisecond, on one process. */
export function findReplaced(all: readonly Series[], perMs: number, nowMs: number): Series | undefined {
  const oldest = all.reduce((a, b) => (b.usedAtMs < a.usedAtMs ? b : a));
  if (nowMs - oldest.usedAtMs >= REMOVED_AFTER_MS) return oldest;
  if (perMs === 0) return undefined;
  const idlest = all.reduce((a, b) => (computeUsualPerMs(b) < computeUsualPerMs(a) ? b : a));
  return perMs > BUSIER.times * computeUsualPerMs(idlest) ? idlest : undefined;
}

/** A series counts as busy while it is slow, and until something is learned of it, so that it keeps its place. */
const computeUsualPerMs = ({ usual, slow }: Series): number =>
  slow === null && usual.spanMs > 0 ? usual.n / usual.spanMs : Infinity;
