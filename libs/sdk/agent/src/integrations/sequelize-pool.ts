/** Observes the wait for the pool of Sequelize. The integration of the database driver counts its queries. */
import { follow } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { beginCheckout, beginHandover } from '../observe/pools.js';
import type { Integration } from './integration.js';

interface Pool extends Readonly<Record<'available' | 'using' | 'waiting' | 'maxSize', number>> {
  readonly _inUseObjects: readonly { readonly resource: unknown }[];
}

const inUse = (pool: Pool): unknown[] => pool['_inUseObjects'].map(({ resource }) => resource);

export const sequelizePool: Integration = {
  module: 'sequelize-pool',
  majors: [7, 8],
  patches: {
    'lib/Pool.js': (exports) =>
      follow(prototypeOf(exports, 'Pool'), 'acquire', (pool: Pool) =>
        pool.available > pool.waiting
          ? beginHandover(pool)
          : beginCheckout(pool, pool.using + pool.waiting >= pool.maxSize, undefined, inUse),
      ),
  },
};
