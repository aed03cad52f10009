/**
 * Turns a monotonic clock into ticks, and detects stalls.
 *
 * After a stall only a few ticks are made up for. Otherwise the member would start an election before it has read the
 * leader's heartbeats that wait in its sockets.
 */
export interface Due {
  readonly ticks: number;
  readonly isStalled: boolean;
}

export class TickClock {
  private lastMs: number;
  /** Ticks that the driver plans to sleep through. They do not count as a stall. */
  private skipped = 0;

  constructor(
    private readonly tickMs: number,
    private readonly ticksMax: number,
    nowMs: number,
  ) {
    this.lastMs = nowMs;
  }

  /** Announces a sleep of `ticks` ticks, and returns the time at which it ends. */
  sleep(ticks: number): number {
    this.skipped = ticks - 1;
    return this.lastMs + ticks * this.tickMs;
  }

  due(nowMs: number): Due {
    const ticks = Math.floor((nowMs - this.lastMs) / this.tickMs);
    if (ticks > this.skipped + this.ticksMax) {
      this.lastMs = nowMs;
      return { ticks: Math.max(this.skipped + 1, this.ticksMax), isStalled: true };
    }
    this.lastMs += ticks * this.tickMs;
    return { ticks, isStalled: false };
  }
}
