/**
 * The rate limit of one lane: above any agent's traffic, below what would overload a coordinator. Pure.
 *
 * An agent sends at most a hundred beats a second, plus the results of requested probes.
 */
const WINDOW_MS = 1000;
const MESSAGES_MAX = 1000;
const BYTES_MAX = 8 * 1024 * 1024;

export class LaneRate {
  private windowFromMs = Number.NEGATIVE_INFINITY;
  private messages = 0;
  private bytes = 0;

  /** False if the limit for this second is exceeded. */
  take(messages: number, bytes: number, nowMs: number): boolean {
    if (nowMs - this.windowFromMs >= WINDOW_MS) {
      this.windowFromMs = nowMs;
      this.messages = 0;
      this.bytes = 0;
    }
    this.messages += messages;
    this.bytes += bytes;
    return this.messages <= MESSAGES_MAX && this.bytes <= BYTES_MAX;
  }
}
