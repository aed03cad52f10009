/**
 * One process at a time in a folder.
 *
 * The lock is one of the operating system on a file, taken through SQLite because Node has no call for it. It ends with
 * the process that holds it, even with one that is killed, so nobody has to guess whether a lock is stale.
 */
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as sleep } from 'node:timers/promises';
import { isBusy } from '../fault-facts.js';

const RETRY_MS_MAX = 20;

export class FolderLock {
  private database: DatabaseSync | null = null;
  /** Resolves when the last caller queued in this process has released the lock. */
  private last: Promise<void> = Promise.resolve();

  constructor(private readonly folder: string) {}

  /** Runs `work` under the lock. Rejects if the lock is not acquired in time. */
  async during<T>(timeoutMs: number, work: () => Promise<T>): Promise<T> {
    const endMs = performance.now() + timeoutMs;
    const before = this.last;
    const { promise, resolve: leave } = Promise.withResolvers<void>();
    this.last = promise;
    await before;
    try {
      await this.acquire(endMs);
      try {
        return await work();
      } finally {
        this.database?.exec('rollback');
      }
    } finally {
      leave();
    }
  }

  /** Waits for queued work first. */
  async close(): Promise<void> {
    await this.last;
    this.database?.close();
    this.database = null;
  }

  private async acquire(endMs: number): Promise<void> {
    for (;;) {
      try {
        this.database ??= new DatabaseSync(join(this.folder, 'lock'), { timeout: 0 });
        this.database.exec('begin immediate');
        return;
      } catch (error) {
        if (!isBusy(error)) throw error;
        if (performance.now() >= endMs) throw new Error('another process holds its lock', { cause: error });
      }
      await sleep(Math.random() * RETRY_MS_MAX);
    }
  }
}
