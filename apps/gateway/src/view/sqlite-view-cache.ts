/**
 * The view in a local SQLite file.
 *
 * Opened on first use, and retried after a failure. A damaged file or a disk error fails only that load or save, not
 * the gateway's start.
 */
import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { messageOf } from '@muster/base';
import type { Logger } from '@muster/contracts';
import {
  decodeView,
  encodeView,
  keptBeside,
  laterFormatOf,
  type SavedView,
  VIEW_FORMAT,
  type ViewCache,
} from './view-cache.js';

/** Wait for another process that writes. Milliseconds. */
const BUSY_MS = 500;
/** Enough leading characters of a saved view to include its format number. */
const FORMAT_CHARACTERS = 32;

export class SqliteViewCache implements ViewCache {
  private database: DatabaseSync | null = null;
  private saving: Promise<void> | undefined;
  /** The row used while the cluster's main row holds a view of a later release. */
  private readonly beside: string;

  constructor(
    private readonly file: string,
    private readonly cluster: string,
    private readonly logger: Logger,
  ) {
    this.beside = `${cluster}/format-${VIEW_FORMAT}`;
  }

  async load(): Promise<SavedView | null> {
    const body = this.bodyOf(this.cluster);
    const later = laterFormatOf(body);
    if (later === null) return decodeView(body);
    this.logger.warn({ file: this.file }, keptBeside(this.file, later));
    return decodeView(this.bodyOf(this.beside));
  }

  save(view: SavedView): Promise<void> {
    return (this.saving = encodeView(view).then((body) => this.write(view.asOfUnixMs, body)));
  }

  async close(): Promise<void> {
    // The caller of `save` reports a failure.
    await this.saving?.catch(() => undefined);
    this.database?.close();
    this.database = null;
  }

  private write(asOfUnixMs: number, body: Buffer): void {
    const database = this.opened();
    database.exec('begin immediate');
    try {
      const name = laterFormatOf(this.bodyOf(this.cluster, FORMAT_CHARACTERS)) === null ? this.cluster : this.beside;
      database
        .prepare(
          'insert into view values (?, ?, cast(? as text)) on conflict (cluster) do update set as_of_unix_ms = excluded.as_of_unix_ms, body = excluded.body where excluded.as_of_unix_ms >= view.as_of_unix_ms',
        )
        .run(name, asOfUnixMs, body);
      database.exec('commit');
    } catch (error) {
      // SQLite may have rolled back by itself, on a full disk for example.
      if (database.isTransaction) database.exec('rollback');
      throw error;
    }
  }

  private bodyOf(name: string, charactersMax = 1e9): string | null {
    const row = this.opened()
      .prepare('select substr(body, 1, ?) as body from view where cluster = ?')
      .get(charactersMax, name);
    return typeof row?.['body'] === 'string' ? row['body'] : null;
  }

  private opened(): DatabaseSync {
    try {
      return (this.database ??= openDatabase(this.file));
    } catch (error) {
      throw new Error(
        `${this.file} cannot keep the view (${messageOf(error)}): delete it, or name another place with MUSTER_REDIS_URL`,
        { cause: error },
      );
    }
  }
}

function openDatabase(file: string): DatabaseSync {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const database = new DatabaseSync(file, { timeout: BUSY_MS });
  try {
    // The view is rebuilt in a second, so losing the last write in a power cut costs nothing. A damaged file would fail
    // every later write, so the write-ahead log is synced before each checkpoint.
    database.exec(
      'pragma journal_mode = wal; pragma synchronous = normal; create table if not exists view (cluster text primary key, as_of_unix_ms integer not null, body text not null)',
    );
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}
