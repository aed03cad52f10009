/**
 * Splits a byte stream into lines and tracks their file offsets. Pure.
 *
 * A line above the length limit is truncated. Leading NULs are dropped: they appear when a program keeps writing at its
 * old offset in a truncated file. An unfinished line is buffered until more bytes arrive.
 */
import type { WideEncoding } from '../reader/encoding.js';

export interface Line {
  readonly bytes: Uint8Array;
  /** Offset of the first byte in the file. */
  readonly start: number;
  /** Offset after the line break: where reading goes on when this line is done. */
  readonly end: number;
  /** True when the end of the line was cut off. */
  readonly isCut: boolean;
  /** Null for every encoding in which a line feed is one byte. */
  readonly wide: WideEncoding | null;
}

const CARRIAGE_RETURN = 0x0d;

/** Line feeds, and how many bytes each character has at least. */
const LINE_FEEDS = {
  narrow: { lineFeed: 0x0a, width: 1 },
  'utf-16le': { lineFeed: Buffer.from([0x0a, 0]), width: 2 },
  'utf-16be': { lineFeed: Buffer.from([0, 0x0a]), width: 2 },
} as const;

export class LineSplitter {
  private held: Uint8Array[] = [];
  private heldBytes = 0;
  private isCut = false;
  private lineStart: number;
  private position: number;
  private readonly lineFeed: number | Buffer;
  private readonly width: number;

  constructor(
    start: number,
    private readonly lineBytesMax: number,
    private readonly wide: WideEncoding | null = null,
  ) {
    this.lineStart = start;
    this.position = start;
    ({ lineFeed: this.lineFeed, width: this.width } = LINE_FEEDS[wide ?? 'narrow']);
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
    let from = 0;
    for (let at = this.nextBreak(chunk, 0); at !== -1; at = this.nextBreak(chunk, from)) {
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

  private nextBreak(chunk: Buffer, from: number): number {
    let at = chunk.indexOf(this.lineFeed, from);
    // The same two bytes may be halves of two characters.
    while (at % this.width > 0) at = chunk.indexOf(this.lineFeed, at + 1);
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
      wide: this.wide,
    };
    this.held = [];
    this.heldBytes = 0;
    this.isCut = false;
    this.lineStart = end;
    return line;
  }
}
