/** OffsetFetch version 8 (KIP-709, Kafka 3.0), which kafkajs lacks: the commits of many groups in one request. */
import { Buffer } from 'node:buffer';

export const OFFSET_FETCH = { apiKey: 9, apiVersion: 8, apiName: 'OffsetFetch' } as const;

export interface TopicOffsets {
  readonly topic: string;
  readonly partitions: readonly {
    readonly partition: number;
    readonly offset: string | number;
    readonly errorCode: number;
  }[];
}

export interface Commits {
  readonly responses: readonly TopicOffsets[];
  readonly errorCode: number;
}

const [NO_TAGS, ALL_TOPICS, UNSTABLE_TOO] = [0, 0, 0];
const varint = (value: number): number[] => (value < 128 ? [value] : [128 | (value & 127), ...varint(value >>> 7)]);

/** Request and answer both begin with the tags of their header, of which the library knows nothing. */
export function encodeCommitsRequest(groupIds: readonly string[]): Buffer {
  const groups = groupIds.flatMap((id) => [
    ...varint(Buffer.byteLength(id) + 1),
    ...Buffer.from(id),
    ALL_TOPICS,
    NO_TAGS,
  ]);
  return Buffer.from([NO_TAGS, ...varint(groupIds.length + 1), ...groups, UNSTABLE_TOO, NO_TAGS]);
}

export function decodeCommits(bytes: Buffer): Map<string, Commits> {
  const read = new CompactReader(bytes);
  const partitionOf = (): TopicOffsets['partitions'][number] => {
    const partition = read.int32();
    const offset = read.int32() * 2 ** 32 + (read.int32() >>> 0);
    read.int32(); // leader epoch
    read.text(); // metadata
    return { partition, offset, errorCode: read.int16() };
  };
  const topicOf = (): TopicOffsets => ({ topic: read.text(), partitions: read.list(partitionOf) });
  read.skipTags();
  read.int32(); // throttle time
  return new Map(read.list(() => [read.text(), { responses: read.list(topicOf), errorCode: read.int16() }] as const));
}

/** Lengths are varints, one greater than what they count; 0 is null. Throws at the end of the bytes. */
class CompactReader {
  #at = 0;

  constructor(private readonly bytes: Buffer) {}

  int16(): number {
    return this.bytes.readInt16BE(this.#pass(2));
  }

  int32(): number {
    return this.bytes.readInt32BE(this.#pass(4));
  }

  text(): string {
    const length = this.#varint() - 1;
    return length <= 0 ? '' : this.bytes.toString('utf8', this.#pass(length), this.#at);
  }

  list<T>(entry: () => T): T[] {
    const entries: T[] = [];
    for (let left = this.#varint() - 1; left > 0; left--) {
      entries.push(entry());
      this.skipTags();
    }
    return entries;
  }

  skipTags(): void {
    for (let left = this.#varint(); left > 0; left--) {
      this.#varint();
      this.#pass(this.#varint());
    }
  }

  #varint(): number {
    const byte = this.bytes.readUInt8(this.#pass(1));
    return byte < 128 ? byte : byte - 128 + 128 * this.#varint();
  }

  /** Skips `count` bytes and returns their start offset. */
  #pass(count: number): number {
    return (this.#at += count) - count;
  }
}
