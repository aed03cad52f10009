/** Cuts a stream of bytes into lines, with a limit on what is kept of an unfinished one. */
const NEW_LINE = 10;
/** Beyond this count the pieces of an unfinished line are merged: a buffer per byte would waste much memory. */
const PARTS_MAX = 64;

export class LineSplitter {
  private parts: Buffer[] = [];
  private byteCount = 0;

  /** Longest line, its end included. Bytes. */
  constructor(private readonly lineBytesMax: number) {}

  /** Number of pieces of the unfinished line. */
  get pieceCount(): number {
    return this.parts.length;
  }

  /** Size of the unfinished line. */
  get unfinishedBytes(): number {
    return this.byteCount;
  }

  /** The lines that this piece completes, or null when one is too long: what follows cannot be read then. */
  push(piece: Buffer): string[] | null {
    const lines: string[] = [];
    let from = 0;
    for (let end = piece.indexOf(NEW_LINE); end !== -1; end = piece.indexOf(NEW_LINE, from)) {
      const last = piece.subarray(from, end);
      if (this.byteCount + last.length >= this.lineBytesMax) return null;
      lines.push((this.parts.length === 0 ? last : Buffer.concat([...this.parts, last])).toString('utf8'));
      this.parts = [];
      this.byteCount = 0;
      from = end + 1;
    }
    this.keep(piece.subarray(from));
    return this.byteCount >= this.lineBytesMax ? null : lines;
  }

  private keep(part: Buffer): void {
    if (part.length === 0) return;
    // Copy, because a view would keep its whole underlying buffer alive.
    this.parts.push(Buffer.from(part));
    this.byteCount += part.length;
    if (this.parts.length > PARTS_MAX) this.parts = [Buffer.concat(this.parts)];
  }
}
