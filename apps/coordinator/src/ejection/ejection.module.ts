/** While this coordinator leads, it ejects outliers, and excludes members without a token or at a foreign address. */
import { type Timer, TIMERS, type Timers } from '@muster/base';
import { OutlierEjection } from '@muster/evidence';
import { Lanes } from '@muster/lane-server';
import { Reports } from '@muster/reports';
import { SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Inject, Module, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { BeatsModule } from '../beats/beats.module.js';
import { DetectionModule } from '../detection/detection.module.js';
import { LeaderModule } from '../leader/leader.module.js';
import { RecordingModule } from '../recording/recording.module.js';
import { AddressWatch } from './address-watch.js';
import { TokenWatch } from './token-watch.js';

const EVERY_MS = 1000;

@Module({
  imports: [BeatsModule, DetectionModule, LeaderModule, RecordingModule],
  providers: [AddressWatch, TokenWatch],
})
export class EjectionModule implements OnModuleInit, OnModuleDestroy {
  private timer: Timer | undefined;
  private ejection: OutlierEjection | undefined;

  constructor(
    private readonly cluster: Cluster,
    private readonly reports: Reports,
    private readonly lanes: Lanes,
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'logger'>,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'every' | 'nowMs'>,
  ) {}

  onModuleInit(): void {
    this.cluster.onLeaderState(() => (this.ejection = undefined));
    this.timer = this.timers.every(EVERY_MS, () => this.tick());
  }

  onModuleDestroy(): void {
    this.timer?.cancel();
  }

  private tick(): void {
    const { cluster, reports } = this;
    if (!cluster.leaderState().isLeader || !cluster.status().hasQuorum) return;
    const nowMs = this.timers.nowMs();
    const members = Array.from(cluster.membership.all(), ({ record }) => record);
    this.ejection ??= new OutlierEjection(nowMs);
    const ejections = this.ejection.evaluate(members, (member) => reports.resultsOf(member, nowMs), nowMs);
    for (const { member, message, pauseMs } of ejections) {
      this.lanes.send(member.nodeId, member.incarnation, message);
      if (pauseMs !== undefined)
        this.host.logger.warn(
          { member: member.nodeId, pauseMs },
          `${member.nodeId} fails its readiness probe for ${pauseMs / 1000} s: it fails requests that its peers answer`,
        );
    }
  }
}
