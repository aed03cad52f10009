/** The calls of one piece of work to one target. */
import type { Failure } from './failure.js';
import type { Target } from './target.js';

export class Use {
  /** The latest failure. It outlasts later successes, such as that of a rollback. */
  failure: Failure | undefined;
  hasRecovered = false;
  /** Of the calls that have ended and expected a prompt answer. */
  count = 0;
  serverMs = 0;
  poolMs = 0;
  private pendingCount = 0;
  private sinceMs = 0;
  private endedMs = 0;

  constructor(readonly target: Target) {}

  get isPending(): boolean {
    return this.pendingCount > 0;
  }

  /** Only that can explain a bug: `fetch` does not throw for a status, so the program may read the body of an error. */
  get endedWithBadStatus(): boolean {
    return !this.hasRecovered && /^(?:\d{3}|throttled)$/.test(this.failure?.code ?? '');
  }

  begin(nowMs: number): void {
    if (this.pendingCount++ === 0) this.sinceMs = nowMs;
  }

  end(nowMs: number): void {
    if (--this.pendingCount === 0) this.endedMs += nowMs - this.sinceMs;
  }

  /** Parallel calls count once. */
  waitedMs(nowMs: number): number {
    return this.endedMs + (this.isPending ? nowMs - this.sinceMs : 0);
  }
}
