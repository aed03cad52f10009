/** Keeps the ledger of this coordinator's limits current, and shows it in the metrics. */
import { type Timer, TIMERS, type Timers } from '@muster/base';
import { SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { observeReachedLimits } from '@muster/telemetry';
import { Inject, Module, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { ConsumerGroupsModule } from '../consumer-groups/consumer-groups.module.js';
import { GroupWatch } from '../consumer-groups/group-watch.js';
import { Leases } from '../leases/leases.js';
import { LeasesModule } from '../leases/leases.module.js';
import { ProblemInputs } from '../recording/problem-inputs.js';
import { RecordingModule } from '../recording/recording.module.js';

const ADVANCE_EVERY_MS = 1000;

@Module({ imports: [ConsumerGroupsModule, LeasesModule, RecordingModule] })
export class LimitsModule implements OnModuleInit, OnModuleDestroy {
  private timer: Timer | undefined;

  constructor(
    private readonly inputs: ProblemInputs,
    private readonly leases: Leases,
    private readonly groups: GroupWatch,
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'metrics'>,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'every' | 'nowMs'>,
  ) {}

  onModuleInit(): void {
    const { state } = this.inputs;
    const { limits } = state.reports;
    const { succession, scripts } = this.leases.keeper.lessor;
    succession.onFull = (service) => limits.refuse('lease-jobs', service);
    scripts.onFull = (service) => limits.refuse('lease-scripts', service);
    this.groups.backlogs.onFull = () => limits.refuse('backlogs');
    observeReachedLimits(this.host.metrics, 'coordinator', () => limits.listReached());
    this.timer = this.timers.every(ADVANCE_EVERY_MS, () => {
      limits.advance(this.timers.nowMs());
      if (state.omitted.length > 0) limits.refuse('problems');
    });
  }

  onModuleDestroy(): void {
    this.timer?.cancel();
  }
}
