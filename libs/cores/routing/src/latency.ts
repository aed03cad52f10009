/**
 * How long a member takes to begin its answers: a moving average that follows every rise at once and forgets it slowly
 * (peak EWMA, as in Finagle).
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

/**
 * Follows a rise only when a request that was sent after the slow answer is slow too. A single pause, such as the
 * warm-up of a new process, would otherwise cost a member its traffic, and with it the chance to show that it is fast.
 */
export class ConfirmedLatency extends Latency {
  /** A round begins with an answer, and includes the requests that were under way then. */
  private roundBeganMs = Number.NEGATIVE_INFINITY;
  private roundLatencyMs = 0;
  private previousLatencyMs = 0;

  override observe(latencyMs: number, nowMs: number, memoryMs: number): void {
    if (nowMs - latencyMs >= this.roundBeganMs) {
      this.previousLatencyMs = this.roundLatencyMs;
      this.roundLatencyMs = latencyMs;
      this.roundBeganMs = nowMs;
    }
    super.observe(Math.min(latencyMs, this.previousLatencyMs), nowMs, memoryMs);
  }
}

const ANSWERS_PER_ROUND = 4;

/** The shortest time among the last few answers. If requests queue at a member, even its quickest answers are late. */
export class QuickestLatency {
  private roundMs = Number.POSITIVE_INFINITY;
  private previousMs = 0;
  private answerCount = 0;
  private atMs = 0;

  observe(latencyMs: number, nowMs: number): void {
    this.roundMs = Math.min(this.roundMs, latencyMs);
    this.atMs = nowMs;
    if (this.answerCount++ === 0) this.previousMs = latencyMs;
    if (this.answerCount % ANSWERS_PER_ROUND === 0)
      [this.previousMs, this.roundMs] = [this.roundMs, Number.POSITIVE_INFINITY];
  }

  /** 0 before the first answer. Milliseconds. */
  get lastMs(): number {
    return Math.min(this.roundMs, this.previousMs);
  }

  /** Decays towards zero without answers, as `Latency` does. Milliseconds. */
  at(nowMs: number, memoryMs: number): number {
    return this.lastMs * Math.exp(-Math.max(0, nowMs - this.atMs) / memoryMs);
  }
}
