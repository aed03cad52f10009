/** This file remembers the parts of a report that only some heartbeats carry: operations, usage and errors. */
import type { Results } from '@muster/contracts';
import { WINDOW_MS } from '../ledger/window.js';

/** A value is kept for this long, which is long enough to bridge one lost report. */
const KEPT_MS = 2.5 * WINDOW_MS;

export interface Recent<T> {
  readonly value: T;
  readonly atMs: number;
}

export type RecentOf<K extends 'usage' | 'operations' | 'errors'> = Recent<NonNullable<Results[K]>> | undefined;

/**
 * Replaces the remembered value with a new value. A value with an unchanged uptime is ignored, because a blocked
 * process repeats its last report.
 */
export function keepNewer<T extends { readonly upMs: number }>(
  remembered: Recent<T> | undefined,
  value: T | undefined,
  atMs: number,
): Recent<T> | undefined {
  const isNew = value !== undefined && value.upMs !== remembered?.value.upMs;
  return isNew ? { value, atMs } : remembered;
}

export const readIfRecent = <T>(remembered: Recent<T> | undefined, nowMs: number): T | undefined =>
  remembered !== undefined && nowMs - remembered.atMs <= KEPT_MS ? remembered.value : undefined;
