/** What one version has done on one route or target in some time, and its compact form. */
import { addTotals, noTotals, type Totals } from '../baselines/totals.js';
import { BUCKETS } from '../durations.js';
import { poolWaitMsOf } from './time-split.js';

export interface Sums {
  /** With the work that is not timed. */
  count: number;
  failed: number;
  redirected: number;
  refused: number;
  readonly totals: Totals;
}

/** What heartbeats have said of the present, at some moments. */
export interface Sample {
  readonly times: number;
  /** The calls in the sliding windows of those moments, with the sum of their durations. */
  readonly count: number;
  readonly failed: number;
  readonly ms: number;
  /** The most that waited at one moment, and the greatest age. */
  readonly waiting: number;
  readonly waitingMs: number;
}

export interface Cell extends Sums {
  readonly name: string;
  /** A release follows on a second line. */
  readonly version: string;
  /** The time that its reports cover. It may begin before the slot in which they arrived. */
  fromUnixMs: number;
  untilUnixMs: number;
  /** A cell has either this or sums. */
  sample?: Sample | undefined;
}

/** Releases up to 1.2 ignore the optional parts. */
type Packed = [
  name: string,
  version: string,
  sums: [from: number, until: number, untimed: number, failed: number, ms: number, busyMs: number, bucket: number],
  counts: number[],
  uses: [to: string, n: number, poolMs: number, waitMs: number][] | null,
  statuses?: [redirected: number, refused: number],
  sample?: [times: number, count: number, failed: number, ms: number, waiting: number, waitingMs: number],
];

/** In one slot. Further names share one cell. */
const CELLS_MAX = 600;
const NO_COUNTS = Array.from({ length: BUCKETS.count }, () => 0);

export const noSums = (): Sums => ({ count: 0, failed: 0, redirected: 0, refused: 0, totals: noTotals() });
export const NO_SAMPLE: Sample = { times: 0, count: 0, failed: 0, ms: 0, waiting: 0, waitingMs: 0 };

/** Of different moments. */
export const mergeSamples = (one: Sample, other = NO_SAMPLE): Sample => ({
  times: one.times + other.times,
  count: one.count + other.count,
  failed: one.failed + other.failed,
  ms: one.ms + other.ms,
  waiting: Math.max(one.waiting, other.waiting),
  waitingMs: Math.max(one.waitingMs, other.waitingMs),
});

/** Of different members, routes or callers at the same moments. */
export const addSamples = (one: Sample, other: Sample): Sample => ({
  ...mergeSamples(one, other),
  times: Math.max(one.times, other.times),
  waiting: one.waiting + other.waiting,
});

export function addSums<T extends Sums>(sum: T, one: Sums, weight = 1): T {
  sum.count += weight * one.count;
  sum.failed += weight * one.failed;
  sum.redirected += weight * one.redirected;
  sum.refused += weight * one.refused;
  addTotals(sum.totals, one.totals, weight);
  return sum;
}

export function addCell(cells: Map<string, Cell>, one: Cell): void {
  const kind = one.sample === undefined ? 'sums' : 'sample';
  const hasRoom = cells.size < CELLS_MAX || cells.has(`${kind} ${one.version} ${one.name}`);
  const { name, version } = hasRoom ? one : { name: 'others', version: '' };
  const cell = cells.get(`${kind} ${version} ${name}`) ?? { ...one, ...noSums(), name, version, sample: undefined };
  cell.sample = one.sample && mergeSamples(one.sample, cell.sample);
  cell.fromUnixMs = Math.min(cell.fromUnixMs, one.fromUnixMs);
  cell.untilUnixMs = Math.max(cell.untilUnixMs, one.untilUnixMs);
  cells.set(`${kind} ${version} ${name}`, addSums(cell, one));
}

export function encodeCells(cells: Iterable<Cell>, atUnixMs: number): string {
  const { round } = Math;
  const secondOf = (unixMs: number): number => round((unixMs - atUnixMs) / 1000);
  return JSON.stringify(
    Array.from(
      cells,
      ({ name, version, fromUnixMs, untilUnixMs, count, failed, redirected, refused, totals, sample }): Packed => {
        const { n, ms, busyMs, counts, uses } = totals;
        const bucket = Math.max(0, counts.findIndex(Boolean));
        const packed: Packed = [
          name,
          version,
          [secondOf(fromUnixMs), secondOf(untilUnixMs), count - n, failed, round(ms), round(busyMs), bucket],
          counts.slice(bucket, counts.findLastIndex(Boolean) + 1),
          uses
            ?.filter((use) => use.n + use.waitMs > 0)
            .map((use) => [use.to, use.n, round(poolWaitMsOf(use)), round(use.waitMs)]) ?? null,
        ];
        if (sample || redirected + refused > 0) packed[5] = [redirected, refused];
        if (sample)
          packed[6] = [
            sample.times,
            sample.count,
            sample.failed,
            round(sample.ms),
            sample.waiting,
            round(sample.waitingMs),
          ];
        return packed;
      },
    ),
  );
}

/** One at a time, so that the 50,000 cells of a day's chart are collected young. */
export function* decodeCells(text: string, atUnixMs: number): Generator<Cell> {
  for (const [name, version, sums, counts, uses, statuses, sample] of JSON.parse(text) as Packed[]) {
    const [from, until, untimed, failed, ms, busyMs, bucket] = sums;
    // Not `noTotals()`: its objects mostly live long, so V8 may allocate them in the old generation.
    const totals: Totals = {
      n: counts.reduce((sum, count) => sum + count, 0),
      ms,
      busyMs,
      spanMs: 0,
      cpuMs: 0,
      runQueueMs: 0,
      gcMs: 0,
      counts: NO_COUNTS.slice(0, bucket).concat(counts),
      uses: uses?.map(([to, n, poolMs, waitMs]) => ({ to, n, ms: waitMs - poolMs, poolMs, waitMs })),
    };
    const [fromUnixMs, untilUnixMs] = [atUnixMs + 1000 * from, atUnixMs + 1000 * Math.max(from + 1, until)];
    yield {
      name,
      version,
      fromUnixMs,
      untilUnixMs,
      count: totals.n + untimed,
      failed,
      redirected: statuses?.[0] ?? 0,
      refused: statuses?.[1] ?? 0,
      totals,
      sample: sample && sampleOf(sample),
    };
  }
}

function sampleOf([times, count, failed, ms, waiting, waitingMs]: NonNullable<Packed[6]>): Sample {
  return { times, count, failed, ms, waiting, waitingMs };
}
