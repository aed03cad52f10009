/**
 * Bounds the decompressed size from the frame headers, before a library allocates memory.
 *
 * Formats: LZ4 frame 1.6; raw snappy, and snappy blocks with the header that Java producers write.
 */
import { Buffer } from 'node:buffer';

const LZ4_MAGIC = 0x184d2204;
const LZ4_BLOCK_BYTES: Readonly<Record<number, number>> = { 4: 0x1_0000, 5: 0x4_0000, 6: 0x10_0000, 7: 0x40_0000 };
/** Maximum expansion of a compressed block. */
const LZ4_RATIO_MAX = 255;
const JAVA_SNAPPY = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0]);
const JAVA_SNAPPY_HEAD_BYTES = 16;

/** Upper bound of the decompressed size. Throws if it exceeds `bytesMax` or a frame is truncated. */
export function lz4BytesMax(packed: Buffer, bytesMax: number): number {
  let [at, sum] = [0, 0];
  while (at < packed.length) {
    if (packed.readUInt32LE(at) !== LZ4_MAGIC) throw new RangeError('the bytes are no LZ4 frame');
    const flags = packed.readUInt8(at + 4);
    const blockBytesMax = LZ4_BLOCK_BYTES[(packed.readUInt8(at + 5) >> 4) & 7];
    if (blockBytesMax === undefined) throw new RangeError('the LZ4 frame has no known size of its blocks');
    const [hasBlockSum, hasSize, hasSum, hasDictionary] = [flags & 0x10, flags & 0x08, flags & 0x04, flags & 0x01];
    at += 7 + (hasSize ? 8 : 0) + (hasDictionary ? 4 : 0);
    for (;;) {
      const word = packed.readUInt32LE(at);
      at += 4;
      if (word === 0) break;
      const length = word & 0x7fff_ffff;
      sum += word >= 0x8000_0000 ? length : Math.min(blockBytesMax, length * LZ4_RATIO_MAX);
      checkSize(sum, bytesMax);
      at += length + (hasBlockSum ? 4 : 0);
    }
    at += hasSum ? 4 : 0;
  }
  return sum;
}

/** The raw blocks, each to be unpacked by itself; throws when they claim to hold more than `bytesMax` together. */
export function snappyBlocks(packed: Buffer, bytesMax: number): Buffer[] {
  const blocks: Buffer[] = [];
  if (!packed.subarray(0, JAVA_SNAPPY.length).equals(JAVA_SNAPPY)) blocks.push(packed);
  else
    for (let at = JAVA_SNAPPY_HEAD_BYTES; at < packed.length;) {
      const end = at + 4 + packed.readUInt32BE(at);
      if (end > packed.length) throw new RangeError('the snappy blocks are cut');
      blocks.push(packed.subarray(at + 4, end));
      at = end;
    }
  let sum = 0;
  for (const block of blocks) checkSize((sum += snappyBytes(block)), bytesMax);
  return blocks;
}

/** The decompressed size that a raw block declares, as a little-endian varint. */
function snappyBytes(block: Buffer): number {
  let size = 0;
  for (let at = 0; at < 5; at++) {
    const byte = block.readUInt8(at);
    size += (byte & 0x7f) * 128 ** at;
    if (byte < 0x80) return size;
  }
  throw new RangeError('the snappy block does not say its size');
}

function checkSize(bytes: number, bytesMax: number): void {
  if (bytes > bytesMax) throw new RangeError(`unpacked it may have ${bytes} bytes, at most ${bytesMax} are taken`);
}
