/** Checks names and options where they are given, so that one fault does not spoil a request with several steps. */
import { inspect } from 'node:util';
import { LEASE_NAME_LENGTH_MAX, LEASE_TTL_MS_MAX, type LeaseUse } from '@muster/contracts';
import { JOB_AFTER_CRASH_MS, TTL_MS_DEFAULT, TTL_MS_MIN } from '@muster/leases';
import type { LeaseOptions } from './lease.js';

export interface Terms {
  readonly name: string;
  readonly use: LeaseUse;
  readonly ttlMs: number;
  readonly keepMs: number;
  readonly afterCrashMs: number | null;
  readonly isFenced: boolean;
}

export function termsOf(name: string, use: LeaseUse, options: LeaseOptions, more: readonly string[] = []): Terms {
  requireOptions(options, ['ttlMs', 'keepMs', 'freeOnCrash', 'fenced', ...more]);
  const { ttlMs = TTL_MS_DEFAULT, keepMs = 0, freeOnCrash = true, fenced = false } = options;
  requireText('the name of a lease', name, LEASE_NAME_LENGTH_MAX);
  requireMs('ttlMs', ttlMs, TTL_MS_MIN);
  requireMs('keepMs', keepMs, 0);
  const afterCrashMs = freeOnCrash ? Math.max(keepMs, use === 'lead' ? 0 : JOB_AFTER_CRASH_MS) : null;
  return { name, use, ttlMs, keepMs, afterCrashMs, isFenced: fenced };
}

/** A misspelt option would otherwise be ignored, and the lease would silently get the default. */
export function requireOptions(options: unknown, names: readonly string[]): void {
  if (typeof options === 'function') throw new TypeError('the options are a function: `lead(name, work)` runs one');
  if (typeof options !== 'object' || options === null)
    throw new TypeError(`the options are ${inspect(options)}: give an object with ${names.join(', ')}`);
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new TypeError(`${inspect(unknown)} is no option here: there are ${names.join(', ')}`);
  const { freeOnCrash = true, fenced = false, signal } = options as Record<string, unknown>;
  for (const [name, value] of Object.entries({ freeOnCrash, fenced }))
    if (typeof value !== 'boolean') throw new TypeError(`${name} is ${inspect(value)}: give true or false`);
  if (fenced === true && freeOnCrash === false)
    throw new TypeError('fenced frees the lease after a crash, and freeOnCrash: false forbids that: give one of them');
  if (signal !== undefined && typeof (signal as Partial<AbortSignal> | null)?.throwIfAborted !== 'function')
    throw new TypeError('signal is no AbortSignal: give controller.signal, or AbortSignal.timeout(ms)');
}

export function requireText(what: string, text: unknown, lengthMax: number): void {
  if (typeof text === 'string' && text !== '' && text.length <= lengthMax) return;
  throw new TypeError(`${what} is ${inspect(text, { maxStringLength: 40 })}: give 1 to ${lengthMax} characters`);
}

export function requireCount(what: string, count: number): void {
  if (!Number.isInteger(count) || count < 1)
    throw new RangeError(`${what} is ${inspect(count)}: give a whole number from 1`);
}

export function requireMs(what: string, ms: number, least: number): void {
  if (Number.isInteger(ms) && ms >= least && ms <= LEASE_TTL_MS_MAX) return;
  throw new RangeError(`${what} is ${inspect(ms)}: give whole milliseconds, from ${least} to 366 days`);
}
