/** LZW as in GIF: codes of 9 to 12 bits, least significant bit first. The table resets when it is full. */
import { WireError } from './msgpack.js';

const CLEAR = 256;
const END = 257;
const WIDTH_MIN = 9;
const WIDTH_MAX = 12;
const CODES = 1 << WIDTH_MAX;

/** Throws `WireError` for invalid input, or if the output exceeds `bytesMax`. */
export function expand(bytes: Uint8Array, bytesMax: number): Buffer {
  const codes = new BitReader(bytes);
  const out = new Output(bytesMax);
  // Each code refers to a range of the output: the previous code's text plus the following byte.
  const [starts, lengths] = [new Uint32Array(CODES), new Uint16Array(CODES)];
  let [width, next, lastStart, lastLength] = [WIDTH_MIN, END, 0, 0];
  for (let code = codes.take(width); code !== END; code = codes.take(width)) {
    if (code === CLEAR) {
      [width, next, lastLength] = [WIDTH_MIN, END, 0];
      continue;
    }
    const start = out.length;
    if (lastLength > 0) {
      starts[next] = lastStart;
      lengths[next] = lastLength + 1;
    }
    if (code < CLEAR) out.byte(code);
    else if (code < next || (code === next && lastLength > 0)) out.again(starts[code] ?? 0, lengths[code] ?? 0);
    else throw new WireError(`compressed text names code ${code} before it was made`);
    [lastStart, lastLength] = [start, out.length - start];
    next += 1;
    if (next < 1 << width) continue;
    if (width < WIDTH_MAX) width += 1;
    else [next, lastLength] = [next - 1, 0];
  }
  return out.bytes();
}

export function compress(bytes: Uint8Array): Buffer {
  const out = new BitWriter(bytes.length);
  /** Maps a prefix code and the next byte to their code. */
  let made = new Map<number, number>();
  let [width, next] = [WIDTH_MIN, END];
  out.put(CLEAR, width);
  let code = -1;
  const emit = (): void => {
    out.put(code, width);
    next += 1;
    if (next === 1 << width) width += 1;
  };
  for (const byte of bytes) {
    if (code < 0) {
      code = byte;
      continue;
    }
    const key = (code << 8) | byte;
    const known = made.get(key);
    if (known !== undefined) {
      code = known;
      continue;
    }
    emit();
    if (next === CODES - 1) {
      out.put(CLEAR, width);
      made = new Map();
      [width, next] = [WIDTH_MIN, END];
    } else {
      made.set(key, next);
    }
    code = byte;
  }
  if (code >= 0) emit();
  out.put(END, width);
  return out.bytes();
}

class BitReader {
  private at = 0;
  private bits = 0;
  private held = 0;

  constructor(private readonly bytes: Uint8Array) {}

  take(width: number): number {
    while (this.held < width) {
      const byte = this.bytes[this.at];
      if (byte === undefined) throw new WireError('compressed text breaks off');
      this.at += 1;
      this.bits |= byte << this.held;
      this.held += 8;
    }
    const code = this.bits & ((1 << width) - 1);
    this.bits >>>= width;
    this.held -= width;
    return code;
  }
}

class BitWriter {
  private buffer: Buffer;
  private length = 0;
  private bits = 0;
  private held = 0;

  /** Text that does not repeat itself grows, by less than two thirds. */
  constructor(bytes: number) {
    this.buffer = Buffer.allocUnsafe(2 * bytes + 16);
  }

  put(code: number, width: number): void {
    this.bits |= code << this.held;
    this.held += width;
    while (this.held >= 8) this.byte();
  }

  bytes(): Buffer {
    if (this.held > 0) this.byte();
    return this.buffer.subarray(0, this.length);
  }

  private byte(): void {
    this.buffer[this.length] = this.bits & 0xff;
    this.length += 1;
    this.bits >>>= 8;
    this.held -= 8;
  }
}

class Output {
  private buffer = Buffer.allocUnsafe(4096);
  length = 0;

  constructor(private readonly bytesMax: number) {}

  byte(byte: number): void {
    this.makeRoom(1);
    this.buffer[this.length] = byte;
    this.length += 1;
  }

  /** Appends a copy of earlier output. The range may overlap the bytes being written. */
  again(start: number, length: number): void {
    this.makeRoom(length);
    for (let at = start; at < start + length; at += 1) {
      this.buffer[this.length] = this.buffer[at] ?? 0;
      this.length += 1;
    }
  }

  bytes(): Buffer {
    return this.buffer.subarray(0, this.length);
  }

  private makeRoom(bytes: number): void {
    const wanted = this.length + bytes;
    if (wanted > this.bytesMax) throw new WireError(`compressed text gives more than ${this.bytesMax} bytes`);
    if (wanted <= this.buffer.length) return;
    const larger = Buffer.allocUnsafe(Math.max(wanted, 2 * this.buffer.length));
    larger.set(this.buffer.subarray(0, this.length));
    this.buffer = larger;
  }
}
