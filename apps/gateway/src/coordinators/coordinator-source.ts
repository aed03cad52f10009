/** Members as coordinators agree on them: the default. */
import { memberOptions } from '@muster/agent';
import { coordinatorSource as addressSource, coordinatorTls, tokenSource } from '@muster/config';
import { gossipOf } from '@muster/gossip-node';
import { memberBus } from '@muster/messaging';
import { ClientTls } from '@muster/net';
import type { ServiceHost } from '@muster/service-host';
import type { GatewayConfig } from '../config.js';
import { commonRedis } from '../redis-url.js';
import { createViewCache } from '../view/create-view-cache.js';
import { GossipView } from '../view/gossip-view.js';
import type { MembershipSource } from '../view/membership-source.js';
import { ViewKeeper } from '../view/view-keeper.js';
import { CoordinatorReads } from './coordinator-reads.js';
import { CoordinatorRelay } from './coordinator-relay.js';
import { OverviewReads } from './overview-reads.js';
import { StoredEvents } from './stored-events.js';
import { ViewFleet } from './view-fleet.js';

export async function coordinatorSource(config: GatewayConfig, host: ServiceHost): Promise<MembershipSource> {
  const { metrics, logger } = host;
  const { quorumDoubtMs, watchSilenceMs, cacheSaveMs } = config.gateway;
  const coordinators = addressSource(config.cluster.coordinators);
  const token = tokenSource(config.access);
  const tls = new ClientTls(coordinatorTls(config, token()));
  const gossip = await gossipOf(config, host);
  const bus = memberBus({ config, host }, token);
  const cache = await createViewCache({
    url: commonRedis(config.redis) ?? config.redis.url,
    dataDir: config.node.dataDir,
    cluster: config.cluster.name,
    logger,
  });
  const agreed = new ViewKeeper({
    coordinators,
    token,
    tls,
    cache,
    quorumDoubtMs,
    watchSilenceMs,
    cacheSaveMs,
    metrics,
    logger,
  });
  const cluster = config.cluster.name;
  const hasTokens = config.access.rolesFile !== undefined;
  const view =
    gossip === null
      ? agreed
      : new GossipView({ agreed, rumours: () => gossip.rumours(), cluster, hasTokens, quorumDoubtMs, metrics, logger });
  const stored = new StoredEvents(new ClientTls(config.tls), config.access.openReads ? undefined : token);
  const reads = new OverviewReads({
    nodeId: host.nodeId,
    httpUrl: host.httpUrl,
    reads: new CoordinatorReads({ coordinators: () => agreed.coordinatorUrls(), metrics, tls }),
    view,
    stored,
  });
  return {
    view,
    reads,
    fleet: new ViewFleet(view, reads, () => agreed.coordinatorUrls()),
    agent: memberOptions({ config, host, bus, coordinators, token }),
    bus,
    gossip,
    stored,
    relay: new CoordinatorRelay({ coordinators: () => agreed.coordinatorUrls(), tls }),
  };
}
