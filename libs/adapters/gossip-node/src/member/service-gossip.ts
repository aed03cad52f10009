/** The gossip of one of our services: made from its configuration, started and ended by NestJS. */
import { coordinatorAddresses, gossipKeys, type GossipSettings } from '@muster/config';
import type { Logger } from '@muster/contracts';
import type { Address } from '@muster/gossip';
import type { Registry } from 'prom-client';
import type { Card } from './card.js';
import { gossipMetrics } from './gossip-metrics.js';
import { MemberGossip } from './member-gossip.js';
import { ownResources } from './own-resources.js';
import { GOSSIP_PORT, readAddress, withoutBrackets } from './seeds.js';

export interface GossipConfig {
  readonly gossip: GossipSettings;
  readonly cluster: { readonly name: string; readonly coordinators: readonly string[] };
  readonly node: Pick<Card, 'zone' | 'tags'> & { readonly advertiseHost?: string | undefined };
  readonly http: { readonly host: string };
}

export interface GossipHost {
  readonly service: string;
  readonly nodeId: string;
  readonly httpUrl: string;
  readonly logger: Logger;
  readonly metrics?: Registry;
  readonly health: { currentIncarnation(): number | null; readiness(): { readonly status: string } };
}

export class ServiceGossip extends MemberGossip {
  /** Throws a `ConfigError` without a key. */
  constructor(config: GossipConfig, host: GossipHost) {
    const { nodeId, logger, metrics } = host;
    const { port, advertisePort, joinDir, fanout, flatMembersMax, packetBytesMax } = config.gossip;
    let onPropagated: ((ms: number) => void) | undefined;
    super({
      nodeId,
      card: cardSource(config, host),
      keys: gossipKeys(config.gossip, (reason) =>
        logger.error({ reason }, 'gossip.keyFile is invalid: the old keys stay'),
      ),
      host: config.http.host,
      port,
      advertiseHost: config.node.advertiseHost,
      advertisePort,
      join: () => seedsOf(config),
      joinDir,
      fanout,
      flatMembersMax,
      packetBytesMax,
      logger,
      onPropagated: (ms) => onPropagated?.(ms),
    });
    if (metrics !== undefined) onPropagated = gossipMetrics(metrics, () => this.node);
  }

  onApplicationBootstrap(): void {
    this.start();
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.leave();
  }
}

function cardSource({ cluster, node: { zone, tags } }: GossipConfig, host: GossipHost): () => Card | null {
  const lasting = { cluster: cluster.name, service: host.service, zone, tags, resources: ownResources() };
  return () => {
    const incarnation = host.health.currentIncarnation();
    const { status } = host.health.readiness();
    if (incarnation === null || status === 'starting') return null;
    return { ...lasting, incarnation, httpUrl: host.httpUrl, isDraining: status === 'draining' };
  };
}

async function seedsOf({ gossip: { join, joinDir, port }, cluster }: GossipConfig): Promise<readonly Address[]> {
  if (join !== undefined || joinDir !== undefined) return (join ?? []).flatMap((text) => readAddress(text) ?? []);
  const urls = await coordinatorAddresses(cluster.coordinators);
  const hosts = new Set(urls.map((url) => withoutBrackets(new URL(url).hostname)));
  return [...hosts].map((host) => ({ host, port: port === 0 ? GOSSIP_PORT : port }));
}
