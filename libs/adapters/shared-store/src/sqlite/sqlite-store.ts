/**
 * Shared values in one SQLite file, timed by the clock of the host.
 *
 * A write that finds the file locked waits without holding up the process, and tries again until its time is over.
 */
import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite';
import { setTimeout as sleep } from 'node:timers/promises';
import { isBusy } from '@muster/sqlite-files';
import { journalFor } from '../file-system/journal-for.js';
import { checkDelete, checkKey, checkList, checkPut, checkTtl, PAGE_BYTES, SWEEP_ENTRIES } from '../limits.js';
import { newVersion, safeName } from '../names.js';
import type {
  Count,
  DeleteOptions,
  ListOptions,
  Page,
  PutOptions,
  SharedStore,
  StoredEntry,
  StoredValue,
} from '../shared-store.js';
import { refused, unavailable } from '../store-error.js';
import { timedValue } from '../timed-value.js';

/** SQLite itself waits this long for a lock; it holds up the whole process meanwhile. Milliseconds. */
const BUSY_MS = 5;
const RETRY_MS_MAX = 20;

/** Bodies of tombstones are null. Keys and values are blobs: text would end at a NUL. */
const SCHEMA = `create table if not exists entry (
  namespace text not null, key blob not null, body blob, version text not null,
  put_unix_ms integer not null, expires_unix_ms integer, primary key (namespace, key)) without rowid;
create index if not exists entry_expires on entry (expires_unix_ms) where expires_unix_ms is not null;`;

const SQL = {
  read: 'select key, body, version, put_unix_ms, expires_unix_ms from entry where namespace = ? and key = ? and (expires_unix_ms is null or expires_unix_ms > ?)',
  version:
    'select version from entry where namespace = ? and key = ? and body is not null and (expires_unix_ms is null or expires_unix_ms > ?)',
  list: 'select key, body, version, put_unix_ms, expires_unix_ms from entry where namespace = ? and key >= ? and key < ? and key > ? and body is not null and (expires_unix_ms is null or expires_unix_ms > ?) order by key limit ?',
  write:
    'insert into entry values (?, ?, ?, ?, ?, ?) on conflict (namespace, key) do update set body = excluded.body, version = excluded.version, put_unix_ms = excluded.put_unix_ms, expires_unix_ms = excluded.expires_unix_ms',
  expire: 'update entry set expires_unix_ms = ? where namespace = ? and key = ?',
  remove: 'delete from entry where namespace = ? and key = ?',
  sweep: `delete from entry where (namespace, key) in (select namespace, key from entry where expires_unix_ms <= ? order by expires_unix_ms limit ${SWEEP_ENTRIES})`,
} as const;

export interface SqliteStoreOptions {
  readonly file: string;
  readonly namespace: string;
  readonly timeoutMs: number;
}

interface Row {
  readonly key: Buffer;
  /** Null for a tombstone. */
  readonly body: string | null;
  readonly version: string;
  readonly putUnixMs: number;
  readonly expiresUnixMs: number | null;
}

export class SqliteStore implements SharedStore {
  readonly kind = 'sqlite';
  readonly place: string;
  private readonly namespace: string;
  private readonly timeoutMs: number;
  private database: DatabaseSync | null = null;
  private readonly prepared = new Map<keyof typeof SQL, StatementSync>();
  private isClosed = false;

  constructor({ file, namespace, timeoutMs }: SqliteStoreOptions) {
    this.place = file;
    this.namespace = safeName(namespace);
    this.timeoutMs = timeoutMs;
  }

  async get(key: string): Promise<StoredValue | undefined> {
    checkKey(key);
    const found = await this.attempted((nowMs) => this.row(key, nowMs));
    return found === undefined || found.body === null ? undefined : timedValue(found, found.body);
  }

  async versionOf(key: string): Promise<string | undefined> {
    checkKey(key);
    const found = await this.attempted((nowMs) =>
      this.statement('version').get(this.namespace, Buffer.from(key), nowMs),
    );
    return found === undefined ? undefined : (found['version'] as string);
  }

  async put(key: string, value: string, options: PutOptions = {}): Promise<string | undefined> {
    checkPut(key, value, options);
    const { expected, ttlMs } = options;
    return this.transaction((nowMs) => {
      const held = this.row(key, nowMs);
      if (held !== undefined && (held.body === null || expected === null)) return undefined;
      if (typeof expected === 'string' && held?.version !== expected) return undefined;
      const version = this.write({ key, value, nowMs, expiresUnixMs: ttlMs === undefined ? null : nowMs + ttlMs });
      this.statement('sweep').run(nowMs);
      return version;
    });
  }

  async touch(key: string, ttlMs: number): Promise<boolean> {
    checkKey(key);
    checkTtl('ttlMs', ttlMs);
    return this.transaction((nowMs) => {
      const held = this.row(key, nowMs);
      if (held === undefined || held.body === null) return false;
      this.statement('expire').run(nowMs + ttlMs, this.namespace, held.key);
      return true;
    });
  }

