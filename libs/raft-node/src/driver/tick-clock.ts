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

  constructor(
    private readonly tickMs: number,
    private readonly ticksMax: number,
    nowMs: number,
  ) {
    this.lastMs = nowMs;
  }

  due(nowMs: number): Due {
    const ticks = Math.floor((nowMs - this.lastMs) / this.tickMs);
    if (ticks > this.ticksMax) {
      this.lastMs = nowMs;
      return { ticks: this.ticksMax, isStalled: true };
    }
    this.lastMs += ticks * this.tickMs;
    return { ticks, isStalled: false };
  }
}
