/**
 * Periodic work shares wake-ups by running at multiples of its period on the machine's monotonic clock.
 *
 * An idle process pays mostly for waking up with cold caches, and little for the work itself. On this grid, timers of
 * 100, 200 and 1,000 ms wake a process ten times a second instead of sixteen, and processes run one after the other.
 */

/** Timers count whole milliseconds, and may fire this much before their time. */
const EARLY_MS = 2;

/** The first multiple of `periodMs` after `nowMs`, except one that a timer has just fired for. */
export const nextTickMs = (periodMs: number, nowMs: number): number =>
  (Math.floor((nowMs + EARLY_MS) / periodMs) + 1) * periodMs;

/** The delay to give a timer for `nextTickMs`, in whole milliseconds. */
export const untilTickMs = (periodMs: number, nowMs: number): number => nextTickMs(periodMs, nowMs) - Math.floor(nowMs);
