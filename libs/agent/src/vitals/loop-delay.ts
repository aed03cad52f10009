/**
 * Measures how late the event loop of the thread that made it runs.
 *
 * Wake-ups are most of what an idle agent costs, so this one timer also shows the worker that the loop moves;
 * `monitorEventLoopDelay` would be a second one.
 */
import { performance } from 'node:perf_hooks';
import { nextTickMs } from '@muster/base';
import { monoMs } from '../engine/mono-clock.js';
import { sampleOf, TICK_MS } from './loop-sample.js';

/** Enough for the longest heartbeat interval. */
const SAMPLES_MAX = 1200;

/** Time that this thread has spent outside of waiting for input. Only differences have a meaning. */
const busyMsAt = (nowMs: number): number => nowMs - performance.nodeTiming.idleTime;

export class LoopDelay {
  private delaysMs: number[] = [];
  /** `busyMsAt` the last tick; null before the first, which only starts the measurement. */
  private busyMs: number | null = null;
  private takenAtMs = 0;
  private periodMs = TICK_MS;
  private dueMs = 0;
  private timer: NodeJS.Timeout | undefined;

  /** `onTick` gets the time at which the next tick is due. */
  constructor(private readonly onTick?: (dueMs: number) => void) {
    this.arm(monoMs());
  }

  /**
   * 99th percentile since the last call, in milliseconds; begins a new window. `lateMs` is how late the caller itself
   * came: a delay that ends with this very call is not sampled yet, and belongs to this window.
   */
  take(lateMs: number): number {
    this.takenAtMs = monoMs();
    const sorted = this.delaysMs.toSorted((a, b) => a - b);
    const measuredMs = sorted[Math.ceil(sorted.length * 0.99) - 1] ?? 0;
    this.delaysMs = [];
    return Math.round(Math.max(0, lateMs, measuredMs) * 1000) / 1000;
  }

  close(): void {
    clearTimeout(this.timer);
  }

  private arm(nowMs: number): void {
    this.dueMs = nextTickMs(this.periodMs, nowMs);
    this.timer = setTimeout(this.tick, this.dueMs - Math.floor(nowMs)).unref();
  }

  private readonly tick = (): void => {
    const nowMs = monoMs();
    const busyMs = busyMsAt(nowMs);
    if (this.busyMs !== null) this.sample(nowMs, busyMs - this.busyMs);
    this.busyMs = busyMs;
    this.arm(nowMs);
    this.onTick?.(this.dueMs);
  };

  private sample(nowMs: number, busyMs: number): void {
    const { delayMs, nextPeriodMs } = sampleOf({ periodMs: this.periodMs, lateMs: nowMs - this.dueMs, busyMs });
    // What came before the last `take` was reported there.
    if (this.delaysMs.length < SAMPLES_MAX) this.delaysMs.push(Math.min(delayMs, nowMs - this.takenAtMs));
    this.periodMs = nextPeriodMs;
  }
}
