/** A lock of the operating system on a file. It ends with the process that holds it. */
import type { DatabaseSync } from 'node:sqlite';

/** SQLITE_BUSY and SQLITE_LOCKED; the higher bits hold more detail. */
const BUSY = new Set([5, 6]);

/** Whether somebody else held a lock of SQLite: the same work may succeed in a moment. */
export function isBusy(error: unknown): boolean {
  const { errcode } = Object(error) as { readonly errcode?: unknown };
  return typeof errcode === 'number' && BUSY.has(errcode & 0xff);
}

export class FileLock {
  private database: DatabaseSync | null = null;

  /** `waitMs`: how long `take` blocks the thread while another holder has the lock. */
  constructor(
    private readonly path: string,
    private readonly waitMs = 0,
  ) {}

  /** False if somebody else holds it. Throws if the file cannot be used. */
  take(): boolean {
    try {
      this.database ??= new (process.getBuiltinModule('node:sqlite').DatabaseSync)(this.path, { timeout: this.waitMs });
      this.database.exec('begin immediate');
      return true;
    } catch (error) {
      if (isBusy(error)) return false;
      throw error;
    }
  }

  /** Keeps the file open for the next `take`. */
  release(): void {
    this.database?.exec('rollback');
  }

  /** Also releases the lock. */
  close(): void {
    this.database?.close();
    this.database = null;
  }
}
