/** Says what fills a member's thread pool, and which function keeps its event loop busy. */
import type { HotFunction, ThreadPool } from '@muster/contracts';
import { formatCount, formatMs, formatShare, plain } from '@muster/explain';
import { CLEAR_SHARE, findLargestGroup } from '@muster/reports';
import type { Facts, Watched } from '../input/facts.js';
import { findFullPool } from '../links/thread-pool.js';
import type { Reason } from './words.js';

const POOL_JOBS = new Map([
  [
    'files',
    {
      name: 'file system calls',
      advice: 'Check for a disk or mount that hangs or is slow, such as NFS. If the disk is fine',
    },
  ],
  [
    'crypto',
    {
      name: 'crypto',
      advice: 'Check the cost of password hashes, and check for a flood of logins. If that work is intended',
    },
  ],
  [
    'compression',
    { name: 'compression', advice: 'Check what is being compressed, and at which level. If that work is intended' },
  ],
]);
const UNSEEN_JOBS_ADVICE =
  'Check for native addons that use the pool, such as bcrypt or sharp. If their work is intended';

/** Describes the fullest thread pool among the members, or returns undefined if none is full. */
export function wordFullPool(members: readonly Watched[], facts: Facts): Reason | undefined {
  const pools = members.flatMap((member): ThreadPool | [] => findFullPool(member, 0, facts) ?? []);
  const [pool] = pools.sort((left, right) => right.waitMs - left.waitMs);
  if (pool === undefined) return undefined;
  const jobs = POOL_JOBS.get(pool.filledBy ?? '');
  const operation = pool.operation === undefined ? '' : `, mostly ${plain(pool.operation)}`;
  const content = jobs ? `It is busy with ${jobs.name}${operation}.` : 'The agent cannot see what keeps it busy.';
  return {
    label: `its thread pool is full${jobs ? ` of ${jobs.name}` : ''}`,
    evidence: `A job waits ${formatMs(pool.waitMs)} for Node's pool of ${formatCount(pool.size, 'thread')}, which serves files, crypto, compression and name lookups. ${content}`,
    advice: `${jobs?.advice ?? UNSEEN_JOBS_ADVICE}, raise UV_THREADPOOL_SIZE or add members.`,
  };
}

/** Returns the function that most of the members have found to be their hottest, if it takes a clear share. */
function findHotFunction(members: readonly Watched[], { reports }: Facts): HotFunction | undefined {
  const samples = members.flatMap((member) => reports?.findReport(member)?.hotFunction ?? []);
  return findLargestGroup(
    samples.filter(({ share }) => share >= CLEAR_SHARE),
    ({ at }) => at,
  )[0];
}

/** Returns the place of the hottest function if that function takes most of the event loop's busy time. */
export function findDominantFunction(members: readonly Watched[], facts: Facts): string | undefined {
  const hot = findHotFunction(members, facts);
  return hot !== undefined && hot.share > 1 / 2 ? plain(hot.at) : undefined;
}

export const adviseOnFunction = (place: string): string => `Check ${place}, and the data that it is given.`;

const nameLibrary = (library: string): string => (library === 'RegExp' ? 'a regular expression' : plain(library));

export function formatHotFunction(members: readonly Watched[], facts: Facts): string {
  const hot = findHotFunction(members, facts);
  if (hot === undefined) return '';
  const library = hot.library === undefined ? '' : `, mostly in ${nameLibrary(hot.library)}`;
  return `The hottest function is ${plain(hot.at)}, with ${formatShare(hot.share)} of the event loop's busy time${library}.`;
}
