/**
 * The unfinished jobs that the main thread has given to libuv's pool. Node lists those for files and lookups itself.
 * Those of crypto and zlib need hooks, and those of addons cannot be seen.
 */
import { createRequire } from 'node:module';
import type { Transform } from 'node:stream';
import type { PoolJobKind } from '@muster/contracts';
import { type Fields, fieldsOf, follow, isFunction, type Outcome, type Undo } from '../hooks/guards.js';
import type { PoolJob } from './pool-holders.js';

/** By an object that stands for the job for as long as it is unfinished. */
export type PoolJobs = ReadonlyMap<object, PoolJob>;

type ZlibStream = Transform & { readonly bytesWritten: number };

const KIND_OF_REQUEST: Readonly<Partial<Record<string, PoolJobKind>>> = {
  FSReqCallback: 'files',
  FSReqPromise: 'files',
  FileHandleCloseReq: 'files',
  GetAddrInfoReqWrap: 'lookups',
  GetNameInfoReqWrap: 'lookups',
};
/** With the number of arguments that must precede the callback. */
const COSTLY_CRYPTO = { pbkdf2: 5, scrypt: 3, argon2: 2, generateKeyPair: 1, generatePrime: 1 };
const JOBS_MAX = 1000;

const cryptoJobs = new Set<PoolJob>();
/** A stream gives the pool one job after the other for a large chunk. Its progress tells them apart. */
const zlibJobs = new Map<ZlibStream, PoolJob & { readonly bytesWritten: number }>();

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

/** Many answers are compressed, so this hook is installed only while work suffers. */
export function observeCompression(): Undo {
  const ofZlib: unknown = Object.getPrototypeOf(fieldsOf(load('node:zlib')['Gzip']).prototype);
  const undo = follow(Object.getPrototypeOf(ofZlib), '_transform', (stream: ZlibStream) => {
    if (zlibJobs.size >= JOBS_MAX) return undefined;
    zlibJobs.set(stream, zlibJobOf(stream));
    return endingWith(() => zlibJobs.delete(stream));
  });
  return () => {
    undo();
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
  for (const [stream, known] of zlibJobs) {
    const job = known.bytesWritten === stream.bytesWritten ? known : zlibJobOf(stream);
    if (stream.destroyed) zlibJobs.delete(stream);
    else zlibJobs.set(stream, job);
    // A stream whose output nobody reads waits for its reader, and not for the pool.
    if (!stream.destroyed && stream.readableLength < stream.readableHighWaterMark) jobs.set(job, job);
  }
  return jobs;
}

/** The class `BrotliCompress` belongs to the function `brotliCompress`. */
function zlibJobOf({ constructor: { name }, bytesWritten }: ZlibStream): PoolJob & { readonly bytesWritten: number } {
  const operation = /^\w{1,64}$/.test(name) ? name.charAt(0).toLowerCase() + name.slice(1) : undefined;
  return { kind: 'compression', ...(operation !== undefined && { operation }), bytesWritten };
}
