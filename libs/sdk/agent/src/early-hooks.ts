/** Hooks that cannot wait for an agent, because programs make their Kafka clients and routers first. */
import { isEnabled } from './hooks/disabled.js';
import { safely } from './hooks/guards.js';
import { findKafkaClients } from './kafka-clients.js';
import { observeExpress } from './requests/express.js';
import { observeFastify } from './requests/fastify.js';

let isInstalled = false;

export function installEarlyHooks(): void {
  if (isInstalled) return;
  isInstalled = true;
  safely(findKafkaClients);
  if (isEnabled('express')) safely(observeExpress);
  if (isEnabled('fastify')) safely(observeFastify);
}
