/** The wait for the pool of Knex. Its queries are those of its driver. */
import { follow } from '../hooks/guards.js';
import { beginCheckout } from '../observe/pools.js';
import type { Integration } from './integration.js';

interface Client {
  readonly pool?: Readonly<Record<'numUsed' | 'numPendingAcquires', () => number> & { max: number }>;
}

export const knex: Integration = {
  module: 'knex',
  majors: [2, 3],
  patches: {
    'lib/client.js': ({ prototype }: { prototype: unknown }) =>
      follow(
        prototype,
        'acquireConnection',
        ({ pool }: Client) => pool && beginCheckout(pool, pool.numUsed() + pool.numPendingAcquires() >= pool.max),
      ),
  },
};
