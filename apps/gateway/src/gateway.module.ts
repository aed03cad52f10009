/** The features of a gateway. */
import { AgentModule } from '@muster/agent';
import { type DynamicModule, Module } from '@nestjs/common';
import { backendPlace } from './backend-place.js';
import type { GatewayConfig } from './config.js';
import { DataPathModule } from './data-path/data-path.module.js';
import { DiscoveryModule } from './discovery/discovery.module.js';
import { FleetModule } from './fleet/fleet.module.js';
import { HistoryModule } from './history/history.module.js';
import { BeatsModule } from './membership/beats.module.js';
import { MembershipModule } from './membership/membership.module.js';
import { ActionsModule } from './actions/actions.module.js';
import { PageModule } from './page/page.module.js';
import { RegistrationModule } from './registration/registration.module.js';
import { RelayModule } from './relay/relay.module.js';
import { SignInModule } from './sign-in/sign-in.module.js';
import { StatusModule } from './status/status.module.js';
import { TopologyModule } from './topology/topology.module.js';
import { TrendsModule } from './trends/trends.module.js';
import { MEMBERSHIP_SOURCE, type MembershipSource } from './view/membership-source.js';

@Module({
  imports: [
    DataPathModule,
    StatusModule,
    HistoryModule,
    TrendsModule,
    TopologyModule,
    ActionsModule,
    SignInModule,
    FleetModule,
    DiscoveryModule,
    RegistrationModule,
    PageModule,
  ],
})
export class GatewayModule {
  static forRoot(config: GatewayConfig): DynamicModule {
    const agent = AgentModule.forRootAsync({
      imports: [MembershipModule],
      inject: [MEMBERSHIP_SOURCE],
      useFactory: (source: MembershipSource) => source.agent,
    });
    return { module: GatewayModule, imports: [agent, backendPlace(config) === null ? RelayModule : BeatsModule] };
  }
}
