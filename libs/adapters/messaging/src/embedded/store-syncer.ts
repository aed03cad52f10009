/**
 * Brings the file of the embedded bus to the disk, without ever blocking the event loop on a sync.
 *
 * SQLite would sync on the thread that also passes on heartbeats. Its own syncs are therefore off, and this class makes
 * them in libuv's pool, in the order that SQLite needs: the write-ahead log before the file, and the file before the log
 * is emptied. All who wait while a sync runs share the next one.
 */
import { closeSync, fstatSync, fsyncSync, openSync } from 'node:fs';
import { dirname } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { messageOf } from '@muster/base';
import type { BrokerSettings } from './broker-options.js';

/** Gets null once all earlier transactions are on the disk, or else the reason why they may not be. */
export type OnSynced = (failure: string | null) => void;

type Settings = Pick<BrokerSettings, 'dataFile' | 'checkpointBytes' | 'syncFile' | 'logger'>;

const CHECKPOINT_RETRY_MS = 1000;
const AFTER_FAILURE = 'it takes only heartbeats until the disk is repaired and the bus is restarted';

export class StoreSyncer {
  /** Nothing may be written to the database while this is true. */
  isCheckpointing = false;
  /** Final, because the system may have dropped the pages that it could not write, and would report that only once. */
  failure: string | null = null;
  /** Null for a database in memory. */
  readonly #files: { readonly log: number; readonly data: number } | null = null;
  #waiting: OnSynced[] = [];
  #running: Promise<void> | null = null;
  /** A checkpoint that failed, as on a full disk, is not tried again before this time. */
  #checkpointNotBeforeMs = 0;

  constructor(
    private readonly db: DatabaseSync,
    private readonly settings: Settings,
    private readonly onWritable: () => void,
  ) {
    const path = db.location();
    if (path === null) return;
    this.#files = { log: openSync(`${path}-wal`, 'r+'), data: openSync(path, 'r+') };
    // A killed broker may have left records that are not on the disk yet, and readers will now get them.
    const folder = openSync(dirname(path), 'r');
    for (const file of [this.#files.log, this.#files.data, folder]) fsyncSync(file);
    closeSync(folder);
    db.exec('PRAGMA synchronous = OFF; PRAGMA wal_autocheckpoint = 0');
  }

  /** Callbacks run in the order of these calls. */
  sync(onSynced: OnSynced): void {
    if (this.#files === null) return onSynced(null);
    this.#waiting.push(onSynced);
    this.wake();
  }

  /** Call it after each transaction: it begins a checkpoint if the log has grown too long. */
  wake(): void {
    if (this.#running !== null || (this.#waiting.length === 0 && !this.#isCheckpointDue())) return;
    this.#running = this.#step().finally(() => {
      this.#running = null;
      this.wake();
    });
  }

  async settled(): Promise<void> {
    while (this.#running !== null) await this.#running;
  }

  /** Closes the database first, because closing any descriptor of a file gives up this process's lock on it. */
  close(): void {
    this.db.exec('PRAGMA synchronous = NORMAL');
    this.db.close();
    for (const file of Object.values(this.#files ?? {})) closeSync(file);
  }

  #isCheckpointDue(): boolean {
    if (this.#files === null || this.failure !== null || performance.now() < this.#checkpointNotBeforeMs) return false;
    return fstatSync(this.#files.log).size >= this.settings.checkpointBytes;
  }

  async #step(): Promise<void> {
    if (this.#files === null) return;
    // The caller may have more to write, so a checkpoint begins only after it has returned.
    await Promise.resolve();
    const waiting = this.#waiting.splice(0);
    this.isCheckpointing = this.#isCheckpointDue();
    await this.#sync(this.#files.log);
    for (const onSynced of waiting) onSynced(this.failure);
    if (!this.isCheckpointing) return;
    try {
      await this.#checkpoint('PASSIVE', this.#files.data);
      await this.#checkpoint('TRUNCATE', this.#files.log);
    } catch (error) {
      this.#checkpointNotBeforeMs = performance.now() + CHECKPOINT_RETRY_MS;
      this.#report(error, 'the embedded bus could not move its write-ahead log into its file, it tries again');
    }
    this.isCheckpointing = false;
    this.onWritable();
  }

  async #checkpoint(mode: 'PASSIVE' | 'TRUNCATE', changedFile: number): Promise<void> {
    if (this.failure !== null) return;
    this.db.exec(`PRAGMA wal_checkpoint(${mode})`);
    await this.#sync(changedFile);
  }

  async #sync(file: number): Promise<void> {
    if (this.failure !== null) return;
    try {
      await this.settings.syncFile(file);
    } catch (error) {
      this.#report(error, `the embedded bus could not sync its file: ${AFTER_FAILURE}`);
      this.failure = `${messageOf(error)}; ${AFTER_FAILURE}`;
    }
  }

  #report(error: unknown, text: string): void {
    this.settings.logger.error({ error: messageOf(error), dataFile: this.settings.dataFile }, text);
  }
}
