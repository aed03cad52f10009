/**
 * This file defines the cell, which is the unit of the performance history, and the compact format in which cells are
 * stored. A cell holds what one version of a service has done on one route or target during some time.
 */
import { addTotals, BUCKETS, noTotals, type Totals } from '@muster/reports';
import { computePoolWaitMs } from './time-split.js';

/** Sums describe requests, messages, jobs or calls that have ended: their number, outcomes and durations. */
export interface Sums {
  /** Counts all requests, messages, jobs or calls, including untimed ones, such as streams and long polls. */
  count: number;
  failed: number;
  unknown: number;
  redirected: number;
  refused: number;
  readonly totals: Totals;
}

/** A sample holds what heartbeats said about the current calls and waiting requests, at one or more moments. */
export interface Sample {
  /** This is the number of moments that were merged into this sample. */
  readonly times: number;
  /** Counts the calls in the sliding windows of all sampled moments together. */
  readonly count: number;
  readonly failed: number;
  /** This is the sum of the durations of the counted calls. */
  readonly ms: number;
  /** This is the highest number of requests or calls that were waiting at any one of the sampled moments. */
  readonly waiting: number;
  /** This is the longest time for which any request had been waiting at one of the sampled moments. */
  readonly waitingMs: number;
}

export interface Cell extends Sums {
  readonly name: string;
  /** This text is the version of the service. If a release is known too, the release follows on a second line. */
  readonly version: string;
  /** The cell covers the time from this moment on, which may be earlier than the slot in which the cell is stored. */
  fromUnixMs: number;
  untilUnixMs: number;
  /**
   * A cell holds either a sample or sums of ended requests or calls, never both. If the sample is set,
   * the sums are zero.
   */
  sample?: Sample | undefined;
}

type PackedSample = [times: number, count: number, failed: number, ms: number, waiting: number, waitingMs: number];

/** This is the stored form of a cell. Releases up to 1.2 can read this form too, and ignore its optional elements. */
type PackedCell = [
  name: string,
  version: string,
  sums: [from: number, until: number, untimed: number, failed: number, ms: number, busyMs: number, bucket: number],
  counts: number[],
  uses: [to: string, n: number, poolMs: number, waitMs: number][] | null,
  statuses?: [redirected: number, refused: number, unknown?: number],
  sample?: PackedSample,
];

/**
 * One time slot holds at most this many cells. Cells with any further name are added to a shared cell named `others`.
 */
const CELLS_MAX = 600;
const EMPTY_BUCKETS = Array.from({ length: BUCKETS.count }, () => 0);

export const NO_SAMPLE: Sample = { times: 0, count: 0, failed: 0, ms: 0, waiting: 0, waitingMs: 0 };

export const createSums = (): Sums => ({
  count: 0,
  failed: 0,
  unknown: 0,
  redirected: 0,
  refused: 0,
  totals: noTotals(),
});

/** Merges two samples that were taken at different times. */
export const mergeSamples = (first: Sample, second = NO_SAMPLE): Sample => ({
  times: first.times + second.times,
  count: first.count + second.count,
  failed: first.failed + second.failed,
  ms: first.ms + second.ms,
  waiting: Math.max(first.waiting, second.waiting),
  waitingMs: Math.max(first.waitingMs, second.waitingMs),
});

/** Adds two samples that were taken at the same times, but from different members, routes or callers. */
export const addSamples = (first: Sample, second: Sample): Sample => ({
  ...mergeSamples(first, second),
  times: Math.max(first.times, second.times),
  waiting: first.waiting + second.waiting,
});

export function addSums<T extends Sums>(sum: T, added: Sums, weight = 1): T {
  sum.count += weight * added.count;
  sum.failed += weight * added.failed;
  sum.unknown += weight * added.unknown;
  sum.redirected += weight * added.redirected;
  sum.refused += weight * added.refused;
  addTotals(sum.totals, added.totals, weight);
  return sum;
}

