/** How many open requests a gateway can hold. */

export interface Resources {
  /** Of the machine or the container. Bytes. */
  readonly memoryBytes: number;
  /** The limit of V8's heap. Bytes. */
  readonly heapBytes: number;
  /** Infinite where the system has no such limit, or does not tell it. */
  readonly openFilesMax: number;
}

export interface Places {
  readonly count: number;
  /** The further places that stand for the buffers of a request whose reader is slow. 0 where memory is plenty. */
  readonly forBuffers: number;
  /** What allows no more. */
  readonly bound: 'memory' | 'open-files' | 'ceiling';
}

const MIB = 2 ** 20;
/** What a gateway needs without requests, and for each open one, with its two connections. Bytes. */
const MEMORY = { idle: 160 * MIB, each: 44 * 1024 };
/** A request takes 16 KiB of the heap, and V8 needs a third of it free. */
const HEAP = { idle: 64 * MIB, each: 24 * 1024 };
/** What waits in the gateway for a slow reader of an answer or an upload. Bytes. */
const BUFFER_BYTES = 160 * 1024;
/** For idle connections and the gateway's own files; at most a quarter of the limit. */
const FILES_RESERVED = 2500;
/** More would run out of local ports at one member, of which Linux has about 28,000. */
const PLACES_MAX = 20_000;
/** A gateway with very little memory still serves. */
const PLACES_MIN = 1000;

export function placesFor({ memoryBytes, heapBytes, openFilesMax }: Resources): Places {
  const fitting = Math.min((memoryBytes - MEMORY.idle) / MEMORY.each, (heapBytes - HEAP.idle) / HEAP.each);
  const byMemory = Math.max(PLACES_MIN, Math.floor(fitting));
  const byFiles = Math.floor(Math.max(0.75 * openFilesMax, openFilesMax - FILES_RESERVED) / 2);
  const count = Math.min(byMemory, byFiles, PLACES_MAX);
  const bytesEach = Math.max(MEMORY.each, (memoryBytes - MEMORY.idle) / count);
  const forBuffers = Math.round((MEMORY.each + BUFFER_BYTES) / bytesEach - 1);
  return {
    count,
    forBuffers: Math.max(0, forBuffers),
    bound: count === PLACES_MAX ? 'ceiling' : count === byFiles ? 'open-files' : 'memory',
  };
}
