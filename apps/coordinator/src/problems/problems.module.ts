/** Problems, and notifications about them. */
import { join } from 'node:path';
import { TIMERS, type Timers } from '@muster/base';
import type { MessageBus } from '@muster/contracts';
import { MESSAGE_BUS } from '@muster/messaging';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import type { CoordinatorConfig } from '../config.js';
import { Cluster } from '../agreement/cluster.js';
import { PeerViews } from '../connections/peer-views.js';
import { ConsumerGroupsModule } from '../consumer-groups/consumer-groups.module.js';
import { GroupWatch } from '../consumer-groups/group-watch.js';
import { Detection } from '../detection/detection.js';
import { DetectionModule } from '../detection/detection.module.js';
import { LeaderModule } from '../leader/leader.module.js';
import { RAFT_CONTROL, type RaftControl } from '../leader/raft-control.js';
import { Leases } from '../leases/leases.js';
import { LeasesModule } from '../leases/leases.module.js';
import { ProblemInputs } from '../recording/problem-inputs.js';
import { RecordingModule } from '../recording/recording.module.js';
import { ReportsModule } from '../reports/reports.module.js';
import { ProblemWatch } from './problem-watch.js';
import { ProblemsController } from './problems.controller.js';
import { ProblemRecords } from './records/problem-records.js';
import { RestartWatch, restartWatchOf } from './restart-watch.js';

@Module({
  imports: [ConsumerGroupsModule, DetectionModule, LeaderModule, LeasesModule, RecordingModule, ReportsModule],
  controllers: [ProblemsController],
  providers: [
    ProblemRecords,
    {
      provide: RestartWatch,
      inject: [SERVICE_CONFIG, SERVICE_HOST, Cluster, RAFT_CONTROL, TIMERS],
      useFactory: (
        config: CoordinatorConfig,
        { nodeId }: ServiceHost,
        cluster: Cluster,
        raft: RaftControl,
        timers: Timers,
      ) => restartWatchOf({ config, nodeId, timers }, cluster, raft),
    },
    {
      provide: ProblemWatch,
      inject: [
        SERVICE_CONFIG,
        SERVICE_HOST,
        Cluster,
        RAFT_CONTROL,
        GroupWatch,
        Leases,
        MESSAGE_BUS,
        ProblemInputs,
        Detection,
        RestartWatch,
        TIMERS,
        PeerViews,
      ],
      useFactory: (
        { problems: settings, notify, node }: CoordinatorConfig,
        { nodeId, logger, metrics }: ServiceHost,
        cluster: Cluster,
        raft: RaftControl,
        groups: GroupWatch,
        leases: Leases,
        bus: MessageBus,
        inputs: ProblemInputs,
        detection: Detection,
        restarts: RestartWatch,
        clock: Timers,
        peers: PeerViews,
      ) =>
        new ProblemWatch({
          settings,
          notify,
          nodeId,
          folder: join(node.dataDir, nodeId),
          logger,
          metrics,
          cluster,
          raft,
          groups,
          leases,
          bus,
          inputs,
          detection,
          restarts,
          clock,
          askProblems: (peer) => peers.problemsAt(peer),
        }),
    },
  ],
  exports: [ProblemRecords, ProblemWatch, RestartWatch],
})
export class ProblemsModule implements OnApplicationBootstrap, OnModuleDestroy {
  constructor(private readonly watch: ProblemWatch) {}

  onApplicationBootstrap(): Promise<void> {
    return this.watch.start();
  }

  /** Runs before the coordinator hands its leadership over. */
  onModuleDestroy(): Promise<void> {
    return this.watch.close();
  }
}
