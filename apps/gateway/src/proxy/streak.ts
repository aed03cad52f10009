/** A run of failures, with those of the last seconds counted apart. Pure. */
import { TRAFFIC_WINDOW_MS } from '@muster/contracts';

const WINDOW_SECONDS = TRAFFIC_WINDOW_MS / 1000;

export interface StreakFigures {
  /** In the window. */
  readonly failed: number;
  readonly streak: number;
  readonly streakMs: number;
  readonly lastMs: number;
}

export class Streak {
  lastAtMs: number;
  private count = 0;
  /** The latest seconds with failures, oldest first. */
  private readonly recent: { readonly second: number; count: number }[] = [];

  constructor(private readonly firstAtMs: number) {
    this.lastAtMs = firstAtMs;
  }

  add(nowMs: number): void {
    this.lastAtMs = nowMs;
    this.count += 1;
    const [second, newest] = [Math.floor(nowMs / 1000), this.recent.at(-1)];
    if (newest?.second === second) newest.count += 1;
    else if (this.recent.push({ second, count: 1 }) > WINDOW_SECONDS) this.recent.shift();
  }

  figures(nowMs: number): StreakFigures {
    const failed = this.recent
      .filter(({ second }) => second > Math.floor(nowMs / 1000) - WINDOW_SECONDS)
      .reduce((sum, { count }) => sum + count, 0);
    const [streakMs, lastMs] = [Math.round(nowMs - this.firstAtMs), Math.round(nowMs - this.lastAtMs)];
    return { failed, streak: this.count, streakMs, lastMs };
  }
}
