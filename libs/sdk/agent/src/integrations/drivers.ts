/** Clients of databases and other servers. They are patched once calls are counted. */
import { grpc } from './grpc.js';
import type { Integration } from './integration.js';
import { ioredis } from './ioredis.js';
import { knex } from './knex.js';
import { pg } from './pg.js';
import { sequelizePool } from './sequelize-pool.js';

export const DRIVERS: readonly Integration[] = [pg, knex, sequelizePool, ioredis, grpc];
