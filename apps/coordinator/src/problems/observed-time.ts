/**
 * Measures how long a condition has lasted while this process ran. Pauses of the process are left out, because after
 * a pause every last contact is old, although nothing is wrong. Pure.
 */
export class ObservedTime {
  private lastUnixMs: number | null = null;
  private pausedMs = 0;

  constructor(private readonly tickMs: number) {}

  /** Call it once in each tick. `sinceUnixMs` is the start of the condition, or null while it does not hold. */
  measureMs(sinceUnixMs: number | null, nowUnixMs: number): number {
    const lastUnixMs = this.lastUnixMs ?? nowUnixMs;
    this.lastUnixMs = nowUnixMs;
    if (sinceUnixMs === null) {
      this.pausedMs = 0;
      return 0;
    }
    // Only the pauses since the start count, because a condition may end and begin again between two ticks.
    this.pausedMs = Math.min(this.pausedMs, Math.max(0, lastUnixMs - sinceUnixMs));
    this.pausedMs += Math.max(0, nowUnixMs - Math.max(lastUnixMs + this.tickMs, sinceUnixMs));
    return Math.max(0, nowUnixMs - sinceUnixMs - this.pausedMs);
  }
}
