/** The encoding of Kafka's flexible versions (KIP-482), for the requests that kafkajs lacks. */
import { Buffer } from 'node:buffer';

export const NO_TAGS = 0;

const varint = (value: number): number[] => (value < 128 ? [value] : [128 | (value & 127), ...varint(value >>> 7)]);

export const compactText = (text: string): number[] => [...varint(Buffer.byteLength(text) + 1), ...Buffer.from(text)];

export const compactList = (entries: readonly number[][]): number[] => [
  ...varint(entries.length + 1),
  ...entries.flat(),
];

/** Request and answer both begin with the tags of their header, of which the library knows nothing. */
export const flexibleRequest = (fields: readonly number[]): Buffer => Buffer.from([NO_TAGS, ...fields, NO_TAGS]);

/** Lengths are varints, one greater than what they count; 0 is null. Throws at the end of the bytes. */
export class CompactReader {
  #at = 0;

  constructor(private readonly buffer: Buffer) {}

  int16(): number {
    return this.buffer.readInt16BE(this.#pass(2));
  }

  int32(): number {
    return this.buffer.readInt32BE(this.#pass(4));
  }

  /** Null is read as the empty text. */
  text(): string {
    return this.bytes().toString('utf8');
  }

  bytes(): Buffer {
    const length = Math.max(0, this.#varint() - 1);
    return this.buffer.subarray(this.#pass(length), this.#at);
  }

  skip(count: number): void {
    this.#pass(count);
  }

  /** A list of numbers or texts. */
  values<T>(value: () => T): T[] {
    const values: T[] = [];
    for (let left = this.#varint() - 1; left > 0; left--) values.push(value());
    return values;
  }

  /** A list of structures, each of which ends with tags. */
  list<T>(entry: () => T): T[] {
    return this.values(() => {
      const read = entry();
      this.skipTags();
      return read;
    });
  }

  skipTags(): void {
    for (let left = this.#varint(); left > 0; left--) {
      this.#varint();
      this.#pass(this.#varint());
    }
  }

  #varint(): number {
    const byte = this.buffer.readUInt8(this.#pass(1));
    return byte < 128 ? byte : byte - 128 + 128 * this.#varint();
  }

  /** Skips `count` bytes and returns their start offset. */
  #pass(count: number): number {
    if (this.#at + count > this.buffer.length) throw new RangeError('the answer of the broker is cut short');
    return (this.#at += count) - count;
  }
}
