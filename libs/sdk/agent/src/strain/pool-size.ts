/** The number of threads in libuv's pool. */
import { readdirSync, readFileSync } from 'node:fs';
import { safely } from '../hooks/guards.js';

const SIZE_DEFAULT = 4;
const SIZE_MAX = 1024;
const THREADS = '/proc/self/task';

/** libuv reads the variable with `atoi` into an unsigned number, so a negative one means the maximum. */
export function poolSizeOf(variable: string | undefined): number {
  if (variable === undefined) return SIZE_DEFAULT;
  const size = parseInt(variable, 10) || 1;
  return size < 0 ? SIZE_MAX : Math.min(size, SIZE_MAX);
}

/** A program may set the variable too late for it to count. So the threads are counted where libuv names them. */
export function readPoolSize(): number {
  const isOfPool = (id: string): boolean =>
    safely(() => readFileSync(`${THREADS}/${id}/comm`, 'latin1')) === 'libuv-worker\n';
  return safely(() => readdirSync(THREADS).filter(isOfPool).length) || poolSizeOf(process.env['UV_THREADPOOL_SIZE']);
}
