/**
 * This file defines `Totals`, the sums that describe requests, messages, jobs or calls, and the
 * arithmetic on those sums.
 */
import type { Histogram } from '@muster/contracts';
import { BUCKETS } from '../processes/durations.js';

/**
 * These fields of `Totals` mean the same as in the contracts. The additional field `spanMs` is the time that the totals
 * cover, summed over all processes.
 */
type Field = 'n' | 'ms' | 'busyMs' | 'spanMs' | 'cpuMs' | 'runQueueMs' | 'gcMs';

/** A use sums up the calls that some requests, messages or jobs have made to the one target `to`. */
export type Use = Record<'n' | 'ms' | 'poolMs' | 'waitMs', number> & { readonly to: string };

/**
 * Totals sum up the requests, messages, jobs or calls of one sample, of several samples, or of a baseline. In a
 * baseline, old samples gradually lose weight.
 */
export interface Totals extends Record<Field, number> {
  /** This list holds the number of requests in each duration bucket, and omits the empty buckets at the end. */
  counts: number[];
  /**
   * This list sums up the outgoing calls, with one entry per target. The list is undefined if the agent cannot tell
   * which request, message or job made a call.
   */
  uses: Use[] | undefined;
}

/** `endedCount` is the result of `countEnded`. It is kept, because reading the buckets again is slow. */
export type HistogramSums = Record<'ms' | 'endedCount', number>;

type ReportedUse = NonNullable<Histogram['uses']>[number];

/**
 * Totals list at most this many targets. When a further target is added, the target with the fewest calls is dropped.
 */
const USES_MAX = 32;
const NO_COUNTS: readonly number[] = Array.from({ length: BUCKETS.count }, () => 0);

export const createUse = (to: string): Use => ({ to, n: 0, ms: 0, poolMs: 0, waitMs: 0 });

export const noTotals = (): Totals => ({
  n: 0,
  ms: 0,
  busyMs: 0,
  spanMs: 0,
  cpuMs: 0,
  runQueueMs: 0,
  gcMs: 0,
  counts: [],
  uses: undefined,
});

export function addUse(sum: Use, added: Use, weight = 1): Use {
  sum.n += weight * added.n;
  sum.ms += weight * added.ms;
  sum.poolMs += weight * added.poolMs;
  sum.waitMs += weight * added.waitMs;
  return sum;
}

/** Adds `added`, multiplied by `weight`, to `sum`. The function changes `sum` in place, and returns it. */
export function addTotals(sum: Totals, added: Totals, weight = 1): Totals {
  // The fields are written out instead of looped over for speed, because the chart of one day adds up 100,000 totals.
  sum.n += weight * added.n;
  sum.ms += weight * added.ms;
  sum.busyMs += weight * added.busyMs;
  sum.spanMs += weight * added.spanMs;
  sum.cpuMs += weight * added.cpuMs;
  sum.runQueueMs += weight * added.runQueueMs;
  sum.gcMs += weight * added.gcMs;
  if (sum.counts.length < added.counts.length) sum.counts = added.counts.map((_, bucket) => sum.counts[bucket] ?? 0);
  const { counts } = sum;
  for (let bucket = 0; bucket < added.counts.length; bucket++)
    counts[bucket] = (counts[bucket] ?? 0) + weight * (added.counts[bucket] ?? 0);
  if (added.uses !== undefined) sum.uses = addUses(sum.uses ?? [], added.uses, weight);
  return sum;
}

function addUses(sums: Use[], added: readonly Use[], weight: number): Use[] {
  let result = sums;
  for (const use of added) {
    const known = result.find(({ to }) => to === use.to);
    if (known === undefined) {
      const busiest = result.sort((a, b) => b.n - a.n).slice(0, USES_MAX - 1);
      result = busiest.concat(addUse(createUse(use.to), use, weight));
    } else {
      addUse(known, use, weight);
    }
  }
  return result;
}

/** Adds up a list of totals into a new object. With a list of one element, the result is a copy of that element. */
export const sumTotals = (list: readonly Totals[]): Totals =>
  list.reduce((sum, totals) => addTotals(sum, totals), noTotals());

/** Fades the baseline `usual` to `keptShare` of its weight, and then adds the totals `added` to the baseline. */
export function learn(usual: Totals, added: Totals, keptShare: number, weight = 1): void {
  addTotals(usual, usual, keptShare - 1);
  addTotals(usual, added, weight);
}

