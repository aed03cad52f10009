/** Decides whether a member's thread pool is full, and which calls can be held up by it. */
import type { ThreadPool } from '@muster/contracts';
import { type Calls, CLEAR_SHARE, NOTICEABLE_MS } from '@muster/reports';
import type { Facts, Watched } from '../input/facts.js';
import { hasVirtualHosts } from '../topology/hosts.js';

/**
 * Returns the member's thread pool if jobs wait there long enough to account for a clear part of a wait of `waitedMs`.
 * A pool that lookups hold is not returned, because those lookups wait for DNS.
 */
export function findFullPool(member: Watched, waitedMs: number, { reports }: Facts): ThreadPool | undefined {
  const pool = reports?.findReport(member)?.threadPool;
  if (pool === undefined || pool.filledBy === 'lookups') return undefined;
  return pool.waitMs >= Math.max(NOTICEABLE_MS, CLEAR_SHARE * waitedMs) ? pool : undefined;
}

/**
 * True if the calls may be waiting for a thread. A lookup needs one, and so do the login to a database and the
 * compression of a Kafka record. A request or query that has been sent needs none.
 */
export function mayNeedThread({ to, step, troubled = [] }: Calls): boolean {
  if (step !== undefined) return step === 'lookup';
  return !hasVirtualHosts(to.slice(0, to.indexOf(':'))) && troubled.length === 0;
}
