/**
 * Members that were replaced under another name, such as a pod or a spot instance, are dropped sooner. Applies from
 * state version 2.
 *
 * A member counts as replaced when its service has as many HEALTHY members as were in service just before it went,
 * itself included, and at least one. Members that go in one log entry, or within `replacedAfterMs` of each other, count
 * as one loss: all use the number from before the first.
 *
 * From state version 3, a member that has LEFT needs no successor: one HEALTHY member of its service is enough. That does
 * not apply where `reapAfterMs` was changed, since an operator has then said how long members stay listed.
 */
import { isGone, type Member } from './member.js';
import { type MembershipRules, REAP_AFTER_MS_DEFAULT } from './rules.js';

/** The conditions for a DOWN or LEFT member to count as replaced. */
export interface Replacement {
  /** How many members of its service must be HEALTHY, and how many are. */
  readonly needed: number;
  readonly healthy: number;
  /** The earliest time at which it counts as replaced. Agreed time, milliseconds. */
  readonly fromMs: number;
  /** False if the member left gracefully, so that its service may stay smaller. */
  readonly needsSuccessor: boolean;
}

/** Counts those members of one service that are in service, or were before the loss that is going on. */
export function strengthOf(
  members: Iterable<Member>,
  { replacedAfterMs = 0 }: MembershipRules,
  agreedMs: number,
): number {
  let inService = 0;
  let before = 0;
  for (const { record, standing, gone } of members) {
    if (record.excluded !== undefined) continue;
    if (record.status === 'DOWN' && gone !== undefined && agreedMs - gone.atMs < replacedAfterMs)
      before = Math.max(before, gone.strength);
    const status = standing ?? record.status;
    if (status === 'HEALTHY' || status === 'DEGRADED' || status === 'LEAVING') inService += 1;
  }
  return Math.max(inService, before);
}

/** Null if only time removes the member, as when it is evicted or cordoned: the operator action would be lost. */
export function replacementOf(
  { record, gone, isEvicted }: Member,
  healthy: number,
  { replacedAfterMs, reapAfterMs }: MembershipRules,
  stateVersion: number,
): Replacement | null {
  if (!isGone(record.status) || gone === undefined || replacedAfterMs === undefined) return null;
  if (isEvicted || record.marks.includes('cordoned')) return null;
  const needsSuccessor = stateVersion < 3 || record.status !== 'LEFT' || reapAfterMs !== REAP_AFTER_MS_DEFAULT;
  return {
    needed: needsSuccessor ? Math.max(1, gone.strength) : 1,
    healthy,
    needsSuccessor,
    fromMs: gone.atMs + replacedAfterMs,
  };
}

export function isReplaced(replacement: Replacement | null, agreedMs: number): replacement is Replacement {
  return replacement !== null && replacement.healthy >= replacement.needed && agreedMs >= replacement.fromMs;
}

/** When a DOWN or LEFT member will be forgotten, if nothing changes. */
export interface Forgetting {
  readonly atUnixMs: number;
  /**
   * HEALTHY members of its service: how many are needed to forget it sooner, and how many exist. Null if only time
   * counts.
   */
  readonly others: { readonly needed: number; readonly healthy: number } | null;
}

/** `unixMs` converts agreed time to wall time. `atUnixMs`: when time alone removes the member. */
export function forgettingOf(
  replacement: Replacement | null,
  atUnixMs: number,
  unixMs: (agreedMs: number) => number,
): Forgetting {
  if (replacement === null) return { atUnixMs, others: null };
  const { needed, healthy, fromMs, needsSuccessor } = replacement;
  const isFull = healthy >= needed;
  return {
    atUnixMs: isFull ? Math.min(atUnixMs, unixMs(fromMs)) : atUnixMs,
    others: isFull && !needsSuccessor ? null : { needed, healthy },
  };
}
