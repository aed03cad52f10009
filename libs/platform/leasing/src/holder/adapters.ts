/** Leases in the shapes that schedulers take. The schedulers themselves are not imported. */
import { LEASE_NAME_LENGTH_MAX, type LeaseStep } from '@muster/contracts';
import { IMPAIRED_TICK_DELAY_MS, JOB_AFTER_CRASH_MS } from '@muster/leases';
import { LeaseError, type LeaseOptions } from './lease.js';
import type { LeaseClient } from './lease-client.js';
import { requireMs, requireOptions, requireText } from './terms.js';

/** For `setRunCoordinator` of node-cron. */
export interface RunCoordinator {
  shouldRun(key: string, ttlMs: number): Promise<boolean>;
}

/** The store of `@nestjs/locks`. The library renews its locks, and stops their work. */
export interface LockStore {
  acquire(
    key: string,
    owner: string,
    ttl: number,
  ): Promise<{ acquired: true; fencingToken: number } | { acquired: false }>;
  renew(key: string, owner: string, ttl: number): Promise<boolean>;
  release(key: string, owner: string): Promise<boolean>;
}

export type LockStoreOptions = Pick<LeaseOptions, 'freeOnCrash' | 'fenced'>;

type OwnerStep = Extract<LeaseStep, { owner: string }>;

const OWNER_LENGTH_MAX = 256;

/** Each tick has its own key, which is never freed early: an instance with a late clock would run the tick again. */
export function runCoordinatorOf(client: LeaseClient): RunCoordinator {
  return {
    async shouldRun(name, ttlMs) {
      const { newId, impairment, timers } = client.channel.options;
      // Delay an impaired instance only well within the time to live, after which the tick would be granted again.
      if (impairment?.() && ttlMs >= 10 * IMPAIRED_TICK_DELAY_MS) await timers.sleep(IMPAIRED_TICK_DELAY_MS);
      const owner = newId();
      return (await acquire(client, { name, owner, use: 'tick', ttlMs, afterCrashMs: null })) !== null;
    },
  };
}

export function lockStoreOf(client: LeaseClient, options: LockStoreOptions = {}): LockStore {
  requireOptions(options, ['freeOnCrash', 'fenced']);
  const afterCrashMs = options.freeOnCrash === false ? null : JOB_AFTER_CRASH_MS;
  const isFenced = options.fenced;
  const kindOf = async (step: OwnerStep): Promise<string> => (await client.channel.persist(valid(step))).result.kind;
  return {
    async acquire(name, owner, ttlMs) {
      const fencingToken = await acquire(client, { name, owner, use: 'job', ttlMs, afterCrashMs, isFenced });
      return fencingToken === null ? { acquired: false } : { acquired: true, fencingToken };
    },
    renew: async (name, owner, ttlMs) => (await kindOf({ kind: 'renew', name, owner, ttlMs })) === 'renewed',
    release: async (name, owner) => (await kindOf({ kind: 'release', name, owner, keepMs: 0 })) === 'released',
  };
}

/** Resolves with the token, or with null. */
async function acquire(
  { channel, isEnding }: LeaseClient,
  request: Omit<Extract<LeaseStep, { kind: 'acquire' }>, 'kind' | 'requestId'>,
): Promise<number | null> {
  const step = valid({ kind: 'acquire', requestId: channel.options.newId(), ...request });
  if (isEnding) return null;
  const { result } = await channel.persist(step);
  if (result.kind === 'refused') throw new LeaseError('LEASE_REFUSED', result.reason);
  return result.kind === 'granted' ? result.token : null;
}

function valid(step: OwnerStep): OwnerStep {
  requireText('the key', step.name, LEASE_NAME_LENGTH_MAX);
  requireText('the owner', step.owner, OWNER_LENGTH_MAX);
  if (step.kind !== 'release') requireMs('the time to live', step.ttlMs, 1);
  return step;
}
