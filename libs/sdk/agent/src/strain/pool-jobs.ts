/**
 * The unfinished jobs that the main thread has given to libuv's pool. Node lists those for files and lookups itself.
 * Those of crypto and zlib need hooks, and those of addons cannot be seen.
 */
import { createRequire } from 'node:module';
import type { Transform } from 'node:stream';
import type { PoolJobKind } from '@muster/contracts';
import { before, type Fields, fieldsOf, follow, isFunction, type Outcome, type Undo } from '../hooks/guards.js';
import { underSymbol } from '../hooks/symbols.js';
import type { PoolJob } from './pool-holders.js';

/** By an object that stands for the job for as long as it is unfinished. */
export type PoolJobs = ReadonlyMap<object, PoolJob>;

/** The native side of a stream of zlib. It has a buffer until that chunk is done. */
type ZlibHandle = Readonly<{ buffer?: unknown }>;

const KIND_OF_REQUEST: Readonly<Partial<Record<string, PoolJobKind>>> = {
  FSReqCallback: 'files',
  FSReqPromise: 'files',
  FileHandleCloseReq: 'files',
  GetAddrInfoReqWrap: 'lookups',
  GetNameInfoReqWrap: 'lookups',
};
/** With the number of arguments that must precede the callback. */
const COSTLY_CRYPTO = { pbkdf2: 5, scrypt: 3, argon2: 2, generateKeyPair: 1, generatePrime: 1 };
/** One class of stream for each class of handle. */
const ZLIB_CLASSES = ['Gzip', 'BrotliCompress', 'BrotliDecompress', 'ZstdCompress', 'ZstdDecompress'];
const JOBS_MAX = 1000;

const cryptoJobs = new Set<PoolJob>();
/** The latest job of each handle, which may have ended. */
const zlibJobs = new Map<ZlibHandle, PoolJob>();

const load = (name: string): Fields => createRequire(import.meta.url)(name) as Fields;
const endingWith = (end: () => void): Outcome => ({ succeeded: end, failed: end, drop: end });

/** It must precede the application, which may keep its own references to these functions. */
export function observeCostlyCrypto(): void {
  const crypto = load('node:crypto');
  for (const [operation, requiredArguments] of Object.entries(COSTLY_CRYPTO))
    follow(crypto, operation, (_, args) => {
      // A function in the wrong place must reach Node unwrapped, because Node's error names it.
      const at = args.findIndex(isFunction);
      if (at < requiredArguments || at !== args.length - 1 || cryptoJobs.size >= JOBS_MAX) return undefined;
      const job: PoolJob = { kind: 'crypto', operation };
      cryptoJobs.add(job);
      return endingWith(() => cryptoJobs.delete(job));
    });
}

/** Many answers are compressed, so this hook is installed only while work suffers. Each `write` is one job. */
export function observeCompression(): Undo {
  const zlib = load('node:zlib');
  const undos = ZLIB_CLASSES.filter((name) => name in zlib).map((name) => {
    // Only a stream reveals the class of its handle.
    const stream = new (zlib[name] as new () => Transform)();
    const prototype: unknown = Object.getPrototypeOf(fieldsOf(stream)['_handle']);
    stream.destroy();
    return before(prototype, 'write', noteZlibJob);
  });
  return () => {
    for (const undo of undos) undo();
    zlibJobs.clear();
  };
}

export function listPoolJobs(): PoolJobs {
  const jobs = new Map<object, PoolJob>();
  // `getActiveResourcesInfo` gives only names, which do not show whether a job is still the same.
  const requests = (process as { _getActiveRequests?: () => object[] })._getActiveRequests?.() ?? [];
  for (const request of requests) {
    const kind = KIND_OF_REQUEST[request.constructor.name];
    if (kind !== undefined && jobs.size < JOBS_MAX) jobs.set(request, { kind });
  }
  for (const job of cryptoJobs) jobs.set(job, job);
  for (const [handle, job] of zlibJobs)
    if (isAtWork(handle)) jobs.set(job, job);
    else zlibJobs.delete(handle);
  return jobs;
}

const streamOf = (handle: ZlibHandle): Transform => underSymbol(handle, 'owner_symbol') as Transform;

/** The class `BrotliCompress` belongs to the function `brotliCompress`. */
function noteZlibJob(handle: ZlibHandle): void {
  const { name } = streamOf(handle).constructor;
  const operation = /^\w{1,64}$/.test(name) ? name.charAt(0).toLowerCase() + name.slice(1) : undefined;
  if (zlibJobs.size >= JOBS_MAX) zlibJobs.clear();
  zlibJobs.set(handle, { kind: 'compression', ...(operation !== undefined && { operation }) });
}

/** A stream whose output nobody reads waits for its reader, and not for the pool. */
function isAtWork(handle: ZlibHandle): boolean {
  const { destroyed, readableLength, readableHighWaterMark } = streamOf(handle);
  return Boolean(handle.buffer) && !destroyed && readableLength < readableHighWaterMark;
}
