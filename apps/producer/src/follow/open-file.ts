/**
 * Reads the lines of one file from an offset, and detects when the bytes before that offset change. It neither
 * publishes nor saves state.
 */
import { type FileHandle, open } from 'node:fs/promises';
import { getBOMEncoding } from '@exodus/bytes/encoding.js';
import { binaryFormOf } from '../reader/encoding.js';
import { isUtf16, type Line, LineSplitter } from './line-splitter.js';
import { type FileFacts, isSameFile, type Place } from './rotation.js';

const CHUNK_BYTES = 262_144;
const ANCHOR_BYTES = 64;
const HEAD_BYTES = 128;

/** Bytes as they were read. The file may have changed since. */
export interface Seen {
  readonly bytes: Buffer;
  /** File offset of the first byte. */
  readonly start: number;
}

/** The last bytes before an offset. If they differ later, the file was rewritten. */
export const anchorAt = ({ bytes, start }: Seen, offset: number): Buffer =>
  bytes.subarray(Math.max(0, offset - ANCHOR_BYTES - start), offset - start);

export interface OpenFileOptions {
  readonly lineBytesMax: number;
  /** The encoding of a file without a byte order mark. */
  readonly encoding: string;
}

export class OpenFile {
  private readonly buffer = Buffer.allocUnsafe(ANCHOR_BYTES + CHUNK_BYTES);
  private splitter: LineSplitter;
  private seen: Seen;
  private size = 0;
  private largestSize = 0;
  /** Modification time at the last read. The file may since have been copied and rewritten. */
  private modifiedUnixNs: bigint;

  private constructor(
    readonly path: string,
    private readonly handle: FileHandle,
    private readonly options: OpenFileOptions,
    { offset, anchor, modifiedUnixNs }: Pick<Place, 'offset' | 'anchor' | 'modifiedUnixNs'>,
    private head: Buffer,
  ) {
    this.modifiedUnixNs = modifiedUnixNs;
    const encoding = this.encodingOf(head);
    // UTF-16 that was read as UTF-8 until now has left its offset in the middle of a line feed.
    const stepBack = isUtf16(encoding) ? offset % 2 : 0;
    this.seen = { bytes: Buffer.from(anchor.subarray(0, anchor.length - stepBack)), start: offset - anchor.length };
    this.splitter = new LineSplitter(offset - stepBack, options.lineBytesMax, encoding, this.seen.bytes);
  }

  static async open(facts: FileFacts, place: Place, options: OpenFileOptions): Promise<OpenFile> {
    const handle = await open(facts.path, 'r');
    try {
      const { dev, ino } = await handle.stat({ bigint: true });
      if (!isSameFile({ device: String(dev), inode: String(ino) }, facts))
        throw new Error(`${facts.path} was replaced while it was being opened`);
      const { buffer, bytesRead } = await handle.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0);
      const head =
        place.head.length > 0 ? Buffer.from(place.head) : buffer.subarray(0, Math.min(bytesRead, place.offset));
      return new OpenFile(facts.path, handle, options, place, head);
    } catch (error) {
      await handle.close();
      throw error;
    }
  }

  /**
   * Returns the lines completed since the last call, `quiet` if the file did not grow, or `changed` if the bytes before
   * the offset are gone or differ. One read fetches both these bytes and the new ones. With two reads, a file truncated
   * in between would pass the check and be read from its middle.
   */
  async read(): Promise<readonly Line[] | 'quiet' | 'changed'> {
    const { modifiedUnixNs } = await this.refresh();
    const offset = this.splitter.offset();
    const tail = anchorAt(this.seen, offset);
    const { bytesRead } = await this.handle.read(this.buffer, 0, tail.length + CHUNK_BYTES, offset - tail.length);
    // Lines are views of what was read, and live until the bus has them.
    const read = Buffer.from(this.buffer.subarray(0, bytesRead));
    if (!read.subarray(0, tail.length).equals(tail)) return 'changed';
    this.modifiedUnixNs = modifiedUnixNs;
    const chunk = read.subarray(tail.length);
    if (chunk.length === 0) return 'quiet';
    if (offset === 0) this.recognise(chunk);
    const lines = this.splitter.push(chunk);
    const used = this.splitter.offset() - offset;
    this.seen = { bytes: read.subarray(0, tail.length + used), start: offset - tail.length };
    if (this.head.length < HEAD_BYTES)
      this.head = Buffer.concat([this.head, this.seen.bytes.subarray(this.head.length - this.seen.start)]).subarray(
        0,
        HEAD_BYTES,
      );
    return used === 0 ? 'quiet' : lines;
  }

  /** The unfinished line, for a file that will not grow any more. */
  rest(): Line | null {
    return this.splitter.flush();
  }

  /** Goes back to the beginning, after the file was rewritten. */
  rewind(): void {
    this.seen = { bytes: Buffer.alloc(0), start: 0 };
    this.splitter = new LineSplitter(0, this.options.lineBytesMax, this.encodingOf(this.head));
    this.head = Buffer.alloc(0);
    this.largestSize = 0;
    this.modifiedUnixNs = 0n;
  }

  /** The bytes of the latest lines. */
  lastSeen(): Seen {
    return this.seen;
  }

  /** The read offset, and the bytes that identify a copy of the file. */
  place(): Omit<Place, 'device' | 'inode'> {
    const { head, modifiedUnixNs } = this;
    const offset = this.splitter.offset();
    return { offset, head, anchor: anchorAt(this.seen, offset), modifiedUnixNs };
  }

  /** The size at the latest `refresh`. */
  sizeBytes(): number {
    return this.size;
  }

  /** The largest size seen since the file was opened or rewound. */
  largestBytes(): number {
    return this.largestSize;
  }

  async refresh(): Promise<{ readonly modifiedUnixNs: bigint }> {
    const { size, mtimeNs } = await this.handle.stat({ bigint: true });
    this.size = Number(size);
    this.largestSize = Math.max(this.largestSize, this.size);
    return { modifiedUnixNs: mtimeNs };
  }

  close(): Promise<void> {
    return this.handle.close();
  }

  /** Detects the format from the first bytes. Leading NULs are left by truncation and indicate no encoding. */
  private recognise(chunk: Buffer): void {
    const form = binaryFormOf(chunk);
    if (form !== null) throw new Error(`${this.path} is ${form}: only text can be followed`);
    if (chunk[0] !== 0 || chunk[1] !== 0)
      this.splitter = new LineSplitter(0, this.options.lineBytesMax, this.encodingOf(chunk));
  }

  /** Lines are decoded one by one, so the mark at the beginning of the file must be applied to each. */
  private encodingOf(head: Buffer): string {
    return getBOMEncoding(head) ?? this.options.encoding;
  }
}
