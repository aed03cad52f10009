/**
 * Decides which periods are known. A member without changes may have been healthy, or nobody may have been watching.
 * A Raft term has one leader, so the cluster was watched from the first to the last sighting of each term.
 */
import type { Period } from '@muster/contracts';

/** How often the current term has to be confirmed while nothing changes. */
export const CONFIRM_EVERY_MS = 60_000;
/** The longest gap between two sightings that counts as known. It allows for one interval and an election. */
const GAP_MS_MAX = 1.5 * CONFIRM_EVERY_MS;

/** The first and last sighting of a term, in an event or in a confirmation. */
export interface SeenTerm extends Period {
  /** The group of coordinators. A group that is founded anew knows nothing of the members of the old one. */
  readonly source: string;
}

/** The known parts of `period`: in order, without overlap, each with the group that was watching. */
export function coverageOf(terms: readonly SeenTerm[], period: Period, nowUnixMs: number): SeenTerm[] {
  const sorted = [...terms].sort((one, other) => one.fromUnixMs - other.fromUnixMs);
  const covered: SeenTerm[] = [];
  for (const [at, term] of sorted.entries()) {
    const nextUnixMs = Math.min(sorted[at + 1]?.fromUnixMs ?? Infinity, nowUnixMs);
    const toUnixMs = nextUnixMs - term.toUnixMs <= GAP_MS_MAX ? nextUnixMs : term.toUnixMs;
    const last = covered.at(-1);
    if (last?.source === term.source && last.toUnixMs === term.fromUnixMs)
      covered[covered.length - 1] = { ...last, toUnixMs };
    else covered.push({ ...term, toUnixMs });
  }
  return covered.map((part) => ({ ...part, ...overlapOf(part, period) })).filter((part) => lengthMs(part) > 0);
}

/** Has a negative length if the periods are apart. */
export const overlapOf = (one: Period, other: Period): Period => ({
  fromUnixMs: Math.max(one.fromUnixMs, other.fromUnixMs),
  toUnixMs: Math.min(one.toUnixMs, other.toUnixMs),
});

export const lengthMs = ({ fromUnixMs, toUnixMs }: Period): number => toUnixMs - fromUnixMs;

export const contains = ({ fromUnixMs, toUnixMs }: Period, unixMs: number): boolean =>
  fromUnixMs <= unixMs && unixMs < toUnixMs;
