/** Serves the members to other tools: Prometheus, Consul clients, DNS and HAProxy. */
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { type BeforeApplicationShutdown, Inject, Module, type OnModuleInit } from '@nestjs/common';
import type { GatewayConfig } from '../config.js';
import { MembershipModule } from '../membership/membership.module.js';
import { MEMBERSHIP_VIEW, type MembershipView } from '../view/membership-view.js';
import { BlockingQueries } from './blocking-queries.js';
import { Catalogue } from './catalogue.js';
import { ConsulQueries } from './consul-queries.js';
import { ConsulController } from './consul.controller.js';
import { openPorts } from './open-ports.js';
import { PrometheusController } from './prometheus.controller.js';

@Module({
  imports: [MembershipModule],
  controllers: [ConsulController, PrometheusController],
  providers: [
    ConsulQueries,
    { provide: Catalogue, inject: [MEMBERSHIP_VIEW], useFactory: (view: MembershipView) => new Catalogue(view) },
    {
      provide: BlockingQueries,
      inject: [Catalogue, SERVICE_CONFIG, SERVICE_HOST],
      useFactory: (catalogue: Catalogue, { discovery }: GatewayConfig, { metrics }: ServiceHost) =>
        new BlockingQueries(catalogue, { ...discovery, metrics }),
    },
  ],
  exports: [Catalogue, ConsulQueries],
})
export class DiscoveryModule implements OnModuleInit, BeforeApplicationShutdown {
  private readonly closing = new AbortController();

  constructor(
    private readonly catalogue: Catalogue,
    private readonly waiting: BlockingQueries,
    @Inject(SERVICE_CONFIG) private readonly config: GatewayConfig,
    @Inject(SERVICE_HOST) private readonly host: ServiceHost,
  ) {}

  /** Opens the ports for DNS and the agent check, where they are configured. */
  async onModuleInit(): Promise<void> {
    const { catalogue, config, host, closing } = this;
    try {
      await openPorts(config.discovery, { catalogue, host, signal: closing.signal });
    } catch (error) {
      closing.abort();
      throw error;
    }
  }

  /** Ends blocking queries while the HTTP server still runs. */
  beforeApplicationShutdown(): void {
    this.waiting.close();
    this.closing.abort();
  }
}
