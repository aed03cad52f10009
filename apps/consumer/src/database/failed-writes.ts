/**
 * The writers whose last write failed. Pure.
 *
 * A full disk lets small writes through and refuses the next large one. So a database that failed a batch counts as
 * recovered only when that batch is stored.
 */

/** Batches are retried within 10 s, so a writer that is silent this long has lost its partition. Milliseconds. */
const FORGOTTEN_MS = 30_000;

interface FailedWrite {
  readonly reason: string;
  readonly atMs: number;
}

export class FailedWrites {
  private readonly failedWrites = new Map<string, FailedWrite>();

  failed(writer: string, reason: string, nowMs: number): void {
    this.failedWrites.set(writer, { reason, atMs: nowMs });
  }

  /** True if this was the last failing writer. */
  succeeded(writer: string): boolean {
    return this.failedWrites.delete(writer) && this.failedWrites.size === 0;
  }

  /** Forgets all other writers: their partitions were reassigned. */
  only(writers: ReadonlySet<string>): void {
    for (const writer of this.failedWrites.keys()) if (!writers.has(writer)) this.failedWrites.delete(writer);
  }

  /** The reason for the latest failure; null if no writer is failing. */
  reason(): string | null {
    let latest: FailedWrite | null = null;
    for (const write of this.failedWrites.values()) if (latest === null || write.atMs >= latest.atMs) latest = write;
    return latest?.reason ?? null;
  }

  /** True when writes have failed and none of them is retried any more. */
  areForgotten(nowMs: number): boolean {
    return (
      this.failedWrites.size > 0 && [...this.failedWrites.values()].every(({ atMs }) => nowMs - atMs > FORGOTTEN_MS)
    );
  }

  clear(): void {
    this.failedWrites.clear();
  }
}
