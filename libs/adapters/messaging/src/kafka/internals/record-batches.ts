/**
 * Decodes fetched record batches in place of kafkajs: the same result in less than half the time, because fields are
 * read as plain numbers instead of objects.
 *
 * An unreadable batch becomes one record with the reason, so that other records are unaffected. Handles format 2
 * (KIP-98, "RecordBatch") and leaves older formats to kafkajs.
 */
import { Buffer } from 'node:buffer';
import { messageOf } from '@muster/base';
import { CodecMissing, unpack } from '../records/codecs.js';

/** The cursor that kafkajs passes to its decoder: the bytes and the read offset. */
export interface FetchCursor {
  readonly buffer: Buffer;
  offset: number;
}

/** A record as kafkajs expects it; only the fields used here are named. */
export interface FetchedRecord {
  readonly [field: string]: unknown;
  readonly offset: string;
  /** Why the batch is unreadable; `value` then holds the raw batch. */
  readonly unreadable?: string;
}
export type FetchReader = (cursor: FetchCursor) => Promise<readonly FetchedRecord[]>;

interface BatchFacts {
  readonly firstOffset: string;
  readonly firstTimestamp: string;
  readonly partitionLeaderEpoch: number;
  readonly inTransaction: boolean;
  readonly isControlBatch: boolean;
  readonly lastOffsetDelta: number;
  readonly producerId: string;
  readonly producerEpoch: number;
  readonly firstSequence: number;
  readonly maxTimestamp: string;
  readonly timestampType: 0 | 1;
}

const SIZE_BYTES = 4;
const HEAD_BYTES = 12;
/** From the length field on: epoch, magic, checksum, attributes, and the numbers up to the count of records. */
const FACTS_BYTES = 49;
const MAGIC_AT = 16;
const MAGIC = 2;
const COMPRESSION_MASK = 0x07;
const LOG_APPEND_TIME_FLAG = 0x08;
const TRANSACTIONAL_FLAG = 0x10;
const CONTROL_FLAG = 0x20;

/** Records and headers in one batch. Each takes some hundred bytes of heap, and as few as two in the batch. */
const ENTRIES_MAX = 250_000;
/** Once a partition has yielded this much, its further batches are left for the next fetch. */
const FETCH_MAX = { entries: 50_000, bytes: 8 * 1024 * 1024 };
const VARINT_SCALE_MAX = 128 ** 9;

/** How much of `FETCH_MAX` the batches of one partition have used so far. */
interface Taken {
  entries: number;
  bytes: number;
}

/** Shared by all records without headers: an object without a prototype is slow to create and to enumerate. */
const NO_HEADERS = Object.freeze({});

export function fetchReader(original: FetchReader): FetchReader {
  return (cursor) => {
    const { buffer, offset } = cursor;
    const from = offset + SIZE_BYTES;
    const end = from + buffer.readInt32BE(offset);
    if (end > buffer.length || end < from + HEAD_BYTES + FACTS_BYTES || buffer[from + MAGIC_AT] !== MAGIC)
      return original(cursor);
    cursor.offset = end;
    return readBatches(buffer.subarray(from, end));
  };
}

/** The last batch may be cut off by the limit of the fetch: it comes whole the next time. */
async function readBatches(bytes: Buffer): Promise<readonly FetchedRecord[]> {
  const records: FetchedRecord[] = [];
  const taken: Taken = { entries: 0, bytes: 0 };
  for (let at = 0; at + HEAD_BYTES + FACTS_BYTES <= bytes.length;) {
    const end = at + HEAD_BYTES + bytes.readInt32BE(at + 8);
    if (end > bytes.length || end < at + HEAD_BYTES + FACTS_BYTES) break;
    if (records.length > 0 && (taken.entries > FETCH_MAX.entries || taken.bytes > FETCH_MAX.bytes)) break;
    // No spreading: a packed batch may hold more records than a call takes arguments.
    for (const record of await readBatch(bytes.subarray(at, end), taken)) records.push(record);
    at = end;
  }
  return records;
}

async function readBatch(bytes: Buffer, taken: Taken): Promise<readonly FetchedRecord[]> {
  const attributes = bytes.readInt16BE(21);
  const facts = factsOf(bytes, attributes);
  const count = bytes.readInt32BE(57);
  const packed = bytes.subarray(HEAD_BYTES + FACTS_BYTES);
  const codec = attributes & COMPRESSION_MASK;
  try {
    checkEntries(count);
    const plain = codec === 0 || count <= 0 ? packed : await unpack(codec, packed);
    taken.bytes += plain.length;
    const reader = new RecordReader(plain, facts);
    const records = reader.read(Math.max(0, count));
    taken.entries += reader.entries;
    return records;
  } catch (error) {
    if (error instanceof CodecMissing) throw error;
    // A failed decompression may have been expensive, so it counts towards the limit.
    if (codec !== 0) taken.bytes += FETCH_MAX.bytes / 4;
    return [unreadable(bytes, facts, error)];
  }
}

