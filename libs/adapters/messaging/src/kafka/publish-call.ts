/** One call of `publish`, cut into parts: which parts may still be sent, and what to report to the caller. Pure. */
import { BusError, type OutgoingRecord } from '@muster/contracts';
import type { Message } from 'kafkajs';
import { recordBytes } from '../shared/record-size.js';
import { isForbidden } from './kafka-errors.js';

/** Records of one call for one partition, or some of them. */
export interface Part {
  readonly partition: number;
  readonly messages: readonly Message[];
  readonly bytes: number;
}

/** Brokers take about 1 MiB per partition in one request. */
const SEND_BYTES_MAX = 900 * 1024;
const SEND_RECORDS_MAX = 10_000;

export class PublishCall {
  readonly #failed = new Map<number, BusError>();
  readonly #counts = { stored: 0, unknown: 0, absent: 0 };
  #partsLeft: number;

  /** `onEnd` is called once every part has an outcome, with null if all were stored. */
  constructor(
    partCount: number,
    private readonly onEnd: (failure: BusError | null) => void,
  ) {
    this.#partsLeft = partCount;
  }

  /** The failure of an earlier part for the same partition. This part would overtake it, and must not be sent. */
  obstacleFor({ partition }: Part): BusError | undefined {
    return this.#failed.get(partition);
  }

  /** `wasSent`: the part may have reached a broker. */
  settle(part: Part, failure: BusError | null, wasSent: boolean): void {
    if (failure !== null && !this.#failed.has(part.partition)) this.#failed.set(part.partition, failure);
    const isUnknown = wasSent && failure !== null && !isRefusal(failure);
    this.#counts[failure === null ? 'stored' : isUnknown ? 'unknown' : 'absent'] += part.messages.length;
    if (--this.#partsLeft === 0) this.onEnd(this.#failure());
  }

  #failure(): BusError | null {
    const failures = [...this.#failed.values()];
    // Repeating the call is useless if any part is refused for good.
    const failure = failures.find(({ retriable }) => !retriable) ?? failures[0];
    if (failure === undefined) return null;
    const { stored, unknown, absent } = this.#counts;
    const total = stored + unknown + absent;
    const outcome =
      absent === total
        ? 'nothing was stored'
        : unknown === total
          ? 'it may or may not have been stored'
          : `of ${total} records ${stored} were stored, ${unknown} may have been, and ${absent} were not`;
    const cause = failure.message.replace(`${failure.code}: `, '').replace(/\.$/, '');
    return new BusError(failure.code, failure.retriable, `${cause}; ${outcome}`, { cause: failure.cause });
  }
}

/** A refusal stores nothing. After any other failure, an earlier attempt of kafkajs may have been stored. */
const isRefusal = (failure: BusError): boolean => failure.code === 'BUS_RECORD_TOO_LARGE' || isForbidden(failure);

/** The records by partition, cut where a request would grow too large; order within a partition stays. */
export function partsOf(records: readonly OutgoingRecord[], partitionFor: (record: OutgoingRecord) => number): Part[] {
  const parts: { partition: number; messages: Message[]; bytes: number }[] = [];
  const open = new Map<number, { partition: number; messages: Message[]; bytes: number }>();
  for (const record of records) {
    const [partition, bytes] = [partitionFor(record), recordBytes(record)];
    let part = open.get(partition);
    if (part === undefined || part.bytes + bytes > SEND_BYTES_MAX || part.messages.length >= SEND_RECORDS_MAX) {
      part = { partition, messages: [], bytes: 0 };
      open.set(partition, part);
      parts.push(part);
    }
    part.messages.push(messageOf(record, partition));
    part.bytes += bytes;
  }
  return parts;
}

function messageOf({ key, value, headers }: OutgoingRecord, partition: number): Message {
  return {
    key,
    partition,
    value: value === null ? null : asBuffer(value),
    ...(headers === undefined ? {} : { headers: { ...headers } }),
  };
}

const asBuffer = (value: Uint8Array): Buffer =>
  Buffer.isBuffer(value) ? value : Buffer.from(value.buffer, value.byteOffset, value.byteLength);

/** Takes as many parts from the front as one request holds. */
export function takeBatch<T extends Part>(queue: T[]): T[] {
  let [bytes, records] = [0, 0];
  let count = 0;
  for (const entry of queue) {
    bytes += entry.bytes;
    records += entry.messages.length;
    if (count > 0 && (bytes > SEND_BYTES_MAX || records > SEND_RECORDS_MAX)) break;
    count++;
  }
  return queue.splice(0, count);
}
