import { createHash } from 'node:crypto';
import type { Newcomer } from '@muster/raft-group';

/** The id of the group with these founders. Every release must compute the same one. */
export function clusterIdOf(cluster: string, members: readonly Pick<Newcomer, 'nodeId' | 'storeId'>[]): string {
  const stores = members
    .toSorted((a, b) => (a.nodeId < b.nodeId ? -1 : 1))
    .map(({ nodeId, storeId }) => [nodeId, storeId]);
  const hex = createHash('sha256')
    .update(JSON.stringify([cluster, stores]))
    .digest('hex');
  // Formatted as a version 8 (custom) UUID.
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-8${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}
