/** Where gateways keep the members without coordinators, as the settings say. Pure. */
import { join } from 'node:path';
import type { GatewayConfig } from './config.js';
import { commonRedis, redisUrl } from './redis-url.js';

export interface BackendPlace {
  /** As `openStore` takes it. */
  readonly url: string;
  /** False for a gateway that stands alone. */
  readonly isShared: boolean;
}

type Settings = Pick<GatewayConfig, 'cluster' | 'node' | 'redis'>;

/** What `cluster.coordinators` is when nobody set it. */
const COORDINATORS_DEFAULT = 'http://127.0.0.1:8081';

/** Null where coordinators keep the members. */
export function backendPlace(config: Settings): BackendPlace | null {
  const { enabled, backend, coordinators, statePath } = config.cluster;
  const { dataDir } = config.node;
  if (enabled === false) return { url: `sqlite:${join(dataDir, 'cluster-alone.db')}`, isShared: false };
  if (backend === undefined || coordinators.join() !== COORDINATORS_DEFAULT) return null;
  switch (backend) {
    case 'redis':
      return { url: redisOf(config), isShared: true };
    case 'sqlite':
      return { url: `sqlite:${statePath ?? join(dataDir, 'cluster.db')}`, isShared: true };
    case 'file':
      return { url: `file:${statePath ?? join(dataDir, 'cluster')}`, isShared: true };
  }
}

function redisOf({ cluster, redis }: Settings): string {
  const common = commonRedis(redis);
  if (common !== undefined && redis.url !== undefined) return common;
  const server = common ?? { host: cluster['redis.host'], port: cluster['redis.port'] };
  return redisUrl(server, { db: cluster['redis.db'], password: cluster['redis.password'] });
}
