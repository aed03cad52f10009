/**
 * Compresses and decompresses record batches by Kafka's codec number.
 *
 * Output is bounded, because a one-megabyte batch may expand to gigabytes. Each library is loaded on first use.
 */
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import zlib from 'node:zlib';
import type { CompressionCodecs } from 'kafkajs';
import { type Compression, COMPRESSIONS } from '../../shared/kafka-options.js';
import { lz4BytesMax, snappyBlocks } from './packed-sizes.js';

/** Limit for one decompressed batch, about thirty times what producers send. Bytes. */
export const UNPACKED_BYTES_MAX = 32 * 1024 * 1024;

/** This process cannot read the codec at all, whatever is in the batch. */
export class CodecMissing extends Error {
  override readonly name = 'CodecMissing';
}

interface Codec {
  pack: (bytes: Buffer) => Promise<Buffer>;
  unpack: (bytes: Buffer) => Promise<Buffer>;
}

const require = createRequire(import.meta.url);
const limit = { maxOutputLength: UNPACKED_BYTES_MAX };

function load<T>(codec: Compression, name: string): T {
  try {
    return require(name) as T;
  } catch (error) {
    throw new CodecMissing(
      `'${codec}' needs the package '${name}' with its part for ${process.platform}-${process.arch}: install with optional packages, or use another codec`,
      { cause: error },
    );
  }
}

function zstd(): Codec {
  if (typeof zlib.zstdDecompress !== 'function')
    throw new CodecMissing(`'zstd' needs Node 22.15 or later, this is ${process.versions.node}: use another codec`);
  const [pack, unpack] = [promisify(zlib.zstdCompress), promisify(zlib.zstdDecompress)];
  return { pack: (bytes) => pack(bytes), unpack: (bytes) => unpack(bytes, limit) };
}

const gzip = promisify(zlib.gzip);
const gunzip = promisify(zlib.gunzip);

const CODECS: Readonly<Record<Exclude<Compression, 'none'>, () => Codec>> = {
  gzip: () => ({ pack: (bytes) => gzip(bytes), unpack: (bytes) => gunzip(bytes, limit) }),
  snappy: () => {
    const { compress, uncompress } = load<typeof import('snappy')>('snappy', 'snappy');
    return {
      pack: (bytes) => compress(bytes),
      unpack: async (bytes) => {
        const blocks = snappyBlocks(bytes, UNPACKED_BYTES_MAX).map((block) => uncompress(block, { asBuffer: true }));
        return Buffer.concat((await Promise.all(blocks)) as Buffer[]);
      },
    };
  },
  lz4: () => {
    const { compressFrame, decompressFrame } = load<typeof import('lz4-napi')>('lz4', 'lz4-napi');
    return {
      pack: (bytes) => compressFrame(bytes),
      unpack: (bytes) => {
        lz4BytesMax(bytes, UNPACKED_BYTES_MAX);
        return decompressFrame(bytes);
      },
    };
  },
  zstd,
};

const loaded = new Map<Compression, Codec>();

/** Throws `CodecMissing` when this process cannot use it. */
export function codecOf(compression: Exclude<Compression, 'none'>): Codec {
  const known = loaded.get(compression) ?? CODECS[compression]();
  loaded.set(compression, known);
  return known;
}

/** Decompresses with the codec that the batch names. */
export async function unpack(codecNumber: number, bytes: Buffer): Promise<Buffer> {
  const compression = COMPRESSIONS[codecNumber];
  if (compression === undefined) throw new RangeError(`codec ${codecNumber} is none of Kafka's`);
  return compression === 'none' ? bytes : codecOf(compression).unpack(bytes);
}

/** Registers the codecs with kafkajs, for writing and for reading older formats. */
export function teachCodecs(codecs: typeof CompressionCodecs): void {
  for (const [number, compression] of COMPRESSIONS.entries()) {
    if (compression === 'none') continue;
    codecs[number as keyof typeof CompressionCodecs] = () => ({
      compress: ({ buffer }: { buffer: Buffer }) => codecOf(compression).pack(buffer),
      decompress: (bytes: Buffer) => codecOf(compression).unpack(bytes),
    });
  }
}
