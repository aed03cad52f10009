/** A gateway without coordinators takes heartbeats itself, so its mode of access decides who can be a member. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { accessModeOf } from '@muster/config';
import { isLoopback, refuseLockOut, type ServiceHost } from '@muster/service-host';
import { Gauge } from 'prom-client';
import type { GatewayConfig } from '../config.js';

/** What a gateway without coordinators keeps in its data folder, by the kind of its backend. */
const STORES = ['cluster-alone.db', 'cluster.db', 'cluster', 'sessions.db', 'sessions', 'sign-outs.db'];

export function refuseGatewayLockOut(config: GatewayConfig): void {
  const { dataDir } = config.node;
  const hasRun = STORES.some((name) => existsSync(join(dataDir, name)));
  refuseLockOut(config, { modeFile: join(dataDir, 'gateway-access'), hasRun });
}

/** Returns whether the gateway takes heartbeats from anybody. */
export function reportOpenAccess(config: GatewayConfig, { metrics }: ServiceHost): boolean {
  const isExposed = accessModeOf(config) === 'open' && !isLoopback(config.http.host);
  new Gauge({
    name: 'gateway_exposed',
    help: '1 if this gateway takes heartbeats from other machines without a token or certificate.',
    registers: [metrics],
  }).set(isExposed ? 1 : 0);
  return isExposed;
}
