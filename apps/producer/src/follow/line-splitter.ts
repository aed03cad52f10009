/**
 * Splits a byte stream into lines and tracks their file offsets. Pure.
 *
 * A line above the length limit is truncated. Leading NULs are dropped: they appear when a program keeps writing at its
 * old offset in a truncated file. An unfinished line is buffered until more bytes arrive.
 *
 * A carriage return alone ends a line only before the first line feed. After that it belongs to its line, as in a
 * progress bar.
 */

export interface Line {
  readonly bytes: Uint8Array;
  /** Offset of the first byte in the file. */
  readonly start: number;
  /** Offset after the line break: where reading goes on when this line is done. */
  readonly end: number;
  /** True when the end of the line was cut off. */
  readonly isCut: boolean;
  readonly encoding: string;
}

const CARRIAGE_RETURN = 0x0d;

/** Line breaks, and how many bytes each character has at least. */
const BREAKS = {
  narrow: { lineFeed: Buffer.from([0x0a]), carriageReturn: Buffer.from([CARRIAGE_RETURN]), width: 1 },
  'utf-16le': { lineFeed: Buffer.from([0x0a, 0]), carriageReturn: Buffer.from([CARRIAGE_RETURN, 0]), width: 2 },
  'utf-16be': { lineFeed: Buffer.from([0, 0x0a]), carriageReturn: Buffer.from([0, CARRIAGE_RETURN]), width: 2 },
} as const;

export const isUtf16 = (encoding: string): encoding is 'utf-16le' | 'utf-16be' => encoding.startsWith('utf-16');
const breaksOf = (encoding: string) => BREAKS[isUtf16(encoding) ? encoding : 'narrow'];

export class LineSplitter {
  private held: Uint8Array[] = [];
  private heldBytes = 0;
  private isCut = false;
  private lineStart: number;
  private position: number;
  /** What has ended lines so far. `return-or-feed`: a first carriage return is held, and the next character decides. */
  private ending: 'unknown' | 'return-or-feed' | 'return' | 'feed';
  private readonly lineFeed: Buffer;
  private readonly carriageReturn: Buffer;
  private readonly width: number;

  /** `before` are the bytes in front of `start`. */
  constructor(
    start: number,
    private readonly lineBytesMax: number,
    private readonly encoding = 'utf-8',
    before: Buffer = Buffer.alloc(0),
  ) {
    this.lineStart = start;
    this.position = start;
    ({ lineFeed: this.lineFeed, carriageReturn: this.carriageReturn, width: this.width } = breaksOf(encoding));
    this.ending =
      start === 0 ? 'unknown' : before.subarray(-this.width).equals(this.carriageReturn) ? 'return' : 'feed';
  }

  /** Where the next chunk must begin. */
  offset(): number {
    return this.position;
  }

  /**
   * Takes the next chunk and returns the lines it finishes. Half a character at its end is left for the next one. Lines
   * are views of the chunk: it must not change afterwards.
   */
  push(given: Buffer): Line[] {
    const chunk = given.subarray(0, given.byteLength - (given.byteLength % this.width));
    const lines: Line[] = [];
    let from = this.ending === 'feed' ? 0 : this.splitAtReturns(chunk, lines);
    for (let at = this.find(this.lineFeed, chunk, from); at !== -1; at = this.find(this.lineFeed, chunk, from)) {
      this.ending = 'feed';
      this.hold(chunk.subarray(from, at));
      from = at + this.width;
      lines.push(this.finish(this.position + from));
    }
    this.hold(chunk.subarray(from));
    this.position += chunk.byteLength;
    return lines;
  }

  /** The unfinished line, for a file that will not grow any more. */
  flush(): Line | null {
    return this.position === this.lineStart ? null : this.finish(this.position);
  }

  /** Takes the lines before the first line feed, and returns how far it got. */
  private splitAtReturns(chunk: Buffer, lines: Line[]): number {
    const feedAt = this.find(this.lineFeed, chunk, 0);
    const part = feedAt === -1 ? chunk : chunk.subarray(0, feedAt);
    for (let from = 0; ;) {
      if (this.ending === 'return-or-feed' && from < part.length) {
        this.ending = 'return';
        lines.push(this.finish(this.position + from));
      }
      const at = this.find(this.carriageReturn, part, from);
      if (at === -1) return from;
      this.hold(part.subarray(from, at + this.width));
      from = at + this.width;
      if (this.ending === 'return') lines.push(this.finish(this.position + from));
      else this.ending = 'return-or-feed';
    }
  }

  private find(character: Buffer, chunk: Buffer, from: number): number {
    if (this.width === 1) return chunk.indexOf(character[0]!, from);
    let at = chunk.indexOf(character, from);
    // The same two bytes may be halves of two characters.
    while (at % this.width > 0) at = chunk.indexOf(character, at + 1);
    return at;
  }

  private hold(given: Uint8Array): void {
    const bytes = this.heldBytes === 0 ? this.withoutNuls(given) : given;
    const room = this.lineBytesMax - this.heldBytes;
    if (bytes.byteLength > room) this.isCut = true;
    if (bytes.byteLength === 0 || room <= 0) return;
    this.held.push(bytes.subarray(0, room));
    this.heldBytes += Math.min(room, bytes.byteLength);
  }

  private withoutNuls(bytes: Uint8Array): Uint8Array {
    let count = 0;
    while (bytes[count] === 0) count++;
    return count === 0 ? bytes : bytes.subarray(count - (count % this.width));
  }

  private finish(end: number): Line {
    const joined = this.held.length === 1 ? this.held[0]! : Buffer.concat(this.held);
    const endsInReturn = !this.isCut && this.width === 1 && joined.at(-1) === CARRIAGE_RETURN;
    const line: Line = {
      bytes: endsInReturn ? joined.subarray(0, -1) : joined,
      start: this.lineStart,
      end,
      isCut: this.isCut,
      encoding: this.encoding,
    };
    this.held = [];
    this.heldBytes = 0;
    this.isCut = false;
    this.lineStart = end;
    return line;
  }
}