function checkEntries(entries: number): void {
  if (entries > ENTRIES_MAX) throw new RangeError(`it has more than ${ENTRIES_MAX} records and headers`);
}

function factsOf(bytes: Buffer, attributes: number): BatchFacts {
  return {
    firstOffset: String(bytes.readBigInt64BE(0)),
    firstTimestamp: String(bytes.readBigInt64BE(27)),
    partitionLeaderEpoch: bytes.readInt32BE(12),
    inTransaction: (attributes & TRANSACTIONAL_FLAG) !== 0,
    isControlBatch: (attributes & CONTROL_FLAG) !== 0,
    lastOffsetDelta: bytes.readInt32BE(23),
    producerId: String(bytes.readBigInt64BE(43)),
    producerEpoch: bytes.readInt16BE(51),
    firstSequence: bytes.readInt32BE(53),
    maxTimestamp: String(bytes.readBigInt64BE(35)),
    timestampType: (attributes & LOG_APPEND_TIME_FLAG) === 0 ? 0 : 1,
  };
}

/** A placeholder with the batch's last offset, so that reading continues after it. */
function unreadable(bytes: Buffer, facts: BatchFacts, error: unknown): FetchedRecord {
  const why = messageOf(error);
  return {
    magicByte: MAGIC,
    attributes: 0,
    timestamp: facts.maxTimestamp,
    offset: String(BigInt(facts.firstOffset) + BigInt(facts.lastOffsetDelta)),
    key: null,
    value: bytes,
    headers: {},
    isControlRecord: facts.isControlBatch,
    batchContext: { ...facts, magicByte: MAGIC },
    unreadable: `the batch of records from offset ${facts.firstOffset} on cannot be read: ${why}`,
  };
}

class RecordReader {
  entries = 0;
  private readonly firstOffset: number;
  private readonly firstTimestamp: number;
  private readonly batchContext: object;
  private at = 0;

  constructor(
    private readonly buffer: Buffer,
    private readonly facts: BatchFacts,
  ) {
    this.firstOffset = Number(facts.firstOffset);
    this.firstTimestamp = Number(facts.firstTimestamp);
    this.batchContext = { ...facts, magicByte: MAGIC };
  }

  read(count: number): FetchedRecord[] {
    this.entries = count;
    const records: FetchedRecord[] = [];
    for (let position = 0; position < count; position++) records.push(this.record());
    return records;
  }

  private record(): FetchedRecord {
    const { facts, batchContext } = this;
    const length = this.varint();
    const end = this.at + length;
    if (length < 0 || end > this.buffer.length) throw new RangeError('a record ends outside its batch');
    const attributes = this.buffer.readInt8(this.at);
    this.at += 1;
    const timestamp = this.varint();
    const offset = this.varint();
    if (Math.abs(offset) > 2 ** 31) throw new RangeError('an offset lies outside its batch');
    const key = this.bytes();
    const value = this.bytes();
    const headers = this.headers();
    if (this.at > end) throw new RangeError('a record is longer than it says');
    // Skip fields that a later version of the format may add.
    this.at = end;
    return {
      magicByte: MAGIC,
      attributes,
      timestamp:
        facts.timestampType === 1 && facts.maxTimestamp !== ''
          ? facts.maxTimestamp
          : String(this.firstTimestamp + timestamp),
      offset: String(this.firstOffset + offset),
      key,
      value,
      headers,
      isControlRecord: facts.isControlBatch,
      batchContext,
    };
  }

  private headers(): Record<string, Buffer | null | (Buffer | null)[]> {
    const count = this.varint();
    if (count <= 0) return NO_HEADERS;
    checkEntries((this.entries += count));
    // No prototype: header names are untrusted.
    const headers = Object.create(null) as Record<string, Buffer | null | (Buffer | null)[]>;
    for (let left = count; left > 0; left--) {
      const name = this.bytes()?.toString('utf8') ?? '';
      const value = this.bytes();
      const before = headers[name];
      if (before === undefined) headers[name] = value;
      else if (Array.isArray(before)) before.push(value);
      else headers[name] = [before, value];
    }
    return headers;
  }

  private bytes(): Buffer | null {
    const length = this.varint();
    if (length < 0) return null;
    const from = this.at;
    this.at += length;
    return this.buffer.subarray(from, this.at);
  }

  /** Zigzag, base 128, least group first. By multiplication beyond 28 bits: timestamps may differ by more than 31. */
  private varint(): number {
    let byte = this.buffer[this.at++] as number;
    if (byte < 0x80) return (byte >>> 1) ^ -(byte & 1);
    let value = byte & 0x7f;
    let scale = 128;
    do {
      if (this.at >= this.buffer.length) throw new RangeError('it ends within a number');
      if (scale > VARINT_SCALE_MAX) throw new RangeError('a number has more than 64 bits');
      byte = this.buffer[this.at++] as number;
      value += (byte & 0x7f) * scale;
      scale *= 128;
    } while (byte >= 0x80);
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }
}
