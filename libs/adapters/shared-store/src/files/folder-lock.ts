/** An exclusive lock on a folder, across processes and among the callers in one process. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { FileLock } from '@muster/sqlite-files';

const RETRY_MS_MAX = 20;

export class FolderLock {
  private readonly lock: FileLock;
  /** Resolves when the last caller queued in this process has released the lock. */
  private last: Promise<void> = Promise.resolve();

  constructor(folder: string) {
    this.lock = new FileLock(join(folder, 'lock'));
  }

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
        this.lock.release();
      }
    } finally {
      leave();
    }
  }

  /** Waits for queued work first. */
  async close(): Promise<void> {
    await this.last;
    this.lock.close();
  }

  private async acquire(endMs: number): Promise<void> {
    while (!this.lock.take()) {
      if (performance.now() >= endMs) throw new Error('another process holds its lock');
      await sleep(Math.random() * RETRY_MS_MAX);
    }
  }
}
