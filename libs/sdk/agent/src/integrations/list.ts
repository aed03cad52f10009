/** All integrations, and when they are installed. */
import { isEnabled } from '../hooks/disabled.js';
import { safely, type Undo } from '../hooks/guards.js';
import type { CallTable } from '../observe/call-table.js';
import { express } from './express.js';
import { fastify, observeBundledFastify } from './fastify.js';
import { grpc } from './grpc.js';
import { observeFetch, observeHttp, observeServiceCalls } from './http.js';
import { install, libraries } from './integration.js';
import { ioredis } from './ioredis.js';
import { confluent, kafkajs, observePlatformatic } from './kafka-clients.js';
import { knex } from './knex.js';
import { observeSockets } from './net.js';
import { next } from './next.js';
import { pg } from './pg.js';
import { sequelizePool } from './sequelize-pool.js';

const FRAMEWORKS = [express, fastify, next];
const DRIVERS = [pg, knex, sequelizePool, ioredis, grpc];
const KAFKA_CLIENTS = [kafkajs, confluent];

let isInstalled = false;

/** These cannot wait for an agent, because programs make their Kafka clients and routers first. */
export function installEarlyHooks(): void {
  if (isInstalled) return;
  isInstalled = true;
  for (const one of [...KAFKA_CLIENTS, ...FRAMEWORKS]) safely(() => install(one));
  if (isEnabled('fastify')) safely(observeBundledFastify);
}

export function observeCalls(table: CallTable): Undo[] {
  DRIVERS.forEach(install);
  return [
    observePlatformatic(),
    observeServiceCalls(table),
    ...(isEnabled('net') ? [observeSockets(table)] : []),
    ...(isEnabled('http-client') ? observeHttp(table) : []),
    ...(isEnabled('fetch') ? observeFetch(table) : []),
  ];
}

export const foundLibraries = (): Record<'patched' | 'unsupported', string[]> => ({
  patched: [...FRAMEWORKS, ...DRIVERS, ...KAFKA_CLIENTS]
    .map(({ module }) => module)
    .filter((one) => libraries.patched.has(one)),
  unsupported: [...libraries.unsupported],
});
