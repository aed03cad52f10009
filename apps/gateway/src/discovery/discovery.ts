/** Serves the members to other tools: Prometheus, Consul clients, DNS and HAProxy. */
import type { ServiceHost } from '@muster/service-host';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { GatewayConfig } from '../config.js';
import type { MembershipView } from '../view/membership-view.js';
import { BlockingQueries } from './blocking-queries.js';
import { Catalogue } from './catalogue.js';
import { openPorts } from './open-ports.js';
import { serveConsul } from './serve-consul.js';
import { serveTargets } from './serve-targets.js';

export class Discovery {
  private readonly catalogue: Catalogue;
  private readonly waiting: BlockingQueries;
  private readonly closing = new AbortController();

  constructor(
    private readonly config: Pick<GatewayConfig, 'cluster' | 'discovery' | 'node'>,
    private readonly host: ServiceHost,
    view: MembershipView,
  ) {
    this.catalogue = new Catalogue(view);
    this.waiting = new BlockingQueries(this.catalogue, { ...config.discovery, metrics: host.metrics });
  }

  /** To be called before the application starts. */
  serve(app: NestFastifyApplication): void {
    const { catalogue, waiting, config, host } = this;
    serveTargets(app, catalogue);
    serveConsul(app, {
      catalogue,
      waiting,
      cluster: config.cluster.name,
      self: { nodeId: host.nodeId, zone: config.node.zone, version: host.version },
    });
  }

  /** Opens the ports for DNS and the agent check, where they are configured. */
  async listen(): Promise<void> {
    const { catalogue, config, host, closing } = this;
    try {
      await openPorts(config.discovery, { catalogue, host, signal: closing.signal });
    } catch (error) {
      closing.abort();
      throw error;
    }
  }

  /** Ends blocking queries and closes the ports. Call it while the HTTP server still runs. */
  close(): void {
    this.waiting.close();
    this.closing.abort();
  }
}
