/** What a child prints, kept in a file of bounded size: children write to it directly, even while `up` is busy. */
import { closeSync, copyFileSync, fstatSync, mkdirSync, openSync, readSync, statSync, truncateSync } from 'node:fs';
import { dirname } from 'node:path';

/** Above this size the log is copied to `.1` and truncated, so a child uses about twice as much. Bytes. */
const LOG_BYTES_MAX = 10 * 1024 * 1024;
const TAIL_BYTES = 16 * 1024;

/** Opened for appending, which is what makes cutting it while a child writes safe. */
export function openLog(file: string, mode: 'fresh' | 'append'): number {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  if (mode === 'fresh') closeSync(openSync(file, 'w'));
  return openSync(file, 'a');
}

/** Never throws: a failed rotation, as on a full disk, must not end the cluster. */
export function cutLogIfLarge(file: string, bytesMax = LOG_BYTES_MAX): void {
  try {
    if (statSync(file).size <= bytesMax) return;
    copyFileSync(file, `${file}.1`);
    truncateSync(file);
  } catch {
    // The next check tries again.
  }
}

/** The last lines of a file, of what was written from byte `from` on; empty when there is none. */
export function lastLines(file: string, countMax: number, from = 0): string[] {
  let fd: number;
  try {
    fd = openSync(file, 'r');
  } catch {
    return [];
  }
  try {
    const { size } = fstatSync(fd);
    // A log shorter than `from` was truncated since, so all of its content is new.
    const buffer = Buffer.alloc(Math.min(size < from ? size : size - from, TAIL_BYTES));
    readSync(fd, buffer, 0, buffer.length, size - buffer.length);
    return buffer
      .toString('utf8')
      .split('\n')
      .filter((line) => line.trim() !== '')
      .slice(-countMax);
  } finally {
    closeSync(fd);
  }
}