/**
 * Returns by how much a counter has grown. The result is always finite and never negative, so that a faulty report
 * cannot make a sum infinite.
 */
export const computeIncrease = (current = 0, previous = 0): number =>
  Math.min(Number.MAX_SAFE_INTEGER, Math.max(0, current - previous)) || 0;

/** Counts all work in a histogram, also the work that is in no bucket. */
export const countEnded = ({ n, untimed = 0 }: Pick<Histogram, 'n' | 'untimed'>): number =>
  n.split(',').reduce((sum, count) => sum + computeIncrease(Number(count)), untimed);

export const isUnchanged = ({ n, untimed, retried }: Histogram, last: Omit<Histogram, 'of'>): boolean =>
  n === last.n && untimed === last.untimed && retried === last.retried;

/** True if a sum of the histogram has fallen, which happens only when the agent has begun that histogram again. */
export const hasBegunAgain = (current: HistogramSums, previous: HistogramSums): boolean =>
  current.ms < previous.ms || current.endedCount < previous.endedCount;

/**
 * Returns the totals of what has ended between two histograms of one process. Without a previous histogram, the totals
 * since the start of the process are returned.
 */
export function subtractHistograms(
  current: Histogram,
  previous: Omit<Histogram, 'of'> | undefined,
  spanMs: number,
): Totals {
  const totals = noTotals();
  totals.counts = subtractBuckets(current, previous);
  totals.n = totals.counts.reduce((sum, count) => sum + count, 0);
  totals.ms = computeIncrease(current.ms, previous?.ms);
  totals.busyMs = computeIncrease(current.busyMs, previous?.busyMs);
  totals.spanMs = spanMs;
  totals.uses = current.uses?.map((use) => {
    const previousUse = previous?.uses?.find(({ to }) => to === use.to);
    return {
      to: use.to,
      n: computeIncrease(use.n, previousUse?.n),
      ms: computeIncrease(use.ms, previousUse?.ms),
      poolMs: computeIncrease(use.poolMs, previousUse?.poolMs),
      waitMs: computeIncrease(readWaitMs(use), readWaitMs(previousUse)),
    };
  });
  return totals;
}

function subtractBuckets(current: Histogram, previous: Omit<Histogram, 'of'> | undefined): number[] {
  const currentCounts = current.n.split(',', BUCKETS.count - current.from);
  const previousCounts = previous?.n.split(',') ?? [];
  const previousFrom = previous?.from ?? 0;
  // A plain loop is used for speed, because this runs for every histogram of every heartbeat.
  const counts = NO_COUNTS.slice(0, current.from + currentCounts.length);
  for (let bucket = current.from; bucket < counts.length; bucket++) {
    const previousCount = bucket < previousFrom ? 0 : Number(previousCounts[bucket - previousFrom] ?? 0);
    counts[bucket] = computeIncrease(Number(currentCounts[bucket - current.from]), previousCount);
  }
  return counts;
}

const readWaitMs = (use: ReportedUse | undefined): number => use?.waitMs ?? (use?.ms ?? 0) + (use?.poolMs ?? 0);

/**
 * Returns the duration that the given share of the requests exceeds, so a share of 0.05 gives the 95th percentile.
 * Durations are assumed to be spread evenly within each bucket.
 */
export function exceededMs({ counts, n }: Totals, share: number): number {
  let remaining = share * n;
  for (let bucket = counts.length - 1; bucket >= 0; bucket--) {
    const count = counts[bucket] ?? 0;
    if (count > remaining) return BUCKETS.firstMs * 2 ** ((bucket - remaining / count) / BUCKETS.perDoubling);
    remaining -= count;
  }
  return 0;
}

/** Estimates how many requests took longer than `ms`. The bucket that contains `ms` is counted in part. */
export function countAbove({ counts }: Totals, ms: number): number {
  const position = Math.max(0, BUCKETS.perDoubling * Math.log2(ms / BUCKETS.firstMs));
  let sum = 0;
  for (let bucket = Math.ceil(position); bucket < counts.length; bucket++) {
    sum += (counts[bucket] ?? 0) * Math.min(1, bucket - position);
  }
  return sum;
}
