/** What members report of their calls, routes, limits and exits. */
import { type Timer, TIMERS, type Timers } from '@muster/base';
import { attributed, WorkCounters } from '@muster/charts';
import { Lanes } from '@muster/lane-server';
import { DispensableCount } from '@muster/membership';
import { lastingFilesMax, openFilesMax, SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Inject, Module, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { BeatsModule } from '../beats/beats.module.js';
import type { CoordinatorConfig } from '../config.js';
import { Detection } from '../detection/detection.js';
import { DetectionModule } from '../detection/detection.module.js';
import { LeasesModule } from '../leases/leases.module.js';
import { ProblemInputs } from '../recording/problem-inputs.js';
import { RecordingModule } from '../recording/recording.module.js';
import { ReportStore } from './report-store.js';
import { observeCalls } from './call-metrics.js';
import { RunIntake } from './run-intake.js';
import { ExitsController } from './exits.controller.js';
import { PerformanceViews } from './performance-views.js';
import { PodWatch } from './pod-watch.js';
import { ReportViews } from './report-views.js';
import { observeLimits, observeWork } from './work-metrics.js';

const FORGET_EVERY_MS = 10_000;

@Module({
  imports: [BeatsModule, DetectionModule, LeasesModule, RecordingModule],
  controllers: [ExitsController],
  providers: [RunIntake, PerformanceViews, ReportStore, PodWatch, ReportViews],
  exports: [PerformanceViews, ReportViews],
})
export class ReportsModule implements OnModuleInit, OnModuleDestroy {
  private timer: Timer | undefined;
  private readonly dispensable = new DispensableCount(() => true);

  constructor(
    private readonly inputs: ProblemInputs,
    private readonly views: ReportViews,
    private readonly detection: Detection,
    private readonly cluster: Cluster,
    private readonly lanes: Lanes,
    @Inject(SERVICE_CONFIG) private readonly config: CoordinatorConfig,
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'metrics'>,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'every' | 'nowMs'>,
  ) {}

  onModuleInit(): void {
    observeCalls(this.host.metrics, () => this.views.dependencies());
    const { baselines } = this.inputs.state.reports;
    const counters = new WorkCounters(() => this.views.facts());
    baselines.listeners.push((increment, beat) =>
      counters.take(attributed(increment, beat), beat.service, this.timers.nowMs()),
    );
    observeWork(this.host.metrics, counters, baselines);
    observeLimits(this.host.metrics, counters, baselines, this.inputs.history.series, () => this.usedShares());
    this.timer = this.timers.every(FORGET_EVERY_MS, () => {
      const nodeIds = this.inputs.state.reports.nodeIds().filter((id) => this.detection.incarnation(id) === null);
      this.inputs.take({ kind: 'forget', nodeIds });
    });
  }

  onModuleDestroy(): void {
    this.timer?.cancel();
  }

  /** Departed members that would give way use up nothing. */
  private usedShares(): Record<string, number> {
    const { membership } = this.cluster;
    const { membersMax, lanesMax } = this.config.coordinator;
    return {
      members: (membership.size - this.dispensable.in(membership)) / membersMax,
      lanes: this.lanes.nodeCount / Math.min(lanesMax, lastingFilesMax(openFilesMax())),
    };
  }
}
