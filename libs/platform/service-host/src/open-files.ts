/** Keeps waiting requests from using up the file descriptors that a service needs to answer and to connect. */
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { AppError } from './app-error.js';

/** Open files kept for ordinary requests, probes, Raft and the bus; at most half of the limit. */
export const RESERVED_FILES = 2000;

let ownLimit: number | undefined;

/** Node raises its soft limit to the hard one when it starts. Infinite where the system reports no limit. */
export function openFilesMax(): number {
  try {
    return (ownLimit ??= Number(
      /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? Infinity,
    ));
  } catch {
    return (ownLimit = Infinity);
  }
}

/** How many file descriptors long-lived connections may use together. */
export const lastingFilesMax = (filesMax: number): number =>
  Math.max(filesMax - RESERVED_FILES, Math.floor(filesMax / 2));

/**
 * For a handler that is about to wait for long. Throws if the connection has one of the reserved files. POSIX hands out
 * the lowest free descriptor, so its number says how many files all threads had open when it was accepted.
 */
export function requireFileToWait(socket: Socket, filesMax = openFilesMax()): void {
  const { fd = -1 } = (Reflect.get(socket, '_handle') ?? {}) as { readonly fd?: number };
  if (fd < lastingFilesMax(filesMax)) return;
  throw new AppError(
    'OPEN_FILES_EXHAUSTED',
    `this service has no open file left for a request that waits: ask another one, or raise its limit of open files (ulimit -Hn) from ${filesMax}`,
    { statusCode: 503 },
  );
}