/** Merges a cell into the cell in `cells` that has the same name, version and kind. A missing cell is created first. */
export function addCell(cells: Map<string, Cell>, added: Cell): void {
  const kind = added.sample === undefined ? 'sums' : 'sample';
  const hasRoom = cells.size < CELLS_MAX || cells.has(`${kind} ${added.version} ${added.name}`);
  const { name, version } = hasRoom ? added : { name: 'others', version: '' };
  const key = `${kind} ${version} ${name}`;
  const cell = cells.get(key) ?? { ...added, ...createSums(), name, version, sample: undefined };
  cell.sample = added.sample && mergeSamples(added.sample, cell.sample);
  cell.fromUnixMs = Math.min(cell.fromUnixMs, added.fromUnixMs);
  cell.untilUnixMs = Math.max(cell.untilUnixMs, added.untilUnixMs);
  cells.set(key, addSums(cell, added));
}

/** Encodes cells as JSON text. Their times are stored as whole seconds relative to `slotUnixMs`. */
export function encodeCells(cells: Iterable<Cell>, slotUnixMs: number): string {
  return JSON.stringify(Array.from(cells, (cell) => packCell(cell, slotUnixMs)));
}

/**
 * Decodes cells one at a time. Each cell can then be garbage-collected while it is still young, which matters because
 * the chart of one day reads 50,000 cells.
 */
export function* decodeCells(text: string, slotUnixMs: number): Generator<Cell> {
  for (const packed of JSON.parse(text) as PackedCell[]) yield unpackCell(packed, slotUnixMs);
}

function packCell(cell: Cell, slotUnixMs: number): PackedCell {
  const { name, version, count, failed, unknown, redirected, refused, sample } = cell;
  const { n, ms, busyMs, counts, uses } = cell.totals;
  const from = Math.round((cell.fromUnixMs - slotUnixMs) / 1000);
  const until = Math.round((cell.untilUnixMs - slotUnixMs) / 1000);
  const firstBucket = Math.max(0, counts.findIndex(Boolean));
  const activeUses = uses?.filter((use) => use.n + use.waitMs > 0);
  const packed: PackedCell = [
    name,
    version,
    [from, until, count - n, failed, Math.round(ms), Math.round(busyMs), firstBucket],
    counts.slice(firstBucket, counts.findLastIndex(Boolean) + 1),
    activeUses?.map((use) => [use.to, use.n, Math.round(computePoolWaitMs(use)), Math.round(use.waitMs)]) ?? null,
  ];
  if (unknown > 0) packed[5] = [redirected, refused, unknown];
  else if (sample || redirected + refused > 0) packed[5] = [redirected, refused];
  if (sample) packed[6] = packSample(sample);
  return packed;
}

function unpackCell([name, version, sums, counts, uses, statuses, sample]: PackedCell, slotUnixMs: number): Cell {
  const [from, until, untimed, failed, ms, busyMs, firstBucket] = sums;
  // These short-lived totals are not made by `noTotals()`. Most objects from that function live long, so V8 may
  // allocate all of them in its old generation.
  const totals: Totals = {
    n: counts.reduce((sum, count) => sum + count, 0),
    ms,
    busyMs,
    spanMs: 0,
    cpuMs: 0,
    runQueueMs: 0,
    gcMs: 0,
    counts: EMPTY_BUCKETS.slice(0, firstBucket).concat(counts),
    uses: uses?.map(([to, n, poolMs, waitMs]) => ({ to, n, ms: waitMs - poolMs, poolMs, waitMs })),
  };
  return {
    name,
    version,
    fromUnixMs: slotUnixMs + 1000 * from,
    untilUnixMs: slotUnixMs + 1000 * Math.max(from + 1, until),
    count: totals.n + untimed,
    failed,
    unknown: statuses?.[2] ?? 0,
    redirected: statuses?.[0] ?? 0,
    refused: statuses?.[1] ?? 0,
    totals,
    sample: sample && unpackSample(sample),
  };
}

function packSample({ times, count, failed, ms, waiting, waitingMs }: Sample): PackedSample {
  return [times, count, failed, Math.round(ms), waiting, Math.round(waitingMs)];
}

function unpackSample([times, count, failed, ms, waiting, waitingMs]: PackedSample): Sample {
  return { times, count, failed, ms, waiting, waitingMs };
}
