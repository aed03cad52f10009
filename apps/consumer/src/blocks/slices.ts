/**
 * Cuts records into slices, from which blocks are written. Pure.
 *
 * A slice holds records of one service, level and day, in the order of their times. Filters on service and level thus
 * select whole blocks, and similar messages share their terms and compress well.
 */

import { termsIn } from '../terms/terms.js';

export type LogEntry = {
  readonly id: string;
  readonly timeUnixMs: number;
  readonly level: string;
  readonly service: string;
  readonly source: string;
  readonly producerId: string;
  readonly message: string;
  /** JSON. */
  readonly attributes: string;
  readonly offset: bigint | string;
};

export interface Slice<Entry extends LogEntry = LogEntry> {
  /** At least one. */
  readonly entries: readonly Entry[];
  readonly bytes: number;
  /** True if its messages look random, as encoded text does. */
  readonly isDense: boolean;
}

/** A record counts as at least this, so that a limit in bytes also limits the number of records. */
export const RECORD_BYTES_MIN = 256;
/** A hundred one-line records usually compress to less than one page. */
const SLICE_BYTES = 100 * RECORD_BYTES_MIN;
/**
 * Random text has a term for nearly each character, until it has all that its alphabet allows. So dense slices are
 * joined up to this size, where their terms cost about as much for each byte as those of ordinary text.
 */
export const DENSE_SLICE_BYTES = 2 * 2 ** 20;
/** A slice is dense if so many characters of its messages have more than `share` as many terms. Prose has half as many. */
const DENSITY = { sampleChars: 4096, share: 0.9 };
const DAY_MS = 86_400_000;

export const slicesOf = <Entry extends LogEntry>(entries: readonly Entry[]): Slice<Entry>[] =>
  groupsOf(entries, ({ service }) => service)
    .flatMap((group) => groupsOf(group, ({ level }) => level))
    .map((group) => group.toSorted((a, b) => a.timeUnixMs - b.timeUnixMs))
    .flatMap((group) => groupsOf(group, ({ timeUnixMs }) => Math.floor(timeUnixMs / DAY_MS)))
    .flatMap((group) => joinDense(evenSlices(group)));

export const groupsOf = <T>(values: readonly T[], keyOf: (value: T) => unknown): T[][] => [
  ...Map.groupBy(values, keyOf).values(),
];

/** Slices of about equal size, so that no small remainder is left. */
function evenSlices<Entry extends LogEntry>(entries: readonly Entry[]): Slice<Entry>[] {
  const total = entries.reduce((sum, entry) => sum + bytesOf(entry), 0);
  const wanted = total / Math.ceil(total / SLICE_BYTES);
  const slices: Slice<Entry>[] = [];
  for (let first = 0, at = 0, bytes = 0; at < entries.length; at++) {
    bytes += bytesOf(entries[at]!);
    if (bytes < wanted && at < entries.length - 1) continue;
    const own = entries.slice(first, at + 1);
    slices.push({ entries: own, bytes, isDense: areDense(own) });
    [first, bytes] = [at + 1, 0];
  }
  return slices;
}

function areDense(entries: readonly LogEntry[]): boolean {
  const { sampleChars, share } = DENSITY;
  // The terms of short messages are few, however random those are.
  if (entries.reduce((sum, { message }) => sum + message.length, 0) < 2 * sampleChars) return false;
  const sample = entries.map(({ message }) => message.slice(0, sampleChars)).join('\n');
  return termsIn(sample.slice(0, sampleChars)).length > share * sampleChars;
}

/** A sample may miss the random part, so a dense slice also takes the ordinary one after it. */
function joinDense<Entry extends LogEntry>(slices: readonly Slice<Entry>[]): Slice<Entry>[] {
  const runs: { readonly slices: Slice<Entry>[]; bytes: number }[] = [];
  for (const slice of slices) {
    const run = runs.at(-1);
    const isJoined = run !== undefined && run.slices.slice(-2).some(({ isDense }) => isDense);
    if (isJoined && run.bytes + slice.bytes <= DENSE_SLICE_BYTES) {
      run.slices.push(slice);
      run.bytes += slice.bytes;
    } else runs.push({ slices: [slice], bytes: slice.bytes });
  }
  return runs.map(({ slices: joined, bytes }) =>
    joined.length === 1 ? joined[0]! : { entries: joined.flatMap(({ entries }) => entries), bytes, isDense: true },
  );
}

const bytesOf = ({ message, attributes }: LogEntry): number =>
  Math.max(RECORD_BYTES_MIN, message.length + attributes.length);
