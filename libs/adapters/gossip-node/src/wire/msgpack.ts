/**
 * MessagePack as memberlist writes it: the original specification, with one raw type for strings and bytes. Current
 * encoders write types that memberlist cannot read.
 */

export type Value = null | boolean | number | Uint8Array | readonly Value[] | ReadonlyMap<string, Value>;
/** `Real` is written as a 32-bit float whatever its value. */
export type Packable = null | boolean | number | string | Uint8Array | Real | readonly Packable[] | PackableMap;
export type PackableMap = { readonly [key: string]: Packable };
export class Real {
  constructor(readonly value: number) {}
}

/** Malformed input. The message is for the log. */
export class WireError extends Error {
  override readonly name = 'WireError';

  /** Captures no stack trace: that costs more than decoding a packet, so junk traffic could keep us busy. */
  constructor(message: string) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
  }
}
/** The input belongs to another cluster: its label or its key is not ours. */
export class ForeignError extends WireError {}
/** The input ends in the middle of a value. */
export class EndOfInput extends WireError {}

export class Packer {
  private buffer = Buffer.allocUnsafe(256);
  private length = 0;

  static pack(value: Packable): Buffer {
    const packer = new Packer();
    packer.add(value);
    return packer.buffer.subarray(0, packer.length);
  }

  private add(value: Packable): void {
    if (value === null) this.byte(0xc0);
    else if (typeof value === 'boolean') this.byte(value ? 0xc3 : 0xc2);
    else if (typeof value === 'number') this.integer(value);
    else if (typeof value === 'string') this.raw(Buffer.from(value));
    else if (value instanceof Uint8Array) this.raw(value);
    else if (value instanceof Real) this.at(5, (at) => this.buffer.writeFloatBE(value.value, this.mark(at, 0xca)));
    else if (isList(value)) this.list(value);
    else this.map(Object.entries(value));
  }

  private list(items: readonly Packable[]): void {
    this.head(items.length, { small: 0x90, smallMax: 15, wide: 0xdc });
    for (const item of items) this.add(item);
  }

  private map(entries: readonly (readonly [string, Packable])[]): void {
    this.head(entries.length, { small: 0x80, smallMax: 15, wide: 0xde });
    for (const [key, value] of entries) {
      this.add(key);
      this.add(value);
    }
  }

  private raw(bytes: Uint8Array): void {
    this.head(bytes.length, { small: 0xa0, smallMax: 31, wide: 0xda });
    this.at(bytes.length, (at) => this.buffer.set(bytes, at));
  }

  /** The type byte for a 32-bit count is always one above that for a 16-bit count. */
  private head(count: number, { small, smallMax, wide }: { small: number; smallMax: number; wide: number }): void {
    if (count <= smallMax) this.byte(small | count);
    else if (count <= 0xffff) this.at(3, (at) => this.buffer.writeUInt16BE(count, this.mark(at, wide)));
    else this.at(5, (at) => this.buffer.writeUInt32BE(count, this.mark(at, wide + 1)));
  }

  private integer(value: number): void {
    if (value >= 0 && value <= 0x7f) this.byte(value);
    else if (value < 0) this.at(9, (at) => this.buffer.writeBigInt64BE(BigInt(value), this.mark(at, 0xd3)));
    else if (value <= 0xff) this.at(2, (at) => this.buffer.writeUInt8(value, this.mark(at, 0xcc)));
    else if (value <= 0xffff) this.at(3, (at) => this.buffer.writeUInt16BE(value, this.mark(at, 0xcd)));
    else if (value <= 0xffffffff) this.at(5, (at) => this.buffer.writeUInt32BE(value, this.mark(at, 0xce)));
    else this.at(9, (at) => this.buffer.writeBigUInt64BE(BigInt(value), this.mark(at, 0xcf)));
  }

  private byte(byte: number): void {
    this.at(1, (at) => this.mark(at, byte));
  }

  private mark(at: number, kind: number): number {
    this.buffer[at] = kind;
    return at + 1;
  }

