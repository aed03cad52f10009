/** The features of a coordinator. */
import { type DynamicModule, Module } from '@nestjs/common';
import { AccessModule } from './access/access.module.js';
import { ActionsModule } from './actions/actions.module.js';
import { AgreementModule } from './agreement/agreement.module.js';
import { BeatsModule } from './beats/beats.module.js';
import { CheckedModule } from './checked/checked.module.js';
import { ConnectionsModule, type OutsideParts } from './connections/connections.module.js';
import { ConsumerGroupsModule } from './consumer-groups/consumer-groups.module.js';
import { CoordinatorLifecycle } from './coordinator-lifecycle.js';
import { DetectionModule } from './detection/detection.module.js';
import { EjectionModule } from './ejection/ejection.module.js';
import { LeasesModule } from './leases/leases.module.js';
import { LimitsModule } from './limits/limits.module.js';
import { MetricsModule } from './metrics/metrics.module.js';
import { OwnMemberModule } from './own-member/own-member.module.js';
import { ProblemsModule } from './problems/problems.module.js';
import { PublishingModule } from './publishing/publishing.module.js';
import { RaftModule } from './raft/raft.module.js';
import { StatusModule } from './status/status.module.js';
import { ViewsModule } from './status/views.module.js';

@Module({
  imports: [
    AgreementModule,
    StatusModule,
    ActionsModule,
    RaftModule,
    BeatsModule,
    DetectionModule,
    PublishingModule,
    ViewsModule,
    OwnMemberModule,
    CheckedModule,
    ConsumerGroupsModule,
    ProblemsModule,
    LeasesModule,
    EjectionModule,
    LimitsModule,
    MetricsModule,
    AccessModule,
  ],
  providers: [CoordinatorLifecycle],
})
export class AppModule {
  static forRoot(outside: Partial<OutsideParts>): DynamicModule {
    return { module: AppModule, imports: [ConnectionsModule.forRoot(outside)] };
  }
}
