/** The features of a coordinator. */
import { gossipOf } from '@muster/gossip-node';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { type DynamicModule, Module } from '@nestjs/common';
import { AccessModule } from './access/access.module.js';
import { BeatsModule } from './beats/beats.module.js';
import { CheckedModule } from './checked/checked.module.js';
import type { CoordinatorConfig } from './config.js';
import { RemedyModule } from './consumer-groups/remedy.module.js';
import { Coordinator } from './coordinator.js';
import { CoordinatorLifecycle } from './coordinator-lifecycle.js';
import { CoreModule, type OutsideParts } from './core.module.js';
import { linkGossip } from './detection/gossip-link.js';
import { EjectionModule } from './ejection/ejection.module.js';
import { LeasesModule } from './leases/leases.module.js';
import { ActionsModule } from './actions/actions.module.js';
import { LimitsModule } from './limits/limits.module.js';
import { ProblemsModule } from './problems/problems.module.js';
import { RaftModule } from './raft/raft.module.js';
import { StatusModule } from './status/status.module.js';

@Module({
  imports: [
    StatusModule,
    ActionsModule,
    RaftModule,
    BeatsModule,
    CheckedModule,
    RemedyModule,
    ProblemsModule,
    LeasesModule,
    EjectionModule,
    LimitsModule,
    AccessModule,
  ],
  providers: [
    CoordinatorLifecycle,
    {
      provide: 'GOSSIP',
      inject: [SERVICE_CONFIG, SERVICE_HOST, Coordinator],
      useFactory: async (config: CoordinatorConfig, host: ServiceHost, { detection, cluster }: Coordinator) => {
        const gossip = await gossipOf(config, host);
        if (gossip !== null) linkGossip(gossip, detection, cluster);
        return gossip;
      },
    },
  ],
})
export class AppModule {
  static forRoot(outside: Partial<OutsideParts>): DynamicModule {
    return { module: AppModule, imports: [CoreModule.forRoot(outside)] };
  }
}
