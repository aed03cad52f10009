/** The metrics that are read from the coordinator's state at each scrape. */
import { TIMERS, type Timers } from '@muster/base';
import { Lanes } from '@muster/lane-server';
import { RaftGroup } from '@muster/raft-node';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Inject, Module, type OnModuleInit } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { BeatsModule } from '../beats/beats.module.js';
import { Canary } from '../beats/canary.js';
import { type CoordinatorConfig, isExposed } from '../config.js';
import { Detection } from '../detection/detection.js';
import { DetectionModule } from '../detection/detection.module.js';
import { Streams } from '../status/streams.js';
import { ViewsModule } from '../status/views.module.js';
import { observeState } from './state-metrics.js';

@Module({ imports: [BeatsModule, DetectionModule, ViewsModule] })
export class MetricsModule implements OnModuleInit {
  constructor(
    private readonly cluster: Cluster,
    private readonly group: RaftGroup,
    private readonly detection: Detection,
    private readonly streams: Streams,
    private readonly lanes: Lanes,
    private readonly canary: Canary,
    @Inject(SERVICE_CONFIG) private readonly config: CoordinatorConfig,
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'metrics'>,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'nowMs'>,
  ) {}

  onModuleInit(): void {
    observeState(this.host.metrics, {
      cluster: this.cluster,
      raft: this.group,
      pulse: (id) => this.detection.pulse(id, this.timers.nowMs()),
      doubtReason: () => this.detection.doubtReason(),
      watchers: () => this.streams.count,
      lanes: () => this.lanes.nodeCount,
      canaryAgesMs: () => this.canary.agesMs(),
      isExposed: isExposed(this.config),
    });
  }
}
