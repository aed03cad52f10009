/**
 * The port for small values that several processes share.
 *
 * `testing/shared-store-contract.ts` tests Redis, SQLite and files against this contract. A failed operation rejects
 * with a `StoreError` within the store's time limit. A failed write may or may not have happened: read again.
 */

export interface StoredValue {
  readonly value: string;
  /** Unique among all writes to the key. Opaque: compare it for equality only. */
  readonly version: string;
  /** Time since the value was put, by the clock of the backend. Milliseconds, >= 0. */
  readonly ageMs: number;
  /** Time until it expires; null: it does not. Milliseconds. */
  readonly ttlMs: number | null;
}

export interface StoredEntry extends StoredValue {
  readonly key: string;
}

export interface PutOptions {
  /** Compare-and-set: put only if the key has this version or, for null, is absent. Default: unconditional. */
  readonly expected?: string | null;
  /** The value expires after this time. Milliseconds, 1..`TTL_MS_MAX`. Default: never. */
  readonly ttlMs?: number;
}

export interface DeleteOptions {
  /** Delete only this version. Default: whatever is there. */
  readonly expected?: string;
  /**
   * Blocks every put of the key for this time. Milliseconds, 1..`TTL_MS_MAX`. Default: none. Meant for single-use keys,
   * such as those of sessions, so that a slow request cannot undo a sign-out.
   */
  readonly tombstoneMs?: number;
}

export interface ListOptions {
  /** The `next` of the previous page. */
  readonly after?: string;
  /** Entries of a page. Count, 1..`PAGE_ENTRIES_MAX`. Default 100. */
  readonly limit?: number;
}

export interface Page {
  /** May be fewer than asked for, even none, while there is a next page. In no promised order. */
  readonly entries: readonly StoredEntry[];
  /** Absent on the last page. */
  readonly next?: string;
}

export interface Count {
  /** Increments in the current window, including this one. */
  readonly count: number;
  /** Time until the count resets. Milliseconds. */
  readonly ttlMs: number;
}

export type StoreKind = 'redis' | 'sqlite' | 'file';

export interface SharedStore {
  readonly kind: StoreKind;
  /** For display: `10.0.0.9:6379`, or the path. Never a password. */
  readonly place: string;
  get(key: string): Promise<StoredValue | undefined>;
  /** Only the version, to check whether a cached value is current. */
  versionOf(key: string): Promise<string | undefined>;
  /** Returns the new version; undefined if `expected` does not match or the key has a tombstone. */
  put(key: string, value: string, options?: PutOptions): Promise<string | undefined>;
  /** Sets the TTL without changing version or age. Returns false for a missing key, and does not create it. */
  touch(key: string, ttlMs: number): Promise<boolean>;
  /** Whether there was something to delete. A tombstone is set in either case, unless `expected` differs. */
  delete(key: string, options?: DeleteOptions): Promise<boolean>;
  /** Pages through the keys that begin with `prefix`. An entry that exists throughout is listed exactly once. */
  list(prefix: string, options?: ListOptions): Promise<Page>;
  /** A fixed-window counter: the first increment starts a window of `ttlMs`, after which the count resets. */
  increment(key: string, ttlMs: number): Promise<Count>;
  /** Resolves when the backend answers. */
  ping(): Promise<void>;
  close(): Promise<void>;
}
