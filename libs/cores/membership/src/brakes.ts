/**
 * Brakes protect members that fell silent together from being declared dead for silence. After the hold, one member per
 * zone may be removed every sixth of the hold. From state version 2, hung members are limited in the same way,
 * separately from unreachable ones. The proposer, which sees the beats, decides when to engage and release a brake.
 */
import type { Brake, MemberRecord, Reason } from '@muster/contracts';
import type { BrakeCommand } from './command.js';
import { invariant } from './invariant.js';
import { isGone } from './member.js';

/** After the hold, how many members of one zone may be removed per `holdMs`. */
const REMOVALS_PER_HOLD = 6;

/** A brake as plain data, for snapshots. All times except `sinceUnixMs` are agreed times. */
export interface BrakeState {
  readonly zone: string | null;
  readonly reason: string;
  readonly reasonFacts: Reason;
  readonly sinceUnixMs: number;
  readonly holdMs: number;
  readonly covered: readonly { readonly nodeId: string; readonly sinceMs: number }[];
  readonly removals: readonly Removal[];
  /** Removals of hung members. Absent: none. */
  readonly stillRemovals?: readonly Removal[];
}

type WordedBrake = Omit<BrakeCommand, 'reason'> & Pick<BrakeState, 'reason' | 'reasonFacts'>;

interface Removal {
  readonly zone: string;
  readonly atMs: number;
}

/** Brakes protect only members that could be declared dead for silence. */
export function isProtectable(record: MemberRecord | undefined, zone: string | null): boolean {
  if (record === undefined || isGone(record.status) || record.status === 'LEAVING') return false;
  return zone === null || record.zone === zone;
}

/** The kinds of removal, each with its own rate limit. */
export type Turn = 'unreachable' | 'still';

interface Held extends Omit<BrakeState, 'covered' | 'removals' | 'stillRemovals'> {
  /** Since when each member is protected. */
  readonly covered: Map<string, number>;
  /** When the last member of a zone was removed in spite of the brake. */
  readonly removals: Readonly<Record<Turn, Map<string, number>>>;
}

export interface Barrier {
  readonly zone: string | null;
  /** Agreed time. Milliseconds. */
  readonly untilMs: number;
}

export class Brakes {
  private readonly held = new Map<string | null, Held>();
  /** Sorted members and the first hold of each brake, kept until one changes: a brake may protect thousands. */
  private readonly summaries = new Map<string | null, { readonly nodeIds: string[]; readonly firstMs: number }>();

  constructor(states: readonly BrakeState[] = []) {
    for (const { covered, removals, stillRemovals = [], ...state } of states) {
      this.held.set(state.zone, {
        ...state,
        covered: new Map(covered.map(({ nodeId, sinceMs }) => [nodeId, sinceMs])),
        removals: { unreachable: timesOf(removals), still: timesOf(stillRemovals) },
      });
    }
  }

  /** Adds the `nodeIds` that the brake does not protect yet. Returns null if there are none. */
  engage(command: WordedBrake, nodeIds: readonly string[], agreedMs: number): 'engaged' | 'grown' | null {
    const { zone, reason, reasonFacts, holdMs, atUnixMs } = command;
    const before = this.held.get(zone);
    const added = nodeIds.filter((nodeId) => before?.covered.has(nodeId) !== true);
    if (added.length === 0) return null;
    this.summaries.delete(zone);
    const covered = before?.covered ?? new Map<string, number>();
    // Each member has its own hold: a late one neither delays the others nor is removed with them.
    for (const nodeId of added) covered.set(nodeId, agreedMs);
    this.held.set(zone, {
      zone,
      reason,
      reasonFacts,
      holdMs,
      sinceUnixMs: before?.sinceUnixMs ?? atUnixMs,
      covered,
      removals: before?.removals ?? { unreachable: new Map<string, number>(), still: new Map<string, number>() },
    });
    return before === undefined ? 'engaged' : 'grown';
  }

  has(zone: string | null): boolean {
    return this.held.has(zone);
  }

  covers(nodeId: string): boolean {
    return [...this.held.values()].some(({ covered }) => covered.has(nodeId));
  }

  release(zone: string | null): void {
    this.summaries.delete(zone);
    this.held.delete(zone);
  }

  /** Zones of the brakes that protect nobody but this member: they end when it leaves them. */
  heldOnlyFor(nodeId: string): (string | null)[] {
    return [...this.held.values()]
      .filter(({ covered }) => covered.size === 1 && covered.has(nodeId))
      .map(({ zone }) => zone);
  }

  /** Ends the protection of a member that recovered, left or was declared dead. */
  leave(nodeId: string): void {
    for (const { zone, covered } of this.held.values()) if (covered.delete(nodeId)) this.summaries.delete(zone);
  }

  /** What keeps a member from being declared dead for silence at that time; null when nothing does. */
  barrier(nodeId: string, memberZone: string, turn: Turn, agreedMs: number): Barrier | null {
    let barrier: Barrier | null = null;
    for (const { zone, holdMs, covered, removals } of this.held.values()) {
      const sinceMs = covered.get(nodeId);
      if (sinceMs === undefined) continue;
      const untilMs = Math.max(
        sinceMs + holdMs,
        (removals[turn].get(memberZone) ?? -Infinity) + holdMs / REMOVALS_PER_HOLD,
      );
      if (agreedMs < untilMs && untilMs > (barrier?.untilMs ?? -Infinity)) barrier = { zone, untilMs };
    }
    return barrier;
  }

  /** Records the removal of a protected member, so that the next one in its zone must wait. */
  removed(nodeId: string, memberZone: string, turn: Turn, agreedMs: number): void {
    for (const { covered, removals } of this.held.values())
      if (covered.has(nodeId)) removals[turn].set(memberZone, agreedMs);
  }

  /** The public view of an active brake. `unixMs` converts agreed time to wall time. */
  view(zone: string | null, unixMs: (agreedMs: number) => number): Brake {
    const held = this.held.get(zone);
    invariant(held !== undefined, 'only a brake that holds is shown', { zone });
    const { reason, reasonFacts, sinceUnixMs, holdMs, covered } = held;
    const summary = this.summaries.get(zone) ?? {
      nodeIds: [...covered.keys()].sort(),
      firstMs: [...covered.values()].reduce((firstMs, sinceMs) => Math.min(firstMs, sinceMs), Infinity),
    };
    this.summaries.set(zone, summary);
    return {
      zone,
      reason,
      reasonFacts,
      sinceUnixMs,
      holdsUntilUnixMs: unixMs(summary.firstMs + holdMs),
      nodeIds: summary.nodeIds,
    };
  }

  /** Zones with a brake, the cluster (null) first. */
  zones(): (string | null)[] {
    return [...this.held.keys()].sort((a, b) => (a === b ? 0 : a === null || (b !== null && a < b) ? -1 : 1));
  }

  snapshot(): BrakeState[] {
    return [...this.held.values()].map(({ covered, removals, ...state }) => ({
      ...state,
      covered: [...covered].map(([nodeId, sinceMs]) => ({ nodeId, sinceMs })),
      removals: removalsOf(removals.unreachable),
      ...(removals.still.size === 0 ? {} : { stillRemovals: removalsOf(removals.still) }),
    }));
  }
}

const timesOf = (removals: readonly Removal[]): Map<string, number> =>
  new Map(removals.map(({ zone, atMs }) => [zone, atMs]));
const removalsOf = (times: ReadonlyMap<string, number>): Removal[] =>
  [...times].map(([zone, atMs]) => ({ zone, atMs }));
