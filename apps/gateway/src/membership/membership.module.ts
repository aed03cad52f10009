/** Where this gateway learns the members: from coordinators or from a shared backend, as the settings say. */
import { Access, SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { HealthRegistry } from '@muster/telemetry';
import {
  type FactoryProvider,
  Inject,
  type InjectionToken,
  Module,
  type OnApplicationBootstrap,
  type OnApplicationShutdown,
} from '@nestjs/common';
import { AccessModule } from '../access/access.module.js';
import { backendPlace } from '../backend-place.js';
import { backendSource } from '../backend/backend-source.js';
import type { GatewayConfig } from '../config.js';
import { coordinatorSource } from '../coordinators/coordinator-source.js';
import { CONSISTENT_READS } from '../view/consistent-reads.js';
import { FLEET } from '../view/fleet.js';
import { MEMBERSHIP_SOURCE, type MembershipSource } from '../view/membership-source.js';
import { MEMBERSHIP_VIEW } from '../view/membership-view.js';

export const sourcePart = (provide: InjectionToken, name: keyof MembershipSource): FactoryProvider => ({
  provide,
  inject: [MEMBERSHIP_SOURCE],
  useFactory: (source: MembershipSource) => source[name] ?? null,
});

@Module({
  imports: [AccessModule],
  providers: [
    {
      provide: MEMBERSHIP_SOURCE,
      inject: [SERVICE_CONFIG, SERVICE_HOST, Access],
      useFactory: (config: GatewayConfig, host: ServiceHost, access: Access) => {
        const place = backendPlace(config);
        return place === null ? coordinatorSource(config, host) : backendSource({ config, host, access, place });
      },
    },
    sourcePart(MEMBERSHIP_VIEW, 'view'),
    sourcePart(CONSISTENT_READS, 'reads'),
    sourcePart(FLEET, 'fleet'),
    // As a provider, gossip is started and ended by Nest.
    sourcePart('GOSSIP', 'gossip'),
  ],
  exports: [MEMBERSHIP_SOURCE, MEMBERSHIP_VIEW, CONSISTENT_READS, FLEET],
})
export class MembershipModule implements OnApplicationBootstrap, OnApplicationShutdown {
  constructor(
    @Inject(MEMBERSHIP_SOURCE) private readonly source: MembershipSource,
    private readonly health: HealthRegistry,
  ) {}

  onApplicationBootstrap(): void {
    const { view } = this.source;
    this.health.register('view', () => view.readiness());
    void view.start();
  }

  /** Runs after the modules that read the view have ended. */
  async onApplicationShutdown(): Promise<void> {
    const { reads, view, bus } = this.source;
    await reads.close();
    await view.close();
    await bus?.close();
  }
}
