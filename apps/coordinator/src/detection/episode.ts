/**
 * Groups the occurrences of a recurring problem into one episode. It is logged when it begins, at most once a
 * minute while it recurs, and when it ends. Reads no clock.
 */

/** The least time between two lines about an episode, and the quiet time that ends it. Milliseconds. */
export const CALM_MS = 60_000;

export interface EpisodeReport {
  /** Occurrences since the episode began, including the first. */
  readonly times: number;
  /** Time from the start of the episode to its latest occurrence. Milliseconds. */
  readonly forMs: number;
  readonly longestMs: number;
}

export class Episode {
  private begunAtMs = 0;
  private cameAtMs = -Infinity;
  private reportedAtMs = -Infinity;
  private times = 0;
  private longestMs = 0;

  /** Records an occurrence that lasted `tookMs`. Returns a summary if a log line is due, else null. */
  came(tookMs: number, nowMs: number): EpisodeReport | null {
    if (this.times === 0) this.begunAtMs = nowMs - tookMs;
    this.times += 1;
    this.longestMs = Math.max(this.longestMs, tookMs);
    this.cameAtMs = nowMs;
    if (nowMs - this.reportedAtMs < CALM_MS) return null;
    this.reportedAtMs = nowMs;
    return this.report();
  }

  /** Call regularly. Returns the summary once, when the episode is over; a single occurrence needs none. */
  over(nowMs: number): EpisodeReport | null {
    if (this.times === 0 || nowMs - this.cameAtMs < CALM_MS) return null;
    const report = this.times === 1 ? null : this.report();
    this.times = 0;
    this.longestMs = 0;
    return report;
  }

  private report(): EpisodeReport {
    return { times: this.times, forMs: this.cameAtMs - this.begunAtMs, longestMs: this.longestMs };
  }
}