  async delete(key: string, options: DeleteOptions = {}): Promise<boolean> {
    checkDelete(key, options);
    const { expected, tombstoneMs } = options;
    return this.transaction((nowMs) => {
      const held = this.row(key, nowMs);
      const isThere = held !== undefined && held.body !== null;
      if (expected !== undefined && !(isThere && held.version === expected)) return false;
      if (isThere) this.statement('remove').run(this.namespace, held.key);
      const expiresUnixMs = nowMs + (tombstoneMs ?? 0);
      if (tombstoneMs !== undefined && (isThere || (held?.expiresUnixMs ?? 0) < expiresUnixMs))
        this.write({ key, value: null, nowMs, expiresUnixMs });
      return isThere;
    });
  }

  async list(prefix: string, options: ListOptions = {}): Promise<Page> {
    const limit = checkList(prefix, options);
    const from = Buffer.from(prefix);
    // 0xff never occurs in UTF-8, so all keys with the prefix sort below it.
    const to = Buffer.concat([from, Buffer.from([0xff])]);
    return this.attempted((nowMs) => {
      const entries: StoredEntry[] = [];
      let bytes = 0;
      for (const found of this.statement('list').iterate(
        this.namespace,
        from,
        to,
        Buffer.from(options.after ?? ''),
        nowMs,
        limit,
      )) {
        const row = rowOf(found);
        const value = row.body ?? '';
        const key = row.key.toString();
        entries.push({ key, ...timedValue(row, value) });
        bytes += value.length;
        if (entries.length === limit || bytes > PAGE_BYTES) return { entries, next: key };
      }
      return { entries };
    });
  }

  async increment(key: string, ttlMs: number): Promise<Count> {
    checkKey(key);
    checkTtl('ttlMs', ttlMs);
    return this.transaction((nowMs) => {
      const held = this.row(key, nowMs);
      if (held !== undefined && !/^\d+$/.test(held.body ?? ''))
        throw refused(`${JSON.stringify(key)} holds something else than a count`);
      const count = Number(held?.body ?? 0) + 1;
      const expiresUnixMs = held?.expiresUnixMs ?? nowMs + ttlMs;
      this.write({ key, value: String(count), nowMs, expiresUnixMs });
      this.statement('sweep').run(nowMs);
      return { count, ttlMs: expiresUnixMs - nowMs };
    });
  }

  async ping(): Promise<void> {
    await this.attempted(() => this.opened().exec('select 1 from entry limit 1'));
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.forget();
  }

  private row(key: string, nowMs: number): Row | undefined {
    const found = this.statement('read').get(this.namespace, Buffer.from(key), nowMs);
    return found === undefined ? undefined : rowOf(found);
  }

  private write(entry: { key: string; value: string | null; nowMs: number; expiresUnixMs: number | null }): string {
    const version = newVersion();
    const body = entry.value === null ? null : Buffer.from(entry.value);
    const { nowMs, expiresUnixMs } = entry;
    this.statement('write').run(this.namespace, Buffer.from(entry.key), body, version, nowMs, expiresUnixMs);
    return version;
  }

  private transaction<T>(work: (nowMs: number) => T): Promise<T> {
    return this.attempted((nowMs) => {
      const database = this.opened();
      // Take the write lock before reading: two readers that both upgrade would deadlock.
      database.exec('begin immediate');
      try {
        const result = work(nowMs);
        database.exec('commit');
        return result;
      } catch (error) {
        // SQLite may have rolled back by itself, on a full disk for example.
        if (database.isTransaction) database.exec('rollback');
        throw error;
      }
    });
  }

  private async attempted<T>(work: (nowMs: number) => T): Promise<T> {
    const endMs = performance.now() + this.timeoutMs;
    for (;;) {
      try {
        return work(Date.now());
      } catch (error) {
        if (!isBusy(error) || performance.now() >= endMs) throw unavailable(this.place, error);
      }
      await sleep(Math.random() * RETRY_MS_MAX);
    }
  }

  private statement(name: keyof typeof SQL): StatementSync {
    const database = this.opened();
    const known = this.prepared.get(name);
    if (known !== undefined) return known;
    const statement = database.prepare(SQL[name]);
    this.prepared.set(name, statement);
    return statement;
  }

  private opened(): DatabaseSync {
    if (this.isClosed) throw new Error('the store is closed');
    return (this.database ??= openDatabase(this.place));
  }

  private forget(): void {
    this.prepared.clear();
    this.database?.close();
    this.database = null;
  }
}

function openDatabase(file: string): DatabaseSync {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const journal = journalFor(dirname(file));
  const database = new DatabaseSync(file, { timeout: BUSY_MS });
  try {
    // Acknowledged writes survive a power cut.
    database.exec(`pragma journal_mode = ${journal}; pragma synchronous = full; ${SCHEMA}`);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

function rowOf(found: Record<string, SQLInputValue>): Row {
  const { key, body, version, put_unix_ms: putUnixMs, expires_unix_ms: expiresUnixMs } = found;
  return {
    key: Buffer.from(key as Uint8Array),
    body: body === null ? null : Buffer.from(body as Uint8Array).toString(),
    version: version as string,
    putUnixMs: Number(putUnixMs),
    expiresUnixMs: expiresUnixMs === null ? null : Number(expiresUnixMs),
  };
}
