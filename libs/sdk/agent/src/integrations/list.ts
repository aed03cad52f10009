/** Lists all integrations, and decides when each of them is installed. */
import { nameUncounted } from '@muster/counting';
import { isEnabled } from '../hooks/disabled.js';
import { safely, type Undo } from '../hooks/guards.js';
import { CallTable } from '../observe/call-table.js';
import { observeCostlyCrypto } from '../strain/pool-jobs.js';
import { guardSampling } from '../strain/sampling-guard.js';
import { DRIVERS } from './drivers.js';
import { express } from './express.js';
import { fastify, observeBundledFastify } from './fastify.js';
import { observeFiles } from './files.js';
import { GRAPHQL, observeGraphqlChannels } from './graphql/executors.js';
import { servesGrpc } from './grpc-server.js';
import { observeHttp, observeServiceCalls } from './http.js';
import { install, libraries } from './integration.js';
import { observePlatformatic } from './kafka-clients.js';
import { koa, observeKoaMiddleware } from './koa.js';
import { observeLoggers } from './loggers.js';
import { observeSockets } from './net.js';
import { next } from './next.js';
import { QUEUES } from './queues.js';
import { observeFetch } from './undici.js';
import { findImportedLibraries, listUncountedWork, unobservedLibraries } from './unobserved.js';

const FRAMEWORKS = [express, fastify, koa, next];
export const INTEGRATIONS = [...FRAMEWORKS, ...GRAPHQL, ...DRIVERS, ...QUEUES];

let isInstalled = false;

/** Installs the hooks that cannot wait for an agent, because programs create their Kafka clients and routers first. */
export function installEarlyHooks(): void {
  if (isInstalled) return;
  isInstalled = true;
  // `guardSampling` comes first, because it passes all earlier wrappers of Node's functions on to ES modules.
  safely(guardSampling);
  for (const integration of [...QUEUES, ...FRAMEWORKS]) safely(() => install(integration));
  if (isEnabled('graphql')) for (const integration of GRAPHQL) safely(() => install(integration));
  if (isEnabled('graphql')) safely(observeGraphqlChannels);
  if (isEnabled('fastify')) safely(observeBundledFastify);
  if (isEnabled('koa')) safely(observeKoaMiddleware);
  if (isEnabled('loggers')) safely(observeLoggers);
  if (isEnabled('files')) safely(observeFiles);
  if (isEnabled('thread-pool')) safely(observeCostlyCrypto);
  if (isEnabled('net')) safely(findImportedLibraries);
}

export function observeCalls(table: CallTable): Undo[] {
  DRIVERS.forEach(install);
  CallTable.current = table;
  return [
    () => void (CallTable.current = null),
    observePlatformatic(),
    observeServiceCalls(table),
    ...(isEnabled('net') ? observeSockets(table) : []),
    ...(isEnabled('http-client') ? observeHttp(table) : []),
    ...(isEnabled('fetch') ? observeFetch(table) : []),
  ];
}

export const foundLibraries = (): Record<'patched' | 'unsupported' | 'unobserved', string[]> & {
  servesGrpc: boolean;
} => ({
  servesGrpc: servesGrpc(),
  patched: [...INTEGRATIONS.map(({ module }) => module), '@platformatic/kafka'].filter((name) =>
    libraries.patched.has(name),
  ),
  unobserved: [...listUncountedWork().map(nameUncounted), ...unobservedLibraries()],
  unsupported: [...libraries.unsupported],
});
