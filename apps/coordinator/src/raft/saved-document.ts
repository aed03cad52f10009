/** Serialises a backup. It may be very large, so the work is spread over many turns of the event loop. */
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { type SavedState, sortedJsonPieces } from '@muster/contracts';
import { takeSnapshot } from '@muster/raft-node';
import { encodePieces } from '@muster/replicated-log';

/** Bytes hashed per turn of the event loop. */
const DIGESTED_BYTES = 1024 * 1024;
/** Characters sorted and hashed per turn. */
const SORTED_CHARS = 64 * 1024;

export type SavedFacts = Omit<SavedState, 'digest' | 'sortedDigest' | 'state'>;

/** The JSON of a saved state. `state`: nothing in it may change while it is written. */
export async function savedDocument(facts: SavedFacts, state: object): Promise<Readable> {
  const data = await bytesOf(state);
  const head = JSON.stringify({ ...facts, digest: await digestOf(data), sortedDigest: await sortedDigestOf(state) });
  return Readable.from(
    [
      Buffer.from(`${head.slice(0, -1)},"state":`),
      Buffer.from(data.buffer, data.byteOffset, data.byteLength),
      Buffer.from('}'),
    ],
    { objectMode: false },
  );
}

/** Whether `state` is the one that was saved, with its keys in any order. */
export async function isAsSaved(state: object, { digest, sortedDigest }: SavedState): Promise<boolean> {
  if ((await digestOf(await bytesOf(state))) === digest) return true;
  return sortedDigest !== undefined && (await sortedDigestOf(state)) === sortedDigest;
}

async function sortedDigestOf(state: object): Promise<string> {
  const hash = createHash('sha256');
  let chars = 0;
  for (const piece of sortedJsonPieces(state)) {
    hash.update(piece);
    chars += piece.length;
    if (chars < SORTED_CHARS) continue;
    chars = 0;
    await new Promise((resolve) => setImmediate(resolve));
  }
  return hash.digest('hex');
}

async function bytesOf(state: object): Promise<Uint8Array> {
  const taken = await takeSnapshot(encodePieces(state), () => false);
  return taken?.data ?? new Uint8Array(0);
}

async function digestOf(data: Uint8Array): Promise<string> {
  const hash = createHash('sha256');
  for (let offset = 0; offset < data.byteLength; offset += DIGESTED_BYTES) {
    hash.update(data.subarray(offset, offset + DIGESTED_BYTES));
    await new Promise((resolve) => setImmediate(resolve));
  }
  return hash.digest('hex');
}
