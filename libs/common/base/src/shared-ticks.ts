/**
 * Periodic work shares wake-ups by running at multiples of its period on the machine's monotonic clock.
 *
 * An idle process pays mostly for waking up with cold caches, and little for the work itself. On this grid, timers of
 * 100, 200 and 1,000 ms wake a process ten times a second instead of sixteen, and processes run one after the other.
 */

/** Timers count whole milliseconds, and may fire this much before their time. */
const EARLY_MS = 2;

/** The first multiple of `periodMs` after `nowMs`, except one that a timer has just fired for. */
const nextTickMs = (periodMs: number, nowMs: number): number =>
  (Math.floor((nowMs + EARLY_MS) / periodMs) + 1) * periodMs;

/** The delay to give a timer for `nextTickMs`, in whole milliseconds. */
export const untilTickMs = (periodMs: number, nowMs: number): number => nextTickMs(periodMs, nowMs) - Math.floor(nowMs);

/** A timer that is armed for one tick at a time. */
export class TickTimer {
  private timer: NodeJS.Timeout | undefined;
  /** Captured at the start: a tick scheduled on the fake timers of an application's test would never fire. */
  private readonly clock = { setTimeout, clearTimeout, hrtime: process.hrtime };

  constructor(
    private readonly wake: () => void,
    private readonly holdsProcess = true,
  ) {}

  /** The current time on the timer's clock. */
  nowMs(): number {
    return Number(this.clock.hrtime.bigint()) / 1e6;
  }

  /** Returns the time at which the tick is due. */
  arm(periodMs: number): number {
    const nowMs = this.nowMs();
    this.timer = this.clock.setTimeout(this.wake, untilTickMs(periodMs, nowMs));
    if (!this.holdsProcess) this.timer.unref();
    return nextTickMs(periodMs, nowMs);
  }

  cancel(): void {
    this.clock.clearTimeout(this.timer);
  }
}
