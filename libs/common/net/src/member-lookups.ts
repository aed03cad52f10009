/**
 * Looks up the host names of members. A resolver may leave the name of a member that is gone unanswered for many seconds.
 * A lookup cannot be cancelled, and a process runs only two at a time, so repeated ones would keep it from opening any
 * connection by name.
 */
import dns, { type LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { callbackify, promisify } from 'node:util';

/** `hints` are the flags of `getaddrinfo` that Node has chosen for a socket. */
export type FindAddresses = (host: string, hints?: number) => Promise<LookupAddress[]>;

/** A lookup that takes longer is late. */
const LATE_MS = 500;
/** After a late failure, the name rests for this many times as long as its lookup took. */
const REST_FACTOR = 4;
const NAMES_MAX = 20_000;

const askSystem: FindAddresses = (host, hints = 0) => promisify(dns.lookup)(host, { all: true, hints });

/** Lets all who ask for a name share the lookup that is under way. */
export function shareLookups(find = askSystem): FindAddresses {
  const pending = new Map<string, Promise<LookupAddress[]>>();
  return (host, hints) => {
    const found = pending.get(host) ?? find(host, hints).finally(() => pending.delete(host));
    pending.set(host, found);
    return found;
  };
}

/**
 * Runs one lookup at a time, so that the process's own work keeps the other. A name that has to wait gets its previous
 * addresses, because a silent name must not make other members look unreachable.
 */
export function queueLookups(find = askSystem): FindAddresses {
  const outcomes = new Map<string, { addresses?: LookupAddress[]; error?: unknown; restsUntilMs?: number }>();
  let previous: Promise<unknown> = Promise.resolve();

  async function run(host: string, hints?: number): Promise<LookupAddress[]> {
    const startMs = performance.now();
    if (outcomes.size >= NAMES_MAX) outcomes.delete(outcomes.keys().next().value as string);
    try {
      const addresses = await find(host, hints);
      outcomes.set(host, { addresses });
      return addresses;
    } catch (error) {
      const tookMs = performance.now() - startMs;
      if (tookMs > LATE_MS) outcomes.set(host, { error, restsUntilMs: performance.now() + REST_FACTOR * tookMs });
      else outcomes.delete(host);
      throw error;
    }
  }

  const enqueue = shareLookups((host, hints) => {
    const found = previous.then(() => run(host, hints));
    previous = found.catch(() => undefined);
    return found;
  });

  return (host, hints) => {
    const { addresses, error, restsUntilMs = -Infinity } = outcomes.get(host) ?? {};
    if (performance.now() < restsUntilMs) return Promise.reject(error as Error);
    if (addresses === undefined) return enqueue(host, hints);
    return new Promise((resolve, reject) => {
      const late = setTimeout(resolve, LATE_MS, addresses).unref();
      void enqueue(host, hints)
        .then(resolve, reject)
        .finally(() => clearTimeout(late));
    });
  };
}

/** Makes the option `lookup` of a socket. */
export const asLookupOption =
  (find: FindAddresses): LookupFunction =>
  (host, { all, hints }, callback) =>
    callbackify(() => find(host, hints))((error, found) => {
      if (error !== null) return callback(error, '');
      return all === true ? callback(null, found) : callback(null, found[0]?.address ?? '', found[0]?.family);
    });

/** For probes, which can wait. */
export const findInBackground = queueLookups();
/** For the connections of requests. */
export const sharedLookup = asLookupOption(shareLookups());
