/** Keeps the beginning of an answer until that answer ends, and returns it as its client reads it. */
import { createRequire } from 'node:module';
import { safely } from '../hooks/guards.js';

/** Returns undefined for an unknown encoding. Each decoder ends with a flush, so that it accepts a body that was cut. */
function decode(body: Buffer, encoding: string, maxOutputLength: number): Buffer | undefined {
  // zlib is loaded only here, because it takes memory and few programs need it.
  const zlib = createRequire(import.meta.url)('node:zlib') as typeof import('node:zlib');
  const { Z_SYNC_FLUSH, BROTLI_OPERATION_FLUSH, ZSTD_e_flush } = zlib.constants;
  switch (encoding) {
    case 'gzip':
    case 'deflate':
      return zlib.unzipSync(body, { finishFlush: Z_SYNC_FLUSH, maxOutputLength });
    case 'br':
      return zlib.brotliDecompressSync(body, { finishFlush: BROTLI_OPERATION_FLUSH, maxOutputLength });
    case 'zstd':
      return zlib.zstdDecompressSync(body, { finishFlush: ZSTD_e_flush, maxOutputLength });
    default:
      return undefined;
  }
}

/** No more than this is kept of an answer, or decoded from it. */
export const ANSWER_BYTES_MAX = 1_000_000;

export class AnswerBody {
  /** True if more was sent than is kept. */
  isCut = false;
  private readonly pieces: (string | Buffer)[] = [];
  private length = 0;

  /** `encoding` is the answer's `Content-Encoding`, and is empty if it has none. */
  constructor(
    private readonly encoding: string,
    private readonly lengthMax = ANSWER_BYTES_MAX,
  ) {}

  add(piece: string | Buffer): void {
    const room = this.lengthMax - this.length;
    this.isCut ||= piece.length > room;
    if (room <= 0) return;
    const kept = !this.isCut ? piece : typeof piece === 'string' ? piece.slice(0, room) : piece.subarray(0, room);
    this.pieces.push(kept);
    this.length += kept.length;
  }

  /** Returns undefined if the body cannot be decoded, or decodes to more than the limit. */
  read(): string | undefined {
    const { pieces, encoding } = this;
    if (encoding === '' && pieces.length <= 1) return pieces[0]?.toString() ?? '';
    const body = Buffer.concat(pieces.map((piece) => (typeof piece === 'string' ? Buffer.from(piece) : piece)));
    return encoding === '' ? body.toString() : safely(() => decode(body, encoding, this.lengthMax)?.toString());
  }
}
