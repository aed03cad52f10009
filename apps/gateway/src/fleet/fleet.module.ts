/** The gateways as one fleet, and their health checks. */
import { ClientTls } from '@muster/net';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Sessions } from '@muster/sessions';
import { openStore, type SharedStore } from '@muster/shared-store';
import { Module, type OnApplicationShutdown } from '@nestjs/common';
import { backendPlace } from '../backend-place.js';
import type { GatewayConfig } from '../config.js';
import { MembershipModule } from '../membership/membership.module.js';
import { commonRedis } from '../redis-url.js';
import { SignInModule } from '../sign-in/sign-in.module.js';
import { FLEET, type Fleet } from '../view/fleet.js';
import { MEMBERSHIP_VIEW, type MembershipView } from '../view/membership-view.js';
import { FleetController } from './fleet.controller.js';
import { HealthChecks } from './health-checks.js';
import { SyncCheck } from './sync-check.js';

@Module({
  imports: [MembershipModule, SignInModule],
  controllers: [FleetController],
  providers: [
    {
      provide: SyncCheck,
      inject: [SERVICE_CONFIG, SERVICE_HOST, MEMBERSHIP_VIEW],
      useFactory: async (config: GatewayConfig, { nodeId, httpUrl }: ServiceHost, view: MembershipView) =>
        new SyncCheck({ nodeId, httpUrl, tls: new ClientTls(config.tls), store: await sharedStore(config), view }),
    },
    {
      provide: HealthChecks,
      inject: [SERVICE_HOST, FLEET, SyncCheck, Sessions],
      useFactory: ({ nodeId }: ServiceHost, fleet: Fleet, sync: SyncCheck, sessions: Sessions) =>
        new HealthChecks({ nodeId, fleet, sync, sessionCount: () => sessions.count() }),
    },
  ],
})
export class FleetModule implements OnApplicationShutdown {
  constructor(private readonly checks: HealthChecks) {}

  onApplicationShutdown(): Promise<void> {
    return this.checks.close();
  }
}

/** Gateways may share a Redis even when coordinators keep the members. */
async function sharedStore(config: GatewayConfig): Promise<SharedStore | null> {
  const url = backendPlace(config)?.url ?? commonRedis(config.redis);
  return url === undefined ? null : openStore({ url, namespace: `${config.cluster.name}/sync` });
}
