/**
 * Measures how late the event loop of the thread that made it runs.
 *
 * Wake-ups are most of what an idle agent costs, so this one timer also shows the worker that the loop moves;
 * `monitorEventLoopDelay` would be a second one.
 */
import { monoMs } from '../engine/mono-clock.js';

/** Time between two samples; a delay is underestimated by up to so much. Milliseconds. */
export const TICK_MS = 50;
/** Enough for the longest heartbeat interval. */
const SAMPLES_MAX = 1200;

export class LoopDelay {
  private delaysMs: number[] = [];
  private sampledMs: number | null = null;
  private readonly timer = setInterval(() => this.sample(), TICK_MS).unref();

  constructor(private readonly onTick?: (nowMs: number) => void) {}

  /**
   * 99th percentile since the last call, in milliseconds; begins a new window. `lateMs` is how late the caller itself
   * came: a delay that ends with this very call is not sampled yet, and belongs to this window.
   */
  take(lateMs: number): number {
    const sorted = this.delaysMs.toSorted((a, b) => a - b);
    const measuredMs = sorted[Math.ceil(sorted.length * 0.99) - 1] ?? 0;
    this.delaysMs = [];
    this.sampledMs = monoMs();
    return Math.round(Math.max(0, lateMs, measuredMs) * 1000) / 1000;
  }

  close(): void {
    clearInterval(this.timer);
  }

  private sample(): void {
    const nowMs = monoMs();
    if (this.sampledMs !== null && this.delaysMs.length < SAMPLES_MAX)
      this.delaysMs.push(nowMs - this.sampledMs - TICK_MS);
    this.sampledMs = nowMs;
    this.onTick?.(nowMs);
  }
}
