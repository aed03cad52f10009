/** Counts the requests, messages and operations that the application finished, and how many of them failed. */
import type { Results } from '@muster/contracts';

/** Names the three cases of `WorkOutcome`. */
type Ending = 'succeeded' | 'failed' | 'unknown';

export class Totals {
  private count = 0;
  private failedCount = 0;
  private unknownCount = 0;
  private readonly statuses = new Map<number | undefined, number>();
  private before: Results = { count: 0, failed: 0 };
  /** True once the application reports its operations itself. Requests are then ignored, or they would count twice. */
  isCountedByHand = false;

  /** Counts an operation that the application reports itself. */
  add(ok: boolean): void {
    if (!this.isCountedByHand) this.clear();
    this.isCountedByHand = true;
    this.record(ok ? 'succeeded' : 'failed', undefined);
  }

  /** Counts a request or message that the shell has observed. */
  observe(outcome: Ending, status?: number): void {
    if (!this.isCountedByHand) this.record(outcome, status);
  }

  /** Returns the share known to have failed since the last call, or 0 if nothing was counted, and begins a new count. */
  takeErrorRate(): number {
    if (this.count === 0) return 0;
    const rate = this.failedCount / this.count;
    const [status] = [...this.statuses].toSorted((a, b) => b[1] - a[1])[0] ?? [this.before.status];
    const unknown = (this.before.unknown ?? 0) + this.unknownCount;
    this.before = {
      count: this.before.count + this.count,
      failed: this.before.failed + this.failedCount,
      ...(unknown > 0 && { unknown }),
      ...(status === undefined ? {} : { status }),
    };
    this.clear();
    return rate;
  }

  /** Returns the totals from the start of the process to the latest `takeErrorRate`, or undefined if they are 0. */
  totals(): Results | undefined {
    return this.before.count === 0 ? undefined : this.before;
  }

  private record(outcome: Ending, status: number | undefined): void {
    this.count += 1;
    if (outcome === 'unknown') this.unknownCount += 1;
    if (outcome !== 'failed') return;
    this.failedCount += 1;
    this.statuses.set(status, (this.statuses.get(status) ?? 0) + 1);
  }

  private clear(): void {
    this.count = 0;
    this.failedCount = 0;
    this.unknownCount = 0;
    this.statuses.clear();
  }
}
