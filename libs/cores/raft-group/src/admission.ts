/** Decides the leader's answer to a join request. */
import type { RaftJoin } from '@muster/contracts';
import { type Directory, entryRefusal, isAt, peerNamed } from './directory.js';

export type Admission =
  /** The node is already a member, at this address. */
  | { readonly kind: 'known' }
  | { readonly kind: 'enter' }
  /** The node's disk was wiped: its old store must be removed before it can join again. */
  | { readonly kind: 'bury'; readonly storeId: string }
  | { readonly kind: 'later'; readonly reason: string }
  | { readonly kind: 'refuse'; readonly reason: string };

/** `isInTouch`: the leader has had recent contact with the known member of that name. */
export function admissionOf(directory: Directory, cluster: string, request: RaftJoin, isInTouch: boolean): Admission {
  const { nodeId, storeId } = request;
  if (request.cluster !== cluster)
    return {
      kind: 'refuse',
      reason: `'${nodeId}' belongs to the cluster '${request.cluster}', this one is '${cluster}': correct cluster.name or cluster.coordinators`,
    };
  if (directory.tombstones.includes(storeId)) return { kind: 'refuse', reason: entryRefusal(directory, request) ?? '' };
  const named = peerNamed(directory, nodeId);
  if (named !== null && named.storeId !== storeId) return ofAnotherStore(named, request, isInTouch);
  const refusal = entryRefusal(directory, request);
  if (refusal !== null) return { kind: 'refuse', reason: refusal };
  return named !== null && isAt(named, request) ? { kind: 'known' } : { kind: 'enter' };
}

function ofAnotherStore(
  named: { readonly storeId: string; readonly leaving: boolean; readonly raftUrl: string },
  { nodeId }: RaftJoin,
  isInTouch: boolean,
): Admission {
  if (named.leaving)
    return {
      kind: 'later',
      reason: `'${nodeId}' comes with a new store, and the member with the store ${named.storeId} is still being removed`,
    };
  if (isInTouch)
    return {
      kind: 'refuse',
      reason: `'${nodeId}' is running at ${named.raftUrl} with the store ${named.storeId}: give each coordinator its own node.id`,
    };
  return { kind: 'bury', storeId: named.storeId };
}
