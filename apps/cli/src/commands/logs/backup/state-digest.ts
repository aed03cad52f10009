/** The checksum of the state in a snapshot, as coordinators compute it. */
import { createHash } from 'node:crypto';
import { sortedJsonPieces } from '@muster/contracts';

export const stateDigest = (state: object): string => createHash('sha256').update(JSON.stringify(state)).digest('hex');

/** A checksum that does not depend on the order of the keys. */
export function sortedStateDigest(state: object): string {
  const hash = createHash('sha256');
  for (const piece of sortedJsonPieces(state)) hash.update(piece);
  return hash.digest('hex');
}
