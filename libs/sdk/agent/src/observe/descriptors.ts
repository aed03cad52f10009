/** Whether the process has run out of descriptors. `getaddrinfo` then reports that a name does not exist. */
import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';
import { fieldsOf } from '../hooks/guards.js';

/** A few may have been closed since the lookup failed in its thread. */
const SPARE = 4;
const LASTS_MS = 2000;
let lack: { readonly code: string; readonly atMs: number } | undefined;

export function noteLack(error: unknown, nowMs: number): void {
  const { code } = fieldsOf(error);
  if (code === 'EMFILE' || code === 'ENFILE') lack = { code, atMs: nowMs };
}

const recentLack = (nowMs: number): string | undefined =>
  lack && nowMs - lack.atMs < LASTS_MS ? lack.code : undefined;

/** `EMFILE` or `ENFILE`; undefined if there are enough. */
export function lackOfDescriptors(nowMs: number): string | undefined {
  const opened: number[] = [];
  try {
    while (recentLack(nowMs) === undefined && opened.length < SPARE) opened.push(openSync(devNull, 'r'));
  } catch (error) {
    noteLack(error, nowMs);
  }
  for (const one of opened) closeSync(one);
  return recentLack(nowMs);
}
