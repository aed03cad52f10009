/** What one version has done on one route or target in some time, and its compact form. */
import { addTotals, noTotals, type Totals } from '../baselines/totals.js';
import { BUCKETS } from '../durations.js';
import { poolWaitMsOf } from './time-split.js';

export interface Sums {
  /** With the work that is not timed. */
  count: number;
  failed: number;
  readonly totals: Totals;
}

export interface Cell extends Sums {
  readonly name: string;
  readonly version: string;
  /** The time that its reports cover. It may begin before the slot in which they arrived. */
  fromUnixMs: number;
  untilUnixMs: number;
}

type Packed = [
  name: string,
  version: string,
  sums: [from: number, until: number, untimed: number, failed: number, ms: number, busyMs: number, bucket: number],
  counts: number[],
  uses: [to: string, n: number, poolMs: number, waitMs: number][] | null,
];

/** In one slot. Further names share one cell. */
const CELLS_MAX = 600;
const NO_COUNTS = Array.from({ length: BUCKETS.count }, () => 0);

export const noSums = (): Sums => ({ count: 0, failed: 0, totals: noTotals() });

export function addSums<T extends Sums>(sum: T, one: Sums, weight = 1): T {
  sum.count += weight * one.count;
  sum.failed += weight * one.failed;
  addTotals(sum.totals, one.totals, weight);
  return sum;
}

export function addCell(cells: Map<string, Cell>, one: Cell): void {
  const hasRoom = cells.size < CELLS_MAX || cells.has(`${one.version} ${one.name}`);
  const { name, version } = hasRoom ? one : { name: 'others', version: '' };
  const cell = cells.get(`${version} ${name}`) ?? { ...one, ...noSums(), name, version };
  cell.fromUnixMs = Math.min(cell.fromUnixMs, one.fromUnixMs);
  cell.untilUnixMs = Math.max(cell.untilUnixMs, one.untilUnixMs);
  cells.set(`${version} ${name}`, addSums(cell, one));
}

export function encodeCells(cells: Iterable<Cell>, atUnixMs: number): string {
  const { round } = Math;
  const secondOf = (unixMs: number): number => round((unixMs - atUnixMs) / 1000);
  return JSON.stringify(
    Array.from(cells, ({ name, version, fromUnixMs, untilUnixMs, count, failed, totals }): Packed => {
      const { n, ms, busyMs, counts, uses } = totals;
      const bucket = Math.max(0, counts.findIndex(Boolean));
      return [
        name,
        version,
        [secondOf(fromUnixMs), secondOf(untilUnixMs), count - n, failed, round(ms), round(busyMs), bucket],
        counts.slice(bucket, counts.findLastIndex(Boolean) + 1),
        uses
          ?.filter((use) => use.n + use.waitMs > 0)
          .map((use) => [use.to, use.n, round(poolWaitMsOf(use)), round(use.waitMs)]) ?? null,
      ];
    }),
  );
}

/** One at a time, so that the 50,000 cells of a day's chart are collected young. */
export function* decodeCells(text: string, atUnixMs: number): Generator<Cell> {
  for (const [name, version, sums, counts, uses] of JSON.parse(text) as Packed[]) {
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
    yield { name, version, fromUnixMs, untilUnixMs, count: totals.n + untimed, failed, totals };
  }
}
