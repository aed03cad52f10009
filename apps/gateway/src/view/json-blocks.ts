/**
 * A long JSON list, kept as bytes in blocks. Only blocks with a changed item are serialised and compressed again.
 *
 * Deflate streams that end with a flush can be joined (RFC 1951, 3.2.4), so the compressed blocks form one ordinary
 * gzip body together with a beginning that differs in every response.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { promisify } from 'node:util';
import { constants, crc32, deflateRaw, deflateRawSync } from 'node:zlib';

/** A block is serialised in one turn of the event loop, so this bounds the delay of other requests. */
const BLOCK_ITEMS = 250;
/** Magic number, method deflate, no flags, no time, unknown system (RFC 1952, 2.3). */
const GZIP_HEADER = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff]);
const UNFINISHED = { level: 2, finishFlush: constants.Z_SYNC_FLUSH, chunkSize: 32 * 1024 };
const deflate = promisify(deflateRaw);

interface Block<T> {
  readonly items: readonly T[];
  readonly plain: Buffer;
  deflated?: Promise<Buffer>;
}

export interface JsonList<T> {
  /** The text before the first item. */
  readonly opening: string;
  /** Compared by identity: a changed item must be a new object. */
  readonly items: readonly T[];
  readonly closing: string;
}

export class JsonBlocks<T> {
  /** When `encode` was last called. */
  encodedAtMs = Number.NEGATIVE_INFINITY;
  private wasGzip = false;
  private readonly kept: Block<T>[] = [];

  /** `collect` puts items into an array or an object, like the one that `opening` begins. */
  constructor(private readonly collect: (items: readonly T[]) => object) {}

  /** The parts of the body, in order. */
  async encode({ opening, items, closing }: JsonList<T>, isGzip: boolean): Promise<readonly Buffer[]> {
    this.encodedAtMs = performance.now();
    this.wasGzip = isGzip;
    const blocks = await this.blocksOf(items, isGzip);
    const plain = [Buffer.from(opening), ...blocks.map((block) => block.plain), Buffer.from(closing)];
    if (!isGzip) return plain;
    const middle = await Promise.all(blocks.map(deflated));
    return [GZIP_HEADER, deflateRawSync(opening, UNFINISHED), ...middle, deflateRawSync(closing), gzipTrailer(plain)];
  }

  /** Does the work of the next `encode` in advance, if that gets the same items. */
  async prepare(items: readonly T[]): Promise<void> {
    await this.blocksOf(items, this.wasGzip);
  }

  private async blocksOf(items: readonly T[], isGzip: boolean): Promise<readonly Block<T>[]> {
    const blocks: Block<T>[] = [];
    for (let index = 0; index * BLOCK_ITEMS < items.length; index++) {
      const before = this.kept[index];
      const block = this.blockOf(index, items.slice(index * BLOCK_ITEMS, (index + 1) * BLOCK_ITEMS));
      blocks.push(block);
      // Node's thread pool compresses this block while the next one is serialised.
      if (isGzip) void deflated(block);
      if (block !== before) await nextTurn();
    }
    this.kept.splice(blocks.length);
    return blocks;
  }

  private blockOf(index: number, items: readonly T[]): Block<T> {
    const kept = this.kept[index];
    if (kept?.items.length === items.length && kept.items.every((item, at) => item === items[at])) return kept;
    const bytes = Buffer.from(JSON.stringify(this.collect(items)));
    // The block's own brackets are dropped. A comma joins it to the previous block.
    bytes.write(',');
    return (this.kept[index] = { items, plain: bytes.subarray(index === 0 ? 1 : 0, -1) });
  }
}

/** A `collect` for the `membership` of a status. */
export const byName = (members: readonly { readonly nodeId: string }[]): object =>
  Object.fromEntries(members.map((member) => [member.nodeId, member]));

export const lengthOf = (parts: readonly Buffer[]): number => parts.reduce((sum, { length }) => sum + length, 0);

const deflated = (block: Block<unknown>): Promise<Buffer> => (block.deflated ??= deflate(block.plain, UNFINISHED));

function gzipTrailer(plain: readonly Buffer[]): Buffer {
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(plain.reduce((sum, part) => crc32(part, sum), 0));
  trailer.writeUInt32LE(lengthOf(plain), 4);
  return trailer;
}
