/** The members as readers see them: the agreed state with this coordinator's observations, at once or as a stream. */
import { TIMERS, type Timers } from '@muster/base';
import { SERVICE_CONFIG } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { AuthenticatedMembers } from '../beats/authenticated-members.js';
import { BeatsModule } from '../beats/beats.module.js';
import { CheckedModule } from '../checked/checked.module.js';
import { Checker } from '../checked/checker.js';
import { type CoordinatorConfig, isExposed } from '../config.js';
import { Detection } from '../detection/detection.js';
import { DetectionModule } from '../detection/detection.module.js';
import { Streams } from './streams.js';
import { Views } from './views.js';

@Module({
  imports: [BeatsModule, CheckedModule, DetectionModule],
  providers: [
    {
      provide: Views,
      inject: [SERVICE_CONFIG, Cluster, Detection, AuthenticatedMembers, Checker, TIMERS],
      useFactory: (
        config: CoordinatorConfig,
        cluster: Cluster,
        detection: Detection,
        authenticated: AuthenticatedMembers,
        checker: Checker,
        timers: Timers,
      ) => new Views(cluster, detection, timers, { isExposed: isExposed(config), authenticated, checker }),
    },
    {
      provide: Streams,
      inject: [SERVICE_CONFIG, Cluster, Views, TIMERS],
      useFactory: ({ coordinator }: CoordinatorConfig, cluster: Cluster, views: Views, timers: Timers) =>
        new Streams(cluster, views, coordinator.watchersMax, timers),
    },
  ],
  exports: [Views, Streams],
})
export class ViewsModule {}
