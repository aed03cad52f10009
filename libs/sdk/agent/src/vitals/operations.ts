/** Counts the requests, messages and operations that the application finished, and how many of them failed. */
import type { Results } from '@muster/contracts';

export class Operations {
  private count = 0;
  private failedCount = 0;
  private readonly statuses = new Map<number | undefined, number>();
  private before: Results = { count: 0, failed: 0 };
  /** The application counts for itself, so requests and messages would be counted twice. */
  isCountedByHand = false;

  /** An operation that the application reports. */
  add(ok: boolean): void {
    if (!this.isCountedByHand) this.clear();
    this.isCountedByHand = true;
    this.record(ok, undefined);
  }

  /** A request or message that the agent saw. */
  observe(ok: boolean, status?: number): void {
    if (!this.isCountedByHand) this.record(ok, status);
  }

  /** Share that failed since the last call, 0 when there were none; begins a new count. */
  takeErrorRate(): number {
    if (this.count === 0) return 0;
    const rate = this.failedCount / this.count;
    const [status] = [...this.statuses].toSorted((one, other) => other[1] - one[1])[0] ?? [this.before.status];
    this.before = {
      count: this.before.count + this.count,
      failed: this.before.failed + this.failedCount,
      ...(status === undefined ? {} : { status }),
    };
    this.clear();
    return rate;
  }

  /** From the start of the process to the latest `takeErrorRate`; undefined while there were none. */
  totals(): Results | undefined {
    return this.before.count === 0 ? undefined : this.before;
  }

  private record(ok: boolean, status: number | undefined): void {
    this.count += 1;
    if (ok) return;
    this.failedCount += 1;
    this.statuses.set(status, (this.statuses.get(status) ?? 0) + 1);
  }

  private clear(): void {
    this.count = 0;
    this.failedCount = 0;
    this.statuses.clear();
  }
}
