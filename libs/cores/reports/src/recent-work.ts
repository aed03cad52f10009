/** What only some heartbeats of a process carry: its operations, and its busiest route. */
import type { Results } from '@muster/contracts';
import { WINDOW_MS } from './failing.js';

/** Outlasts the loss of one report. */
const KEPT_MS = 2.5 * WINDOW_MS;

export interface Recent<T> {
  readonly value: T;
  readonly atMs: number;
}

export type RecentOf<K extends 'usage' | 'operations'> = Recent<NonNullable<Results[K]>> | undefined;

/** A blocked process repeats its last report. */
export const newerOf = <T extends { readonly upMs: number }>(
  last: Recent<T> | undefined,
  value: T | undefined,
  atMs: number,
): Recent<T> | undefined => (value === undefined || value.upMs === last?.value.upMs ? last : { value, atMs });

export const unlessOld = <T>(recent: Recent<T> | undefined, nowMs: number): T | undefined =>
  recent !== undefined && nowMs - recent.atMs <= KEPT_MS ? recent.value : undefined;
