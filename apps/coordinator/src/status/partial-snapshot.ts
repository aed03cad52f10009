/**
 * A snapshot with only the members that a reader does not know yet. Pure.
 *
 * When a leader dies, its gateways turn to the other coordinators, just as those elect a new one. For 10,000 members, a
 * whole snapshot would then keep both sides busy for some tenths of a second to say that almost nothing has changed.
 */
import { clusterPart, type Cursor } from '@muster/cluster-api';
import type { WatchMessage } from '@muster/contracts';
import type { Membership } from '@muster/membership';
import type { Stamp } from '../leader/reads.js';
import type { Views } from './views.js';

/** Smaller snapshots cost little, and bring fresh readings. A partial one is written at once, so it has the same limit. */
const MEMBERS_MAX = 1000;

interface Source {
  readonly founding: string | null;
  readonly membership: Pick<Membership, 'size' | 'index' | 'forgottenIndex' | 'changesAfter' | 'member'>;
}

/** Null if a full snapshot is needed, or would be no more expensive. */
export function partialSnapshot(
  { founding, membership }: Source,
  views: Pick<Views, 'head' | 'membershipOf'>,
  known: Cursor,
  stamp?: Stamp,
): Extract<WatchMessage, { kind: 'snapshot' }> | null {
  if (membership.size <= MEMBERS_MAX || founding === null || known.cluster !== clusterPart(founding)) return null;
  // The reader may already have part of the next entry, so this coordinator must have applied that entry too.
  if (known.index < membership.forgottenIndex || known.index >= membership.index) return null;
  const changed = new Set<string>();
  for (const change of membership.changesAfter(known.index, Number.MAX_SAFE_INTEGER))
    if (change.kind !== 'brake') changed.add(change.kind === 'removed' ? change.nodeId : change.member.nodeId);
  if (changed.size > MEMBERS_MAX) return null;
  const records = [...changed].flatMap((nodeId) => membership.member(nodeId)?.record ?? []);
  const removed = [...changed].filter((nodeId) => membership.member(nodeId) === undefined);
  return {
    kind: 'snapshot',
    status: { ...views.head(stamp), membership: views.membershipOf(records) },
    partial: { removed, memberCount: membership.size },
  };
}
