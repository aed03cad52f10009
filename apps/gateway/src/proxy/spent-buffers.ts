/**
 * Frees the buffers of forwarded bodies while they are young.
 *
 * Buffers lie outside the heap, so they hardly fill the young generation. Left alone, V8 frees them by a full
 * collection about every 40 MB, which takes more CPU than forwarding them.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Far below the amount that starts a full collection. Collecting the young generation takes under a millisecond. */
const SPENT_BYTES_MAX = 8 * 2 ** 20;

let spentBytes = 0;
let collect: NodeJS.GCFunction | undefined;

function exposeCollector(): NodeJS.GCFunction {
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc') as NodeJS.GCFunction;
}

/** Call it with each piece of a body or a tunnel. */
export function noteForwarded({ length }: Buffer): void {
  spentBytes += length;
  if (spentBytes < SPENT_BYTES_MAX) return;
  spentBytes = 0;
  (collect ??= exposeCollector())({ type: 'minor' });
}