  private at(bytes: number, write: (at: number) => void): void {
    if (this.length + bytes > this.buffer.length) {
      const larger = Buffer.allocUnsafe(Math.max(2 * this.buffer.length, this.length + bytes));
      larger.set(this.buffer.subarray(0, this.length));
      this.buffer = larger;
    }
    write(this.length);
    this.length += bytes;
  }
}

const isList = (value: readonly Packable[] | PackableMap): value is readonly Packable[] => Array.isArray(value);

const DEPTH_MAX = 8;
/** Limit on the values in one message, including nested ones. */
const VALUES_MAX = 1_000_000;

/** Reads one value after the other. Takes both editions of the format. */
export class Unpacker {
  private valuesLeft = VALUES_MAX;

  constructor(
    private readonly bytes: Buffer,
    public at = 0,
  ) {}

  next(depth = 0): Value {
    if (depth > DEPTH_MAX) throw new WireError(`a value lies deeper than ${DEPTH_MAX} others`);
    this.valuesLeft -= 1;
    if (this.valuesLeft < 0) throw new WireError(`a message holds more than ${VALUES_MAX} values`);
    const kind = this.uint(1);
    if (kind <= 0x7f) return kind;
    if (kind <= 0x8f) return this.map(kind & 0x0f, depth);
    if (kind <= 0x9f) return this.list(kind & 0x0f, depth);
    if (kind <= 0xbf) return this.raw(kind & 0x1f);
    if (kind >= 0xe0) return kind - 0x100;
    return this.wide(kind, depth);
  }

  /** Reads `count` raw bytes. */
  raw(count: number): Buffer {
    if (count > this.bytes.length - this.at) throw new EndOfInput('the message ends in the middle of a value');
    this.at += count;
    return this.bytes.subarray(this.at - count, this.at);
  }

  private wide(kind: number, depth: number): Value {
    switch (kind) {
      case 0xc0:
        return null;
      case 0xc2:
      case 0xc3:
        return kind === 0xc3;
      case 0xca:
        return this.raw(4).readFloatBE();
      case 0xcb:
        return this.raw(8).readDoubleBE();
      case 0xcc:
      case 0xcd:
      case 0xce:
        return this.uint(1 << (kind - 0xcc));
      case 0xcf:
        return whole(this.raw(8).readBigUInt64BE());
      case 0xd0:
        return this.raw(1).readInt8();
      case 0xd1:
        return this.raw(2).readInt16BE();
      case 0xd2:
        return this.raw(4).readInt32BE();
      case 0xd3:
        return whole(this.raw(8).readBigInt64BE());
      case 0xc4:
      case 0xd9:
        return this.raw(this.uint(1));
      case 0xc5:
      case 0xda:
        return this.raw(this.uint(2));
      case 0xc6:
      case 0xdb:
        return this.raw(this.uint(4));
      case 0xdc:
      case 0xdd:
        return this.list(this.uint(kind === 0xdc ? 2 : 4), depth);
      case 0xde:
      case 0xdf:
        return this.map(this.uint(kind === 0xde ? 2 : 4), depth);
      default:
        throw new WireError(`0x${kind.toString(16)} begins no value`);
    }
  }

  private uint(bytes: number): number {
    return this.raw(bytes).readUIntBE(0, bytes);
  }

  private list(count: number, depth: number): Value[] {
    const items: Value[] = [];
    for (let at = 0; at < count; at += 1) items.push(this.next(depth + 1));
    return items;
  }

  private map(count: number, depth: number): Map<string, Value> {
    const entries = new Map<string, Value>();
    for (let at = 0; at < count; at += 1) {
      const key = this.next(depth + 1);
      if (!(key instanceof Uint8Array)) throw new WireError('the key of a map is no text');
      entries.set(Buffer.from(key).toString(), this.next(depth + 1));
    }
    return entries;
  }
}

function whole(value: bigint): number {
  if (value > BigInt(Number.MAX_SAFE_INTEGER) || value < BigInt(Number.MIN_SAFE_INTEGER))
    throw new WireError(`${value} is too large for a count or time`);
  return Number(value);
}
