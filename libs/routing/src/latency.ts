/**
 * How long a member takes to begin its answers: a moving average that follows every rise at once and forgets it slowly
 * (peak EWMA, as in Finagle), so that a member that turns slow is avoided after its first slow answer.
 */
export class Latency {
  private valueMs = 0;
  private atMs = Number.NEGATIVE_INFINITY;

  /** `memoryMs`: time in which an observation loses two thirds of its weight. Milliseconds, > 0. */
  observe(latencyMs: number, nowMs: number, memoryMs: number): void {
    const kept = Math.exp(-Math.max(0, nowMs - this.atMs) / memoryMs);
    this.valueMs = latencyMs > this.valueMs ? latencyMs : this.valueMs * kept + latencyMs * (1 - kept);
    this.atMs = nowMs;
  }

  /** Decays towards zero without samples, so a slow member is eventually tried again. Milliseconds. */
  at(nowMs: number, memoryMs: number): number {
    return this.valueMs * Math.exp(-Math.max(0, nowMs - this.atMs) / memoryMs);
  }
}
