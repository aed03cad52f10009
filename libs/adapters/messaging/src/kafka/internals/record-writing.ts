/** Replacements for the parts of kafkajs that cost most of a publication. Their results are the same. */
import { Buffer } from 'node:buffer';
import { crc32c } from '../records/crc32c.js';

type Field = string | Buffer | null | undefined;

interface Message {
  readonly key?: Field;
  readonly value: Field;
  readonly timestamp?: string;
  readonly headers?: Readonly<Record<string, Field | Field[]>>;
}

interface Batch {
  readonly partition: number;
  readonly firstSequence?: number;
  readonly messages: readonly Message[];
}

export interface Produce {
  readonly acks: number;
  readonly timeout: number;
  readonly compression?: number;
  readonly transactionalId?: string | null;
  readonly producerId?: string | number;
  readonly producerEpoch?: number;
  readonly topicData: readonly { readonly topic: string; readonly partitions: readonly Batch[] }[];
}

/** `encode` resolves with what kafkajs reads of its `Encoder`. */
export type ProduceWriter = (request: Produce) => { encode(): Promise<{ buf: Buffer; buffer: Buffer }> };

/**
 * Writes a Produce request (versions 3 to 7) into one buffer; kafkajs copies it at each level of nesting. Handles what
 * our publisher usually sends, one uncompressed batch, and leaves the rest to `original`.
 */
export const produceWriter =
  (original: ProduceWriter): ProduceWriter =>
  (request) => {
    const batches = request.topicData.flatMap(({ partitions }) => partitions);
    const isUsual = request.topicData.length === 1 && batches.length === 1 && batches[0]!.messages.every(isPlain);
    if (!isUsual || request.compression || request.transactionalId) return original(request);
    const encode = async () => {
      const buffer = requestBytes(request, request.topicData[0]!.topic, batches[0]!);
      return { buf: buffer, buffer };
    };
    return { ...original(request), encode };
  };

const isPlain = ({ timestamp, headers }: Message): boolean =>
  timestamp === undefined && (headers === undefined || Object.values(headers).every((one) => typeof one === 'string'));

/** Without the name of the topic. */
const REQUEST_HEAD_BYTES = 26;
const BATCH_HEAD_BYTES = 61;

function requestBytes(request: Produce, topic: string, batch: Batch): Buffer {
  const records = batch.messages.map(partsOf);
  const batchBytes = records.reduce((sum, [size]) => sum + sizeOf(size) + size, BATCH_HEAD_BYTES);
  const buffer = Buffer.alloc(REQUEST_HEAD_BYTES + Buffer.byteLength(topic) + batchBytes);
  let at = buffer.writeInt16BE(-1); // no transaction
  at = buffer.writeInt16BE(request.acks, at);
  at = buffer.writeInt32BE(request.timeout, at);
  at = buffer.writeInt32BE(1, at); // topics
  at = buffer.writeInt16BE(Buffer.byteLength(topic), at);
  at += buffer.write(topic, at);
  at = buffer.writeInt32BE(1, at); // partitions
  at = buffer.writeInt32BE(batch.partition, at);
  at = buffer.writeInt32BE(batchBytes, at);
  // The RecordBatch of KIP-98. Its base offset, leader epoch and attributes are skipped and stay zero.
  at = buffer.writeInt32BE(batchBytes - 12, at + 8);
  const crcAt = buffer.writeInt8(2, at + 4); // format
  at = buffer.writeInt32BE(records.length - 1, crcAt + 4 + 2);
  const nowUnixMs = BigInt(Date.now());
  at = buffer.writeBigInt64BE(nowUnixMs, at); // first
  at = buffer.writeBigInt64BE(nowUnixMs, at); // latest
  at = buffer.writeBigInt64BE(BigInt(request.producerId ?? -1), at);
  at = buffer.writeInt16BE(request.producerEpoch ?? 0, at);
  at = buffer.writeInt32BE(batch.firstSequence ?? 0, at);
  at = buffer.writeInt32BE(records.length, at);
  for (const parts of records) for (const part of parts) at = write(buffer, at, part);
  buffer.writeUInt32BE(crc32c(buffer.subarray(crcAt + 4)), crcAt);
  return buffer;
}

type Parts = [size: number, ...rest: (number | Field)[]];

/** Size, attributes, timestamp delta, offset delta, key, value, headers. */
function partsOf({ key, value, headers }: Message, offsetDelta: number): Parts {
  const entries = headers === undefined ? [] : Object.entries(headers);
  const parts: Parts = [0, 0, 0, offsetDelta, key, value, entries.length];
  for (const [name, header] of entries) parts.push(name, header as string);
  for (let at = 1; at < parts.length; at++) parts[0] += sizeOf(parts[at]);
  return parts;
}

const zigzag = (value: number): number => (value << 1) ^ (value >> 31);

function sizeOf(part: number | Field): number {
  if (part === null || part === undefined) return 1;
  if (typeof part === 'number') return Math.ceil((32 - Math.clz32(zigzag(part) | 1)) / 7);
  const length = Buffer.byteLength(part);
  return sizeOf(length) + length;
}

/** A number is a varint. A field is its length, or -1, and its bytes. Returns the next offset. */
function write(buffer: Buffer, from: number, part: number | Field): number {
  if (part === null || part === undefined) return write(buffer, from, -1);
  if (typeof part !== 'number') {
    const at = write(buffer, from, Buffer.byteLength(part));
    return at + (typeof part === 'string' ? buffer.write(part, at) : part.copy(buffer, at));
  }
  let at = from;
  let rest = zigzag(part);
  for (; rest > 0x7f; rest >>>= 7) buffer[at++] = (rest & 0x7f) | 0x80;
  buffer[at] = rest;
  return at + 1;
}

interface Grouping {
  readonly topic: string;
  readonly partitionMetadata: readonly unknown[];
  readonly messages: readonly unknown[];
  readonly partitioner: (of: object) => number;
}

/** Groups messages by partition. kafkajs copies the whole group for each message. */
export const grouping =
  () =>
  ({ topic, partitionMetadata, messages, partitioner }: Grouping): Record<number, unknown[]> => {
    const groups: Record<number, unknown[]> = {};
    if (partitionMetadata.length > 0)
      for (const message of messages) (groups[partitioner({ topic, partitionMetadata, message })] ??= []).push(message);
    return groups;
  };
