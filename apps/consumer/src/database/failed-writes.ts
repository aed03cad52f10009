/**
 * The writers whose last write failed. Pure.
 *
 * A full disk lets small writes through and refuses the next large one. So a database that failed a batch is well again
 * when that batch is stored, and not when something else succeeds.
 */

/**
 * A batch comes again after 10 s at the latest. Whoever has not tried for this long has given its partition away.
 * Milliseconds.
 */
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

  /** True when it was the last one. */
  succeeded(writer: string): boolean {
    return this.failedWrites.delete(writer) && this.failedWrites.size === 0;
  }

  /** Forgets all other writers: their partitions were reassigned. */
  only(writers: ReadonlySet<string>): void {
    for (const writer of this.failedWrites.keys()) if (!writers.has(writer)) this.failedWrites.delete(writer);
  }

  /** The latest reason; null when nobody waits. */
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
