/**
 * Cuts records into slices, from which blocks are written. Pure.
 *
 * A slice holds records of one service, level and day, in the order of their times. Filters on service and level thus
 * select whole blocks, and similar messages share their terms and compress well.
 */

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
}

/** A record counts as at least this, so that a limit in bytes also limits the number of records. */
export const RECORD_BYTES_MIN = 256;
/** A hundred one-line records usually compress to less than one page. */
const SLICE_BYTES = 100 * RECORD_BYTES_MIN;
const DAY_MS = 86_400_000;

export const slicesOf = <Entry extends LogEntry>(entries: readonly Entry[]): Slice<Entry>[] =>
  groupsOf(entries, ({ service }) => service)
    .flatMap((group) => groupsOf(group, ({ level }) => level))
    .map((group) => group.toSorted((a, b) => a.timeUnixMs - b.timeUnixMs))
    .flatMap((group) => groupsOf(group, ({ timeUnixMs }) => Math.floor(timeUnixMs / DAY_MS)))
    .flatMap(evenSlices);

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
    slices.push({ entries: entries.slice(first, at + 1), bytes });
    [first, bytes] = [at + 1, 0];
  }
  return slices;
}

const bytesOf = ({ message, attributes }: LogEntry): number =>
  Math.max(RECORD_BYTES_MIN, message.length + attributes.length);
