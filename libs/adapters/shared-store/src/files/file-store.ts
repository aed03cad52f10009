/**
 * Shared values as files, one each, timed by the clock of the host. For development: a list reads them all.
 *
 * A file is named after the digest of its key, so a key is never a path. Files are spread over 256 folders.
 */
import { createHash } from 'node:crypto';
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isMissing } from '../fault-facts.js';
import { journalFor } from '../file-system/journal-for.js';
import { checkDelete, checkKey, checkList, checkPut, checkTtl, PAGE_BYTES } from '../limits.js';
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
import { type Entry, readEntry, removeEntry, writeEntry } from './entry-file.js';
import { FolderLock } from './folder-lock.js';

const SHARD_NAME = /^[0-9a-f]{2}$/;
const ENTRY_NAME = /^[0-9a-f]{64}$/;

export interface FileStoreOptions {
  readonly folder: string;
  readonly namespace: string;
  readonly timeoutMs: number;
}

export class FileStore implements SharedStore {
  readonly kind = 'file';
  readonly place: string;
  private readonly folder: string;
  private readonly timeoutMs: number;
  private readonly lock: FolderLock;
  private opening: Promise<void> | null = null;
  private isClosed = false;
  /** The folder that was cleared of expired entries last. */
  private lastSwept = '';

  constructor({ folder, namespace, timeoutMs }: FileStoreOptions) {
    this.place = folder;
    this.folder = join(folder, safeName(namespace));
    this.timeoutMs = timeoutMs;
    this.lock = new FolderLock(this.folder);
  }

  async get(key: string): Promise<StoredValue | undefined> {
    checkKey(key);
    const entry = await this.guarded(() => readEntry(this.pathOf(key), Date.now()));
    return entry === undefined || entry.value === null ? undefined : timedValue(entry, entry.value);
  }

  async versionOf(key: string): Promise<string | undefined> {
    return (await this.get(key))?.version;
  }

  async put(key: string, value: string, options: PutOptions = {}): Promise<string | undefined> {
    checkPut(key, value, options);
    const { expected, ttlMs } = options;
    return this.alone(key, async (path, held, nowMs) => {
      if (held !== undefined && (held.value === null || expected === null)) return undefined;
      if (typeof expected === 'string' && held?.version !== expected) return undefined;
      const version = newVersion();
      const expiresUnixMs = ttlMs === undefined ? null : nowMs + ttlMs;
      await writeEntry(path, { key, value, version, putUnixMs: nowMs, expiresUnixMs });
      await this.sweep(nowMs);
      return version;
    });
  }

  async touch(key: string, ttlMs: number): Promise<boolean> {
    checkKey(key);
    checkTtl('ttlMs', ttlMs);
    return this.alone(key, async (path, held, nowMs) => {
      if (held === undefined || held.value === null) return false;
      await writeEntry(path, { ...held, expiresUnixMs: nowMs + ttlMs });
      return true;
    });
  }

  async delete(key: string, options: DeleteOptions = {}): Promise<boolean> {
    checkDelete(key, options);
    const { expected, tombstoneMs } = options;
    return this.alone(key, async (path, held, nowMs) => {
      const isThere = held !== undefined && held.value !== null;
      if (expected !== undefined && !(isThere && held.version === expected)) return false;
      const expiresUnixMs = nowMs + (tombstoneMs ?? 0);
      if (tombstoneMs === undefined) {
        if (isThere) await removeEntry(path);
      } else if (isThere || (held?.expiresUnixMs ?? 0) < expiresUnixMs)
        await writeEntry(path, { key, value: null, version: newVersion(), putUnixMs: nowMs, expiresUnixMs });
      return isThere;
    });
  }

  async list(prefix: string, options: ListOptions = {}): Promise<Page> {
    const limit = checkList(prefix, options);
    return this.guarded(async () => {
      const entries: StoredEntry[] = [];
      const after = options.after ?? '';
      let bytes = 0;
      for (const shard of await this.shards()) {
        if (shard < after.slice(0, 2)) continue;
        for (const name of await this.namesIn(shard)) {
          if (name <= after) continue;
          const entry = await readEntry(join(this.folder, shard, name), Date.now());
          if (entry === undefined || entry.value === null || !entry.key.startsWith(prefix)) continue;
          entries.push({ key: entry.key, ...timedValue(entry, entry.value) });
          bytes += entry.value.length;
          if (entries.length === limit || bytes > PAGE_BYTES) return { entries, next: name };
        }
      }
      return { entries };
    });
  }

  async increment(key: string, ttlMs: number): Promise<Count> {
    checkKey(key);
    checkTtl('ttlMs', ttlMs);
    return this.alone(key, async (path, held, nowMs) => {
      if (held !== undefined && !/^\d+$/.test(held.value ?? ''))
        throw refused(`${JSON.stringify(key)} holds something else than a count`);
      const count = Number(held?.value ?? 0) + 1;
      const expiresUnixMs = held?.expiresUnixMs ?? nowMs + ttlMs;
      await writeEntry(path, { key, value: String(count), version: newVersion(), putUnixMs: nowMs, expiresUnixMs });
      await this.sweep(nowMs);
      return { count, ttlMs: expiresUnixMs - nowMs };
    });
  }

  async ping(): Promise<void> {
    await this.guarded(() => readdir(this.folder));
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.lock.close();
  }

  /** Runs `work` under the folder's lock, with the key's current entry. */
  private alone<T>(
    key: string,
    work: (path: string, held: Entry | undefined, nowMs: number) => Promise<T>,
  ): Promise<T> {
    return this.guarded(() =>
      this.lock.during(this.timeoutMs, async () => {
        const path = this.pathOf(key);
        const nowMs = Date.now();
        return work(path, await readEntry(path, nowMs), nowMs);
      }),
    );
  }

  private async guarded<T>(work: () => Promise<T>): Promise<T> {
    try {
      if (this.isClosed) throw new Error('the store is closed');
      await (this.opening ??= this.open());
      return await work();
    } catch (error) {
      throw unavailable(this.place, error);
    }
  }

  private async open(): Promise<void> {
    try {
      await mkdir(this.folder, { recursive: true, mode: 0o700 });
      journalFor(this.folder);
    } catch (error) {
      this.opening = null;
      throw error;
    }
  }

  /** Removes the expired entries of one folder per write, in rotation. */
  private async sweep(nowMs: number): Promise<void> {
    const shards = await this.shards();
    const next = shards.find((name) => name > this.lastSwept) ?? shards[0];
    if (next === undefined) return;
    this.lastSwept = next;
    for (const name of await this.namesIn(next)) {
      const path = join(this.folder, next, name);
      if ((await readEntry(path, nowMs)) === undefined) await removeEntry(path);
    }
  }

  private async shards(): Promise<string[]> {
    return (await readdir(this.folder)).filter((name) => SHARD_NAME.test(name)).toSorted();
  }

  private async namesIn(shard: string): Promise<string[]> {
    try {
      return (await readdir(join(this.folder, shard))).filter((name) => ENTRY_NAME.test(name)).toSorted();
    } catch (error) {
      if (isMissing(error)) return [];
      throw error;
    }
  }

  private pathOf(key: string): string {
    const name = createHash('sha256').update(key).digest('hex');
    return join(this.folder, name.slice(0, 2), name);
  }
}
