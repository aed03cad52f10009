/**
 * Logs each connection problem once a minute. Unlike `LogThrottle` it also limits the lines of all texts together,
 * because a port scan produces many different ones. The next line counts the suppressed ones.
 */
import type { Logger } from '@muster/contracts';

/** How long a logged text is suppressed. */
export const QUIET_MS = 60_000;
/** Maximum lines per `QUIET_MS`, over all texts. */
export const LINES_MAX = 10;

export class ProblemLog {
  /** When each text was logged, oldest first. */
  private readonly loggedAtMs = new Map<string, number>();
  private suppressed = 0;

  constructor(
    private readonly logger: Pick<Logger, 'warn'>,
    private readonly what = 'Raft connection failed',
  ) {}

  note(problem: string, nowMs: number): void {
    for (const [text, atMs] of this.loggedAtMs) if (nowMs - atMs >= QUIET_MS) this.loggedAtMs.delete(text);
    if (this.loggedAtMs.has(problem) || this.loggedAtMs.size >= LINES_MAX) {
      this.suppressed += 1;
      return;
    }
    this.loggedAtMs.set(problem, nowMs);
    this.logger.warn({ problem, untold: this.suppressed }, this.what);
    this.suppressed = 0;
  }
}
