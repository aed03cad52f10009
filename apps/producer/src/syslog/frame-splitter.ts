/**
 * Splits a TCP stream into syslog messages (RFC 6587). Pure.
 *
 * Each message either begins with its length, or ends with a line feed or a NUL. Python's handler sends the NUL.
 */

export interface Frame {
  readonly bytes: Buffer;
  /** True when the end of the message is missing. */
  readonly isCut: boolean;
}

/** The priority must follow, because a plain line may begin with a number, too. */
const LENGTH = /^[1-9]\d{0,8} (?=<)/;
const END = /[\n\0]/;

export class FrameSplitter {
  /** Unread bytes as Latin-1, which has one character per byte. */
  private unread = '';
  /** What is left of a message that was cut: a number of bytes, or everything up to its end. */
  private toSkip: number | 'line' = 0;

  constructor(private readonly bytesMax: number) {}

  *push(chunk: Buffer): Generator<Frame> {
    this.unread += chunk.toString('latin1');
    for (let frame = this.next(); frame !== null; frame = this.next()) yield frame;
  }

  /** What is left when the stream has ended; it may be empty. */
  rest(): Frame {
    const [length = ''] = LENGTH.exec(this.unread) ?? [];
    return this.take(length.length, this.unread.length, length !== '');
  }

  private next(): Frame | null {
    this.skip();
    const [length] = LENGTH.exec(this.unread) ?? [];
    return length === undefined ? this.nextLine() : this.nextCounted(length.length, Number(length));
  }

  private nextLine(): Frame | null {
    const end = this.unread.search(END);
    const isCut = (end === -1 ? this.unread.length : end) > this.bytesMax;
    if (end === -1 && !isCut) return null;
    this.toSkip = 'line';
    return this.take(0, isCut ? this.bytesMax : end, isCut);
  }

  private nextCounted(start: number, count: number): Frame | null {
    const kept = Math.min(count, this.bytesMax);
    if (this.unread.length < start + kept) return null;
    this.toSkip = count - kept;
    return this.take(start, start + kept, kept < count);
  }

  private skip(): void {
    const { unread, toSkip } = this;
    const count = toSkip === 'line' ? unread.search(END) + 1 : toSkip;
    if (toSkip === 'line' && count === 0) {
      this.unread = '';
      return;
    }
    this.unread = unread.slice(count);
    this.toSkip = Math.max(0, count - unread.length);
  }

  private take(start: number, end: number, isCut: boolean): Frame {
    const bytes = Buffer.from(this.unread.slice(start, end), 'latin1');
    this.unread = this.unread.slice(end);
    return { bytes, isCut };
  }
}
