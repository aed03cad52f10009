/**
 * The durable state of a member, in SQLite: term, vote and entries in one transaction, with a checksum per row.
 *
 * A failed write throws, and the caller must not acknowledge it. Damaged data prevents the start, with a message that
 * says what to do. Only one process can open a store.
 */
import { randomInt, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite';
import { messageOf } from '@muster/base';
import type { Configuration, Entry, HardState, Restored, Snapshot } from '@muster/raft';
import { STATE_VERSION_MAX, StateTooNew } from '@muster/raft-group';
import { untouched } from '@muster/sqlite-files';
import { checksumOf, decodeEntry, encodeEntry, kindCode } from './entry-codec.js';
import { partAt, partsOf } from './snapshot-parts.js';
import { StoreDamaged, StoreUnusable, StoreUnwritable } from './store-errors.js';
import { walDamage } from './wal-check.js';

/** A wiped disk gets a new `storeId`, and counts as a different member. */
export interface StoreIdentity {
  readonly storeId: string;
  /** Null until the group was formed. */
  readonly clusterId: string | null;
}

/** The part of a `Ready` that must be written. */
export interface Write {
  readonly hard: HardState | null;
  readonly snapshot: Snapshot | null;
  readonly entries: readonly Entry[];
}

const FIRST_FORMAT = '1';
const SCHEMA = `
  CREATE TABLE IF NOT EXISTS meta (name TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT;
  CREATE TABLE IF NOT EXISTS hard (id INTEGER PRIMARY KEY CHECK (id = 1), term INTEGER NOT NULL, voted_for TEXT, commit_index INTEGER NOT NULL, crc INTEGER NOT NULL) STRICT;
  CREATE TABLE IF NOT EXISTS entries (idx INTEGER PRIMARY KEY, term INTEGER NOT NULL, kind INTEGER NOT NULL, data BLOB NOT NULL, crc INTEGER NOT NULL) STRICT;
  CREATE TABLE IF NOT EXISTS snapshot (id INTEGER PRIMARY KEY CHECK (id = 1), idx INTEGER NOT NULL, term INTEGER NOT NULL, config TEXT NOT NULL, data BLOB NOT NULL, crc INTEGER NOT NULL) STRICT;
  CREATE TABLE IF NOT EXISTS snapshot_parts (idx INTEGER NOT NULL, part INTEGER NOT NULL, data BLOB NOT NULL, PRIMARY KEY (idx, part)) STRICT;
`;
/** Rows that are deleted in one transaction. Count. */
const PARTS_SWEPT = 4;
const ENTRIES_SWEPT = 500;
/**
 * WAL pages between checkpoints. Many, because a checkpoint takes milliseconds and copies each page only once. Each
 * store draws its own value, so that members do not all pause together.
 */
const WAL_PAGES = { min: 3000, max: 5000 };
/** Snapshot parts are checkpointed sooner, because they never rewrite a page. */
const STAGED_BYTES_MAX = 2 * 1024 * 1024;

export class RaftStore {
  private readonly statements = new Map<string, StatementSync>();
  /** Checksums of the staged parts of an incomplete snapshot. */
  private staged: { readonly index: number; readonly parts: Map<number, number> } = { index: 0, parts: new Map() };
  private stagedBytes = 0;

  private constructor(
    private readonly path: string,
    private readonly database: DatabaseSync,
    private known: StoreIdentity,
    private stateVersion: number,
  ) {}

  /**
   * Opens or creates the store. Throws `StoreUnusable` if it is in use, has an unsupported format or cannot be opened.
   * Throws `StoreDamaged` if its write-ahead log is corrupt. `stateVersionMax` is the highest state version that the
   * caller supports.
   */
  static open(path: string, stateVersionMax = STATE_VERSION_MAX): RaftStore {
    refuseDamagedWal(path);
    let database: DatabaseSync | null = null;
    try {
      refuseNewer(path, stateVersionMax);
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      database = new DatabaseSync(path);
      // The first write takes the lock and keeps it. FULL makes a commit durable before it returns, even in WAL mode.
      // Without `fullfsync`, a sync on macOS reaches only the disk's cache.
      database.exec(
        'PRAGMA busy_timeout = 1000; PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = 1;',
      );
      database.exec(`PRAGMA wal_autocheckpoint = ${randomInt(WAL_PAGES.min, WAL_PAGES.max)}`);
      const { stateVersion, ...identity } = prepared(database, stateVersionMax);
      // After a failed sync, data may exist only in the page cache. The checkpoint writes it again.
      database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
      return new RaftStore(path, database, identity, stateVersion);
    } catch (error) {
      database?.close();
      throw StoreUnusable.because(path, error);
    }
  }

  /** Throws `StoreUnusable` if the store does not exist. */
  static openExisting(path: string): RaftStore {
    if (!existsSync(path))
      throw StoreUnusable.because(path, new Error('there is none: give the data folder of a coordinator that has run'));
    return RaftStore.open(path);
  }

  get identity(): StoreIdentity {
    return this.known;
  }

  /** Reads the whole stored state. Throws `StoreDamaged` if it is corrupt. */
  restore(): Restored {
    try {
      return this.read();
    } catch (error) {
      // SQLite itself may report a corrupt page.
      throw error instanceof StoreDamaged ? error : this.damaged(messageOf(error));
    }
  }

  /** Atomic, and durable when it returns. */
  write({ hard, snapshot, entries }: Write): void {
    this.inTransaction(() => {
      if (hard !== null) this.putHard(hard);
      if (snapshot !== null) {
        this.putSnapshot(snapshot);
        this.run('DELETE FROM entries WHERE idx > ?', snapshot.index);
      }
      const first = entries[0]?.index;
      if (first !== undefined) this.run('DELETE FROM entries WHERE idx >= ?', first);
      for (const entry of entries) this.putEntry(entry);
    });
  }

  /**
   * Writes one part of a snapshot in advance, so that `compact` or `write` has less to do. A part with another index
   * replaces the staged ones. Parts are numbered from 1; see `snapshot-parts.ts`.
   */
  stage(index: number, part: number, bytes: Uint8Array): void {
    // Never overwrite a part of the current snapshot.
    if (index <= this.snapshotIndex()) return;
    if (this.staged.index !== index) this.staged = { index, parts: new Map() };
    const checksum = checksumOf(bytes);
    if (this.staged.parts.get(part) === checksum) return;
    this.inTransaction(() => this.putPart(index, part, bytes));
    this.staged.parts.set(part, checksum);
    this.stagedBytes += bytes.byteLength;
    if (this.stagedBytes >= STAGED_BYTES_MAX) this.checkpoint();
  }

  /** Deletes some obsolete rows: compacted entries, and parts of old snapshots. False when none are left. */
  sweep(): boolean {
    const snapshotIndex = this.snapshotIndex();
    const first = Number(this.database.prepare('SELECT min(idx) AS first FROM entries').get()?.['first'] ?? Infinity);
    if (first <= snapshotIndex) {
      this.inTransaction(() =>
        this.run('DELETE FROM entries WHERE idx <= ?', Math.min(snapshotIndex, first + ENTRIES_SWEPT - 1)),
      );
      return true;
    }
    const underWay = Math.max(snapshotIndex, this.staged.index);
    const left = this.database
      .prepare('SELECT rowid FROM snapshot_parts WHERE idx <> ? AND idx <> ? LIMIT ?')
      .all(snapshotIndex, underWay, PARTS_SWEPT);
    if (left.length === 0) return false;
    this.inTransaction(() => {
      for (const { rowid } of left) this.run('DELETE FROM snapshot_parts WHERE rowid = ?', Number(rowid));
    });
    return true;
  }

  /** Saves a local snapshot. `sweep` deletes the entries that it covers. */
  compact(snapshot: Snapshot): void {
    this.inTransaction(() => {
      this.putSnapshot(snapshot);
    });
  }

  /** Writes the cluster id and the initial state in one transaction. Allowed once. */
  found(clusterId: string, { hard, snapshot, entries }: Restored): void {
    if (this.known.clusterId !== null)
      throw new Error(
        `the Raft store ${this.path} belongs to the cluster ${this.known.clusterId} already and cannot become one of ${clusterId}: use another node.dataDir`,
      );
    this.inTransaction(() => {
      this.run("INSERT INTO meta (name, value) VALUES ('clusterId', ?)", clusterId);
      this.putHard(hard);
      if (snapshot !== null) this.putSnapshot(snapshot);
      for (const entry of entries) this.putEntry(entry);
    });
    this.known = { ...this.known, clusterId };
  }

  /** Replaces the cluster id and appends the new group's first entries, in one transaction. See `recovery`. */
  refound(clusterId: string, hard: HardState, entries: readonly Entry[]): void {
    this.inTransaction(() => {
      this.run("UPDATE meta SET value = ? WHERE name = 'clusterId'", clusterId);
      this.putHard(hard);
      for (const entry of entries) this.putEntry(entry);
    });
    this.known = { ...this.known, clusterId };
  }

  /** From now on, releases that do not support this state version refuse the store and leave it unchanged. */
  raise(stateVersion: number): void {
    if (stateVersion <= this.stateVersion) return;
    this.inTransaction(() => this.run("UPDATE meta SET value = ? WHERE name = 'format'", String(stateVersion)));
    this.stateVersion = stateVersion;
  }

  /** Copies the store to a file that must not exist yet. */
  copyTo(path: string): void {
    this.run('VACUUM INTO ?', path);
  }

  /** Reads a value saved by `putNote` during formation; null if there is none. */
  note(name: string): string | null {
    const value = this.database.prepare('SELECT value FROM meta WHERE name = ?').get(`note.${name}`)?.['value'];
    return typeof value === 'string' ? value : null;
  }

  /** Durable when it returns. */
  putNote(name: string, value: string): void {
    this.inTransaction(() =>
      this.run('INSERT OR REPLACE INTO meta (name, value) VALUES (?, ?)', `note.${name}`, value),
    );
  }

  /** A durable write that changes nothing of the state. The value is new each time, or SQLite could skip the write. */
  proveWritable(): void {
    this.putNote('writable', randomUUID());
  }

  /** Idempotent. */
  close(): void {
    if (this.database.isOpen) this.database.close();
  }

  private read(): Restored {
    const hard = this.readHard();
    const snapshot = this.readSnapshot();
    const entries = this.readEntries((snapshot?.index ?? 0) + 1);
    const lastIndex = entries.at(-1)?.index ?? snapshot?.index ?? 0;
    if (hard.commit > lastIndex)
      throw this.damaged(`it knows ${hard.commit} entries to be committed and holds ${lastIndex}`);
    const lastTerm = entries.at(-1)?.term ?? snapshot?.term ?? 0;
    // Term and vote are written with the first entry of a term or before, never after.
    if (lastTerm > hard.term)
      throw this.damaged(`it holds an entry of term ${lastTerm} and knows only of term ${hard.term}`);
    return { hard, snapshot, entries };
  }

  private readHard(): HardState {
    const row = this.database.prepare('SELECT term, voted_for, commit_index, crc FROM hard').get();
    if (row === undefined) return { term: 0, votedFor: null, commit: 0 };
    const votedFor = row['voted_for'];
    const hard: HardState = {
      term: Number(row['term']),
      votedFor: typeof votedFor === 'string' ? votedFor : null,
      commit: Number(row['commit_index']),
    };
    if (hardChecksum(hard) !== Number(row['crc'])) throw this.damaged('term and vote');
    return hard;
  }

  private readSnapshot(): Snapshot | null {
    const row = this.database.prepare('SELECT idx, term, config, data, crc FROM snapshot').get();
    if (row === undefined) return null;
    const { idx, term, config, data } = row;
    const parts = this.database.prepare('SELECT data FROM snapshot_parts WHERE idx = ? ORDER BY part').all(Number(idx));
    const all = [data, ...parts.map((part) => part['data'])].filter((part) => part instanceof Uint8Array);
    const whole = parts.length === 0 && all[0] !== undefined ? all[0] : Uint8Array.from(Buffer.concat(all));
    if (snapshotChecksum(Number(idx), Number(term), String(config), whole) !== Number(row['crc']))
      throw this.damaged(`the snapshot at ${String(idx)}`);
    return { index: Number(idx), term: Number(term), config: JSON.parse(String(config)) as Configuration, data: whole };
  }

  private readEntries(from: number): Entry[] {
    const entries: Entry[] = [];
    for (const row of this.database
      .prepare('SELECT idx, term, kind, data, crc FROM entries WHERE idx >= ? ORDER BY idx')
      .iterate(from)) {
      const index = Number(row['idx']);
      const { data } = row;
      const expected = from + entries.length;
      if (index !== expected) throw this.damaged(`entry ${expected} is missing`);
      if (
        !(data instanceof Uint8Array) ||
        entryChecksum(index, Number(row['term']), Number(row['kind']), data) !== Number(row['crc'])
      )
        throw this.damaged(`entry ${index}`);
      entries.push(decodeEntry({ index, term: Number(row['term']), kind: Number(row['kind']), data }));
    }
    return entries;
  }

  private putHard(hard: HardState): void {
    this.run(
      'INSERT OR REPLACE INTO hard (id, term, voted_for, commit_index, crc) VALUES (1, ?, ?, ?, ?)',
      hard.term,
      hard.votedFor,
      hard.commit,
      hardChecksum(hard),
    );
  }

  private putEntry(entry: Entry): void {
    const { index, term } = entry;
    const data = encodeEntry(entry);
    const kind = kindCode(entry.kind);
    this.run(
      'INSERT INTO entries (idx, term, kind, data, crc) VALUES (?, ?, ?, ?, ?)',
      index,
      term,
      kind,
      data,
      entryChecksum(index, term, kind, data),
    );
  }

  private putSnapshot({ index, term, config, data }: Snapshot): void {
    const members = JSON.stringify(config);
    const count = partsOf(data);
    for (let part = 1; part <= count; part++) {
      const bytes = partAt(data, part);
      const isStaged = this.staged.index === index && this.staged.parts.get(part) === checksumOf(bytes);
      if (!isStaged) this.putPart(index, part, bytes);
    }
    this.run('DELETE FROM snapshot_parts WHERE idx = ? AND part > ?', index, count);
    this.run(
      'INSERT OR REPLACE INTO snapshot (id, idx, term, config, data, crc) VALUES (1, ?, ?, ?, ?, ?)',
      index,
      term,
      members,
      partAt(data, 0),
      snapshotChecksum(index, term, members, data),
    );
  }

  private putPart(index: number, part: number, bytes: Uint8Array): void {
    this.run('INSERT OR REPLACE INTO snapshot_parts (idx, part, data) VALUES (?, ?, ?)', index, part, bytes);
  }

  private snapshotIndex(): number {
    return Number(this.database.prepare('SELECT idx FROM snapshot').get()?.['idx'] ?? -1);
  }

  private run(sql: string, ...values: SQLInputValue[]): void {
    let statement = this.statements.get(sql);
    if (statement === undefined) {
      statement = this.database.prepare(sql);
      this.statements.set(sql, statement);
    }
    statement.run(...values);
  }

  private checkpoint(): void {
    this.stagedBytes = 0;
    try {
      this.database.exec('PRAGMA wal_checkpoint(PASSIVE)');
    } catch (error) {
      throw StoreUnwritable.because(this.path, error);
    }
  }

  private inTransaction(work: () => void): void {
    try {
      this.database.exec('BEGIN IMMEDIATE');
      work();
      this.database.exec('COMMIT');
    } catch (error) {
      // SQLite may have rolled back by itself, on a full disk for example.
      if (this.database.isTransaction) this.database.exec('ROLLBACK');
      throw StoreUnwritable.because(this.path, error);
    }
  }

  private damaged(what: string): StoreDamaged {
    return new StoreDamaged(this.path, what);
  }
}

/** Runs before SQLite opens the file, which would silently truncate the log at the damage. */
function refuseDamagedWal(path: string): void {
  const wal = `${path}-wal`;
  const findDamage = (): string | null => (existsSync(path) && existsSync(wal) ? walDamage(readFileSync(wal)) : null);
  // Checked twice, because a running member may have restarted the log during the first read.
  const damage = findDamage() === null ? null : findDamage();
  if (damage !== null) throw new StoreDamaged(path, damage);
}

/** Runs first, because merely opening the store for writing changes it. */
function refuseNewer(path: string, stateVersionMax: number): void {
  if (existsSync(path)) readable(untouched(path, formatOf) ?? FIRST_FORMAT, stateVersionMax);
}

/** The state version that a release must support; null for a new store. */
function formatOf(database: DatabaseSync): string | null {
  if (database.prepare("SELECT 1 FROM sqlite_master WHERE name = 'meta'").get() === undefined) return null;
  return metaIn(database, 'format') ?? 'none';
}

function readable(format: string, stateVersionMax: number): number {
  const stateVersion = Number(format);
  if (!Number.isInteger(stateVersion)) throw new Error(`its format is ${format}, which no release ever wrote`);
  if (stateVersion > stateVersionMax) throw new StateTooNew(stateVersion, stateVersionMax);
  return stateVersion;
}

function metaIn(database: DatabaseSync, name: string): string | null {
  const value = database.prepare('SELECT value FROM meta WHERE name = ?').get(name)?.['value'];
  return typeof value === 'string' ? value : null;
}

/** Checks again under the lock, because another process may have written since. */
function prepared(database: DatabaseSync, stateVersionMax: number): StoreIdentity & { readonly stateVersion: number } {
  const stateVersion = readable(formatOf(database) ?? FIRST_FORMAT, stateVersionMax);
  database.exec(`BEGIN IMMEDIATE; ${SCHEMA}`);
  const put = database.prepare('INSERT OR IGNORE INTO meta (name, value) VALUES (?, ?)');
  put.run('format', FIRST_FORMAT);
  put.run('storeId', randomUUID());
  database.exec('COMMIT');
  return { storeId: metaIn(database, 'storeId') ?? '', clusterId: metaIn(database, 'clusterId'), stateVersion };
}

function hardChecksum({ term, votedFor, commit }: HardState): number {
  return checksumOf(JSON.stringify([term, votedFor, commit]));
}

function entryChecksum(index: number, term: number, kind: number, data: Uint8Array): number {
  return checksumOf(data, checksumOf(`${index}/${term}/${kind}/`));
}

function snapshotChecksum(index: number, term: number, config: string, data: Uint8Array): number {
  return checksumOf(data, checksumOf(`${index}/${term}/${config}/`));
}
