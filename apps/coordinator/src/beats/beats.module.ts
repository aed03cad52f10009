/** Heartbeats that come over the bus, on direct lanes, or by HTTP. */
import { BeatReceiver, BeatsController } from '@muster/cluster-api';
import type { MessageBus } from '@muster/contracts';
import { Lanes } from '@muster/lane-server';
import { findAnnouncedService } from '@muster/membership';
import { MESSAGE_BUS, whyRefused } from '@muster/messaging';
import { Access } from '@muster/service-host';
import { HealthRegistry } from '@muster/telemetry';
import { Inject, Module, type OnApplicationBootstrap } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { ConsumerGroupsModule } from '../consumer-groups/consumer-groups.module.js';
import { DetectionModule } from '../detection/detection.module.js';
import { RecordingModule } from '../recording/recording.module.js';
import { AuthenticatedMembers } from './authenticated-members.js';
import { BeatIntake } from './beat-intake.js';
import { BeatMetrics } from './beat-metrics.js';
import { TOPICS } from './bus-reading.js';
import { Canary } from './canary.js';
import { HeartbeatsConsumer } from './heartbeats.consumer.js';
import { HttpBeats } from './http-beats.js';
import { KafkaUseController } from './kafka-use.controller.js';
import { LaneController } from './lane.controller.js';
import { authenticatedProvider, canaryProvider, intakeProvider, lanesProvider, relayProvider } from './providers.js';
import { Reception } from './reception.js';

const TOPIC_NAMES = TOPICS.map(({ name }) => name);

@Module({
  imports: [ConsumerGroupsModule, DetectionModule, RecordingModule],
  controllers: [BeatsController, HeartbeatsConsumer, KafkaUseController, LaneController],
  providers: [
    BeatMetrics,
    Reception,
    { provide: BeatReceiver, useClass: HttpBeats },
    authenticatedProvider,
    canaryProvider,
    intakeProvider,
    lanesProvider,
    relayProvider,
  ],
  exports: [AuthenticatedMembers, BeatIntake, Canary, Lanes, Reception],
})
export class BeatsModule implements OnApplicationBootstrap {
  constructor(
    private readonly cluster: Cluster,
    private readonly lanes: Lanes,
    private readonly authenticated: AuthenticatedMembers,
    private readonly access: Access,
    private readonly health: HealthRegistry,
    @Inject(MESSAGE_BUS) private readonly bus: MessageBus,
  ) {}

  onApplicationBootstrap(): void {
    const { cluster, lanes, authenticated, access } = this;
    cluster.listen((changes) => {
      lanes.follow(changes);
      for (const change of changes) if (change.kind === 'removed') authenticated.forget(change.nodeId);
    });
    access.followMembers((id) => findAnnouncedService(cluster.membership.member(id)));
    access.onReload(() => {
      lanes.judgeAgain();
      authenticated.judgeAgain();
    });
    // Direct lanes cover an unreachable bus, but a bus that refuses requests needs an operator.
    this.health.register('bus', () => {
      const detail = whyRefused(this.bus.status(), TOPIC_NAMES);
      return { ok: detail === '', detail };
    });
  }
}
