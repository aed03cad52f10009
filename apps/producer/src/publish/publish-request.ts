/**
 * Publishes the records of one request without holding all of them in memory. If one is invalid, none is published.
 *
 * The records of an ordinary request are made once. Those of a large one are made twice: first to find a fault before
 * anything is sent, then in slices for the bus.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { LogRecord, OutgoingRecord } from '@muster/contracts';
import { type LogPublisher, type Origin, outgoingOf, SLICE_RECORDS } from './log-publisher.js';

/** Makes the records anew at each call, and throws at a fault. Null marks work that gave no record. */
export type RecordSource = () => Iterable<LogRecord | null>;

export interface PostedRequest {
  readonly origin: Origin;
  /** Size of the decompressed body. */
  readonly bytes: number;
  readonly records: RecordSource;
  /** Waits for more memory than `workBytesOf` set aside. */
  readonly claim: (bytes: number) => Promise<unknown>;
}

/** Shippers cannot split a batch, so this is more than the largest body holds of their shortest records. */
export const RECORDS_MAX = 1_000_000;
/** The answer lists no more ids, so that its size does not grow with the request. */
const IDS_MAX = 10_000;
/** Encoded records that are handed to the bus at once. Bytes. */
const SLICE_BYTES = 2 * 1024 * 1024;
/** A body up to this size is read without a pause. Bytes. */
export const SMALL_BODY_BYTES = 64 * 1024;
/** The memory that a thousand of the shortest records take. Bytes. */
const KEPT_BYTES_MIN = 256 * 1024;
/** Longest stretch of work before the event loop gets a turn. Milliseconds. */
const TURN_MS = 20;

/** The memory to set aside for a body of this size: itself, and its encoded records. */
export const workBytesOf = (bytes: number): number => bytes + Math.min(3 * bytes, 2 * SLICE_BYTES);

/** Resolves when the bus has all records, with their number and the ids of the first ones. */
export async function publishRequest(
  publisher: LogPublisher,
  request: PostedRequest,
): Promise<{ count: number; ids: string[] }> {
  const { count, kept } = await firstPass(request);
  if (kept !== null) {
    if (count > 0) await publisher.publishSlices(count, [kept.records], request.origin);
    return { count, ids: kept.ids };
  }
  const ids: string[] = [];
  await publisher.publishSlices(count, slicesOf(request.records, ids), request.origin);
  return { count, ids };
}

class Slice {
  readonly records: OutgoingRecord[] = [];
  bytes = 0;

  constructor(readonly ids: string[] = []) {}

  add(record: LogRecord): void {
    const outgoing = outgoingOf(record);
    this.records.push(outgoing);
    if (this.ids.length < IDS_MAX) this.ids.push(record.id);
    this.bytes += outgoing.value?.byteLength ?? 0;
  }
}

/** `kept` is null if the records are too many to keep. */
async function firstPass({ bytes, records, claim }: PostedRequest): Promise<{ count: number; kept: Slice | null }> {
  const keptBytesMax = Math.max(KEPT_BYTES_MIN, workBytesOf(bytes) - bytes);
  let kept = bytes > keptBytesMax ? null : new Slice();
  let isSmall = bytes <= SMALL_BODY_BYTES;
  let [count, turnMs] = [0, performance.now()];
  for (const record of records()) {
    if (record !== null) {
      count++;
      kept?.add(record);
    }
    if (kept !== null && (kept.bytes > keptBytesMax || count > SLICE_RECORDS)) {
      kept = null;
      // A small body can stand for large records: OTLP repeats the attributes of a resource in each.
      if (isSmall) await claim(2 * SLICE_BYTES);
      isSmall = false;
    }
    if (!isSmall && performance.now() - turnMs > TURN_MS) turnMs = await turn();
  }
  return { count, kept };
}

async function* slicesOf(records: RecordSource, ids: string[]): AsyncGenerator<OutgoingRecord[]> {
  let [slice, turnMs] = [new Slice(ids), performance.now()];
  for (const record of records()) {
    if (record !== null) slice.add(record);
    if (slice.bytes >= SLICE_BYTES || slice.records.length === SLICE_RECORDS) {
      yield slice.records;
      slice = new Slice(ids);
    }
    if (performance.now() - turnMs > TURN_MS) turnMs = await turn();
  }
  if (slice.records.length > 0) yield slice.records;
}

async function turn(): Promise<number> {
  await nextTurn();
  return performance.now();
}
