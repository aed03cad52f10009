/** This file holds the numbers that decide when partitions count as held by no member, each with its reason. */

/**
 * The members of a group must have held all its partitions for `leastMs` before a gap counts, because consumers without
 * an agent may start a little later. A group that was seen to share its partitions must be whole for `timesShared` as
 * long as it was shared, and for `mostMs` at most, so that those consumers may pause.
 */
export const WHOLE = { leastMs: 60_000, timesShared: 10, mostMs: 86_400_000 };

/** A gap must be certain for this long, so that somebody may look into a topic with a console consumer. */
export const GAP_LASTING_MS = 30_000;

/**
 * A consumer that has ended may own partitions until its session ends. At least this long is allowed, because a process
 * may also go on consuming after its agent has left.
 */
export const DEPARTURE_MS_MIN = 60_000;

/** Agents repeat their assignments every 5 s, so a report of this age has missed two turns. */
export const ASSIGNMENT_FRESH_MS = 15_000;

/**
 * While a group has no consumer with an agent, its problem stays for `openMs`, which outlasts a restart of all members.
 * What was learned about it stays for `keptMs`.
 */
export const VACANT = { openMs: 120_000, keptMs: 3_600_000 };
