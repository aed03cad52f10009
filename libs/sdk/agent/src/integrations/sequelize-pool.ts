/** The wait for the pool of Sequelize. Its queries are those of its driver. */
import { follow } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { beginCheckout } from '../observe/pools.js';
import type { Integration } from './integration.js';

type Pool = Readonly<Record<'using' | 'waiting' | 'maxSize', number>>;

export const sequelizePool: Integration = {
  module: 'sequelize-pool',
  majors: [7, 7],
  patches: {
    'lib/Pool.js': (exports) =>
      follow(prototypeOf(exports, 'Pool'), 'acquire', (pool: Pool) =>
        beginCheckout(pool, pool.using + pool.waiting >= pool.maxSize),
      ),
  },
};
