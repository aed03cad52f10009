/** Builds the health checks. Gateways may share a Redis even when coordinators keep the members. */
import { ClientTls } from '@muster/net';
import type { ServiceHost } from '@muster/service-host';
import type { Sessions } from '@muster/sessions';
import { openStore, type SharedStore } from '@muster/shared-store';
import { backendPlace } from '../backend-place.js';
import type { GatewayConfig } from '../config.js';
import type { MembershipSource } from '../membership-source.js';
import { commonRedis } from '../redis-url.js';
import { HealthChecks } from './health-checks.js';
import { SyncCheck } from './sync-check.js';

export interface ChecksParts {
  readonly config: GatewayConfig;
  readonly host: Pick<ServiceHost, 'nodeId' | 'httpUrl'>;
  readonly source: MembershipSource;
  readonly sessions: Pick<Sessions, 'count'>;
}

export async function createChecks({ config, host, source, sessions }: ChecksParts): Promise<HealthChecks> {
  const { nodeId, httpUrl } = host;
  const store = await sharedStore(config);
  const sync = new SyncCheck({ nodeId, httpUrl, tls: new ClientTls(config.tls), store, view: source.view });
  return new HealthChecks({ nodeId, fleet: source.fleet, sync, sessionCount: () => sessions.count() });
}

async function sharedStore(config: GatewayConfig): Promise<SharedStore | null> {
  const place = backendPlace(config);
  const url = place?.url ?? commonRedis(config.redis);
  if (url === undefined) return null;
  return openStore({ url, namespace: `${config.cluster.name}/sync` });
}
