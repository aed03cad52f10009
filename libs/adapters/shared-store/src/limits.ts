/** Limits on input. They are the same for every backend, so that backends are interchangeable. */
import type { DeleteOptions, ListOptions, PutOptions } from './shared-store.js';
import { refused } from './store-error.js';

/** Bytes of UTF-8. */
export const KEY_BYTES_MAX = 512;
/** Bytes of UTF-8. */
export const VALUE_BYTES_MAX = 1024 * 1024;
/** Ten years. Milliseconds. */
export const TTL_MS_MAX = 10 * 365 * 24 * 3_600_000;
export const PAGE_ENTRIES_MAX = 1000;
export const PAGE_ENTRIES = 100;
/** A page ends early past this many bytes of values. */
export const PAGE_BYTES = 4 * 1024 * 1024;
/** Expired entries that one write removes. */
export const SWEEP_ENTRIES = 20;

export function checkKey(key: string): void {
  if (key === '') throw refused('a key must not be empty');
  checkText('key', key, KEY_BYTES_MAX);
}

export function checkPut(key: string, value: string, options: PutOptions): void {
  checkKey(key);
  checkText(`value of ${JSON.stringify(key)}`, value, VALUE_BYTES_MAX);
  if (options.ttlMs !== undefined) checkTtl('ttlMs', options.ttlMs);
}

export function checkDelete(key: string, options: DeleteOptions): void {
  checkKey(key);
  if (options.tombstoneMs !== undefined) checkTtl('tombstoneMs', options.tombstoneMs);
}

export function checkTtl(name: string, ttlMs: number): void {
  if (!Number.isInteger(ttlMs) || ttlMs < 1 || ttlMs > TTL_MS_MAX)
    throw refused(`${name} must be a whole number of milliseconds from 1 to ${TTL_MS_MAX}, not ${ttlMs}`);
}

/** Validates the arguments and returns the page size. */
export function checkList(prefix: string, { limit = PAGE_ENTRIES, after }: ListOptions): number {
  checkText('prefix', prefix, KEY_BYTES_MAX);
  if (after !== undefined) checkText('place to go on from', after, KEY_BYTES_MAX);
  if (Number.isInteger(limit) && limit >= 1 && limit <= PAGE_ENTRIES_MAX) return limit;
  throw refused(`limit must be a whole number from 1 to ${PAGE_ENTRIES_MAX}, not ${limit}`);
}

/** A lone surrogate has no UTF-8 encoding, so two different strings could collide. */
function checkText(what: string, text: string, bytesMax: number): void {
  if (!text.isWellFormed()) throw refused(`the ${what} holds half a character (a lone surrogate)`);
  const bytes = Buffer.byteLength(text);
  if (bytes > bytesMax) throw refused(`the ${what} has ${bytes} bytes, and may have ${bytesMax}`);
}
