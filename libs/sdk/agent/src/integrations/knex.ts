/** Observes the wait for the pool of Knex. The integration of the database driver counts its queries. */
import { follow, type Outcome } from '../hooks/guards.js';
import { beginCheckout, beginHandover } from '../observe/pools.js';
import type { Integration } from './integration.js';

interface Pool extends Readonly<Record<'numFree' | 'numUsed' | 'numPendingAcquires', () => number>> {
  readonly max: number;
  readonly used: readonly { readonly resource: unknown }[];
}

const inUse = ({ used }: Pool): unknown[] => used.map(({ resource }) => resource);

function begin(pool: Pool): Outcome | undefined {
  const waiting = pool.numPendingAcquires();
  if (pool.numFree() > waiting) return beginHandover(pool);
  return beginCheckout(pool, pool.numUsed() + waiting >= pool.max, undefined, inUse);
}

export const knex: Integration = {
  module: 'knex',
  majors: [2, 3],
  patches: {
    'lib/client.js': ({ prototype }: { prototype: unknown }) =>
      follow(prototype, 'acquireConnection', ({ pool }: { readonly pool?: Pool }) => pool && begin(pool)),
  },
};
