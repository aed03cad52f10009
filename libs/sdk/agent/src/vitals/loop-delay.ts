/**
 * Measures how late the event loop of the thread that made it runs.
 *
 * Wake-ups are most of what an idle agent costs, so this one timer also shows the worker that the loop moves;
 * `monitorEventLoopDelay` would be a second one.
 */
import { performance } from 'node:perf_hooks';
import { TickTimer } from '@muster/base';
import { busyMsAt, noteTick } from '../runtime/stalls.js';
import { sampleOf, TICK_MS } from './loop-sample.js';

/** Enough for the longest heartbeat interval. */
const SAMPLES_MAX = 1200;

export class LoopDelay {
  private delaysMs: number[] = [];
  /** `busyMsAt` the last tick; null before the first, which only starts the measurement. */
  private busyMs: number | null = null;
  private periodMs = TICK_MS;
  private readonly timer = new TickTimer(() => this.tick(), false);
  private dueMs = this.timer.arm(this.periodMs);

  /** `onTick` gets the time at which the next tick is due, and how long the loop has been idle since its start. */
  constructor(private readonly onTick?: (dueMs: number, idleMs: number) => void) {}

  /**
   * 99th percentile since the last call, in milliseconds; begins a new window. `lateMs` is how late the caller itself
   * came.
   */
  take(lateMs: number): number {
    // A delay that ends with this very call belongs to this window, and not to the next one too.
    if (this.timer.nowMs() >= this.dueMs) {
      this.timer.cancel();
      this.tick();
    }
    const sorted = this.delaysMs.toSorted((a, b) => a - b);
    const measuredMs = sorted[Math.ceil(sorted.length * 0.99) - 1] ?? 0;
    this.delaysMs = [];
    return Math.round(Math.max(0, lateMs, measuredMs) * 1000) / 1000;
  }

  close(): void {
    this.timer.cancel();
    // `take` must not arm the timer again.
    this.dueMs = Number.POSITIVE_INFINITY;
    noteTick(performance.now(), Infinity);
  }

  private tick(): void {
    const nowMs = this.timer.nowMs();
    const busyMs = busyMsAt(nowMs);
    if (this.busyMs !== null) this.sample(nowMs - this.dueMs, busyMs - this.busyMs);
    this.busyMs = busyMs;
    this.dueMs = this.timer.arm(this.periodMs);
    noteTick(performance.now(), this.dueMs - nowMs);
    this.onTick?.(this.dueMs, nowMs - busyMs);
  }

  private sample(lateMs: number, busyMs: number): void {
    const { delayMs, nextPeriodMs } = sampleOf({ periodMs: this.periodMs, lateMs, busyMs });
    if (this.delaysMs.length < SAMPLES_MAX) this.delaysMs.push(delayMs);
    this.periodMs = nextPeriodMs;
  }
}
