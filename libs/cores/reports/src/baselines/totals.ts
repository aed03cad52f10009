/** Sums over some work: those of one sample, of several, or the decaying ones of a baseline. */
import type { CallReport, Histogram, Usage } from '@muster/contracts';
import { BUCKETS } from '../durations.js';
import { WINDOW_MS } from '../failing.js';

/** As in the contracts. `spanMs` is the time that they cover, summed over processes. */
export const FIELDS = ['n', 'ms', 'busyMs', 'spanMs', 'cpuMs', 'runQueueMs', 'gcMs'] as const;
export type Use = Record<'n' | 'ms' | 'poolMs' | 'waitMs', number> & { readonly to: string };

export interface Totals extends Record<(typeof FIELDS)[number], number> {
  /** By bucket, up to the last one that is filled. */
  counts: number[];
  /** Undefined where calls are not followed. */
  uses: Use[] | undefined;
}

/** Beyond it, the target with the fewest calls makes room. */
const USES_MAX = 32;

export const noUse = (to: string): Use => ({ to, n: 0, ms: 0, poolMs: 0, waitMs: 0 });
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

export function addUse(sum: Use, one: Use, weight = 1): Use {
  sum.n += weight * one.n;
  sum.ms += weight * one.ms;
  sum.poolMs += weight * one.poolMs;
  sum.waitMs += weight * one.waitMs;
  return sum;
}

export function addTotals(sum: Totals, one: Totals, weight = 1): Totals {
  // By name, because a day's chart adds up 100,000 of these.
  sum.n += weight * one.n;
  sum.ms += weight * one.ms;
  sum.busyMs += weight * one.busyMs;
  sum.spanMs += weight * one.spanMs;
  sum.cpuMs += weight * one.cpuMs;
  sum.runQueueMs += weight * one.runQueueMs;
  sum.gcMs += weight * one.gcMs;
  if (sum.counts.length < one.counts.length) sum.counts = one.counts.map((_, at) => sum.counts[at] ?? 0);
  one.counts.forEach((count, at) => (sum.counts[at] = (sum.counts[at] ?? 0) + weight * count));
  if (one.uses === undefined) return sum;
  sum.uses ??= [];
  for (const use of one.uses) {
    const known = sum.uses.find(({ to }) => to === use.to);
    const added = addUse(known ?? noUse(use.to), use, weight);
    if (known === undefined)
      sum.uses = sum.uses
        .sort((a, b) => b.n - a.n)
        .slice(0, USES_MAX - 1)
        .concat(added);
  }
  return sum;
}

export const totalOf = (all: readonly Totals[]): Totals => all.reduce((sum, one) => addTotals(sum, one), noTotals());

/** Lets `usual` age, and adds to it. */
export function learn(usual: Totals, one: Totals, halfLives: number, weight = 1): void {
  addTotals(addTotals(usual, usual, 0.5 ** (weight * halfLives) - 1), one, weight);
}

/** Bounded, so that no report makes a sum infinite. */
export const more = (now = 0, before = 0): number => Math.min(Number.MAX_SAFE_INTEGER, Math.max(0, now - before)) || 0;
type Reported = NonNullable<Histogram['uses']>[number];
const waitMsOf = (use: Reported | undefined): number => use?.waitMs ?? (use?.ms ?? 0) + (use?.poolMs ?? 0);

export function betweenHistograms(before: Omit<Histogram, 'of'> | undefined, now: Histogram, spanMs: number): Totals {
  const [earlier, later] = [before?.n.split(',') ?? [], now.n.split(',', BUCKETS.count - now.from)];
  const totals = noTotals();
  totals.counts = Array.from({ length: now.from + later.length }, (_, at) =>
    at < now.from ? 0 : more(Number(later[at - now.from]), Number(earlier[at - (before?.from ?? 0)] ?? 0)),
  );
  totals.n = totals.counts.reduce((sum, count) => sum + count, 0);
  totals.ms = more(now.ms, before?.ms);
  totals.busyMs = more(now.busyMs, before?.busyMs);
  totals.spanMs = spanMs;
  totals.uses = now.uses?.map((use) => {
    const last = before?.uses?.find(({ to }) => to === use.to);
    const waitMs = more(waitMsOf(use), waitMsOf(last));
    return {
      to: use.to,
      n: more(use.n, last?.n),
      ms: more(use.ms, last?.ms),
      poolMs: more(use.poolMs, last?.poolMs),
      waitMs,
    };
  });
  return totals;
}

/** The calls are all that the process has made, also in the background, scaled from their sliding window. */
export function betweenUsages(before: Usage, now: Usage, calls: readonly CallReport[]): Totals {
  const totals = noTotals();
  for (const field of FIELDS)
    totals[field] = field === 'spanMs' ? more(now.upMs, before.upMs) : more(now[field], before[field]);
  totals.uses = calls
    .filter(({ to, n }) => n > 0 && !to.startsWith('tcp:'))
    .map(({ to, ms, poolMs = 0, ...call }) => {
      const n = call.n * Math.min(1, totals.spanMs / WINDOW_MS);
      return { to, n, ms: more(n * ms), poolMs: more(n * poolMs), waitMs: more(n * (ms + poolMs)) };
    });
  return totals;
}

/** The duration that this share of the work exceeds. Inside a bucket, durations count as evenly spread. */
export function exceededMs({ counts, n }: Totals, share: number): number {
  let rest = share * n;
  for (let at = counts.length - 1; at >= 0; at--) {
    const count = counts[at] ?? 0;
    if (count > rest) return BUCKETS.firstMs * 2 ** ((at - rest / count) / BUCKETS.perDoubling);
    rest -= count;
  }
  return 0;
}

export function countAbove({ counts }: Totals, ms: number): number {
  const place = Math.max(0, BUCKETS.perDoubling * Math.log2(ms / BUCKETS.firstMs));
  let sum = 0;
  for (let at = Math.ceil(place); at < counts.length; at++) sum += (counts[at] ?? 0) * Math.min(1, at - place);
  return sum;
}
