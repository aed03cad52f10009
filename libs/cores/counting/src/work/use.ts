/** Sums up the calls that one piece of work makes to one target. */
import type { CountedTarget } from '../calls/counted-target.js';
import type { Failure } from '../failure.js';

export class Use {
  /** The latest failure of those calls. It stays after a later success, such as that of a rollback. */
  failure: Failure | undefined;
  /** True if a call has succeeded after that failure. */
  hasRecovered = false;
  /** The count and the times cover only calls that have ended, and that expected a prompt answer. */
  count = 0;
  serverMs = 0;
  poolMs = 0;
  /** Counts the failed calls that the work has repeated until one succeeded. */
  retriedCount = 0;
  /** Describes the latest failed calls, unless a call of the same operation has succeeded since. */
  unfinished: { readonly operation: string; readonly count: number; isWrite: boolean } | undefined;
  private pendingCount = 0;
  private pendingSinceMs = 0;
  private earlierWaitMs = 0;

  constructor(readonly target: CountedTarget) {}

  get isPending(): boolean {
    return this.pendingCount > 0;
  }

  /**
   * True if the last call got an error status. Only such a call can explain a bug in the work: `fetch` does not throw
   * for a status, so the program may go on to read the body of an error.
   */
  get endedWithBadStatus(): boolean {
    return !this.hasRecovered && /^(?:\d{3}|throttled)$/.test(this.failure?.code ?? '');
  }

  /** True if a call has been under way at some time after `ms`. */
  isActiveSince(ms: number): boolean {
    return this.isPending || this.pendingSinceMs >= ms;
  }

  /** `operation` is empty if it is not known. `isWrite` is true for a change that the work has waited for. */
  noteFailed(operation: string, isWrite: boolean): void {
    const { unfinished } = this;
    const count = (unfinished?.count ?? 0) + 1;
    // A rollback may fail too, and must not hide the write before it.
    this.unfinished = unfinished?.isWrite ? { ...unfinished, count } : { operation, count, isWrite };
  }

  /** Only the first success after failures counts as a retry, because many calls of one kind are those of a batch. */
  noteSucceeded(operation: string): void {
    const { unfinished } = this;
    if (unfinished === undefined || (unfinished.operation !== operation && unfinished.operation !== '')) return;
    this.retriedCount ||= unfinished.count;
    this.unfinished = undefined;
  }

  begin(nowMs: number): void {
    if (this.pendingCount++ === 0) this.pendingSinceMs = nowMs;
  }

  end(nowMs: number): void {
    if (--this.pendingCount === 0) this.earlierWaitMs += nowMs - this.pendingSinceMs;
  }

  /** Returns for how long at least one call has been under way, so the time of parallel calls counts once. */
  waitedMs(nowMs: number): number {
    return this.earlierWaitMs + (this.isPending ? nowMs - this.pendingSinceMs : 0);
  }
}
