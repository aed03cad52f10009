/**
 * This file tracks the current and the usual load of one service: the requests, messages, jobs, calls and CPU time
 * of all its processes.
 */
import { computeKeptShare } from '../learning/fading-sum.js';
import { GROWN_TIMES, HALF_LIFE_MS, LOAD_SAMPLE, PEAK_WEIGHT, SLOW_INTERVALS } from '../policy/index.js';
import type { Sample } from './slow-periods.js';
import { learn, noTotals, sumTotals, type Totals } from './totals.js';

/** A load counts as a peak only if a process has, on average, more than this many requests under way. */
const PEAK_CONCURRENCY_MIN = 1 / 2;
/** Samples that arrived up to this long before the start of a slowdown are treated as a part of the slowdown. */
const LEAD_IN_MS = SLOW_INTERVALS.ms / 2;

/** Computes the mean number of requests, messages and jobs that a process has under way at the same time. */
export const computeConcurrency = ({ ms, spanMs }: Totals): number => ms / Math.max(1, spanMs);

export class Load {
  /**
   * Each sample waits here for a minute before it is learned, because a slowdown is detected some time after it begins.
   */
  private readonly samples: Sample[] = [];
  private learnedAtMs = -Infinity;

  constructor(public usual = noTotals()) {}

  take(sample: Sample): void {
    const { samples } = this;
    samples.push(sample);
    const expiredCount = samples.findIndex(({ atMs }) => sample.atMs - atMs < LOAD_SAMPLE.heldMs);
    for (const expired of samples.splice(0, expiredCount)) {
      if (expired.isPending) this.learnSample(expired);
    }
  }

  /** Prevents the waiting samples since `sinceMs` from being learned, because a slowdown began at that time. */
  exclude(sinceMs: number): void {
    for (const sample of this.samples) {
      if (sample.atMs > sinceMs - LEAD_IN_MS) sample.isPending = false;
    }
  }

  /** Returns the usual load, including the samples from before `sinceMs` that are still waiting to be learned. */
  sumUsualBefore(sinceMs: number): Totals {
    const earlier = this.samples.filter(({ atMs, isPending }) => isPending && atMs <= sinceMs - LEAD_IN_MS);
    return sumTotals([this.usual, ...earlier.map(({ totals }) => totals)]);
  }

  /** Adds up the load since `sinceMs` for the given members, or for all members if `nodeIds` is omitted. */
  sumSince(sinceMs: number, nodeIds?: ReadonlySet<string>): Totals {
    const isSelected = ({ source }: Sample): boolean => nodeIds === undefined || nodeIds.has(source.nodeId);
    const recent = this.samples.filter((sample) => sample.atMs >= sinceMs && isSelected(sample));
    return sumTotals(recent.map(({ totals }) => totals));
  }

  private learnSample({ totals, atMs }: Sample): void {
    const { usual } = this;
    const peakFrom = Math.max(PEAK_CONCURRENCY_MIN, GROWN_TIMES * computeConcurrency(usual));
    const isPeak = usual.n > 0 && computeConcurrency(totals) > peakFrom;
    const weight = isPeak ? PEAK_WEIGHT : 1;
    const trafficMs = Math.min(totals.spanMs, atMs - this.learnedAtMs);
    learn(usual, totals, computeKeptShare(weight * trafficMs, HALF_LIFE_MS.load), weight);
    this.learnedAtMs = atMs;
  }
}
