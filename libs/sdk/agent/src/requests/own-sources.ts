/** Reads the program's own source files, a little at a time: its main file, and CommonJS files outside `node_modules`. */
import { closeSync, openSync, readSync } from 'node:fs';
import { safely } from '../hooks/guards.js';
import { loadedFiles } from '../hooks/libraries.js';

const CHUNK_BYTES = 65_536;
/** Longer than a literal that matters, so that none is lost between two chunks. */
const OVERLAP_BYTES = 128;
const CHUNKS_PER_CALL = 64;
const CHUNKS_MAX = 4096;
const OWN_SOURCE = /^(?!.*node_modules).*\.[cm]?[jt]sx?$/;

export class OwnSources {
  /** Where each file continues; null after its end. */
  private readonly offsets = new Map<string, number | null>();
  private chunkCount = 0;

  constructor(private readonly files = (): string[] => [process.argv[1] ?? '', ...loadedFiles()]) {}

  /** Each call continues where the last one stopped. */
  *next(): Generator<string> {
    const chunksMax = Math.min(this.chunkCount + CHUNKS_PER_CALL, CHUNKS_MAX);
    for (const file of this.files().filter((one) => OWN_SOURCE.test(one)))
      while (this.offsets.get(file) !== null && this.chunkCount < chunksMax) {
        const offset = this.offsets.get(file) ?? 0;
        const code = safely(() => chunkOf(file, offset)) ?? '';
        this.offsets.set(file, code.length < CHUNK_BYTES ? null : offset + CHUNK_BYTES - OVERLAP_BYTES);
        this.chunkCount += 1;
        yield code;
      }
  }
}

function chunkOf(file: string, position: number): string {
  const descriptor = openSync(file, 'r');
  try {
    const bytes = Buffer.allocUnsafe(CHUNK_BYTES);
    return bytes.toString('latin1', 0, readSync(descriptor, bytes, { position }));
  } finally {
    closeSync(descriptor);
  }
}
