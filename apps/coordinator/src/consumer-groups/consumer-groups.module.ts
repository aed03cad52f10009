/** Kafka's consumer groups: what brokers say of them, turns for the remedy of stuck consumers, and the removal of dead ones. */
import { TIMERS, type Timers } from '@muster/base';
import type { ReportingMember } from '@muster/consumption';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Inject, Module, type OnApplicationBootstrap } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import type { CoordinatorConfig } from '../config.js';
import { PeerViews } from '../connections/peer-views.js';
import { Detection } from '../detection/detection.js';
import { DetectionModule } from '../detection/detection.module.js';
import { LeaderModule } from '../leader/leader.module.js';
import { observeGroups } from './group-metrics.js';
import { GroupWatch, readersOf, removingIn } from './group-watch.js';
import { HandOver } from './hand-over.js';
import { RemedyController } from './remedy.controller.js';

@Module({
  imports: [DetectionModule, LeaderModule],
  controllers: [RemedyController],
  providers: [
    {
      provide: GroupWatch,
      inject: [SERVICE_CONFIG, SERVICE_HOST, Cluster, Detection, TIMERS],
      useFactory: createWatch,
    },
    {
      provide: HandOver,
      inject: [SERVICE_HOST, Cluster, Detection, GroupWatch, PeerViews, TIMERS],
      useFactory: createHandOver,
    },
  ],
  exports: [GroupWatch, HandOver],
})
export class ConsumerGroupsModule implements OnApplicationBootstrap {
  constructor(
    private readonly cluster: Cluster,
    private readonly watch: GroupWatch,
    private readonly handOver: HandOver,
    @Inject(SERVICE_CONFIG) private readonly config: CoordinatorConfig,
  ) {}

  onApplicationBootstrap(): void {
    const { cluster, watch, handOver } = this;
    if (removingIn(this.config.groups).length > 0) cluster.listen((changes) => handOver.follow(changes));
    const lead = (): void => watch.lead(cluster.leaderState().isLeader);
    cluster.onLeaderState(lead);
    lead();
  }
}

function createWatch(
  config: CoordinatorConfig,
  { nodeId, logger, metrics }: ServiceHost,
  cluster: Cluster,
  detection: Detection,
  timers: Timers,
): GroupWatch {
  const watch = new GroupWatch({
    readers: readersOf(config, nodeId, logger),
    removingIn: removingIn(config.groups),
    prefix: config.kafka.prefix,
    members: () => reportingMembers(cluster, detection),
    timers,
    logger,
  });
  observeGroups(metrics, watch);
  return watch;
}

function createHandOver(
  { logger }: ServiceHost,
  cluster: Cluster,
  detection: Detection,
  watch: GroupWatch,
  peers: PeerViews,
  timers: Timers,
): HandOver {
  return new HandOver({
    cluster,
    detection,
    members: () => reportingMembers(cluster, detection),
    kafkas: () => watch.removing,
    haveOthersLost: (member) => peers.haveLost(member),
    timers,
    logger,
  });
}

function reportingMembers(cluster: Cluster, detection: Detection): ReportingMember[] {
  return Array.from(cluster.membership.all(), ({ record: { nodeId, status, incarnation } }) => ({
    nodeId,
    status,
    vitals: detection.vitals(nodeId, incarnation),
  }));
}
