/** The coordinator as a member of its own cluster. */
import { Agent } from '@muster/agent';
import { onTimers, TIMERS, type Timers } from '@muster/base';
import { coordinatorTls } from '@muster/config';
import type { MessageBus } from '@muster/contracts';
import { MESSAGE_BUS } from '@muster/messaging';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { Peers } from '../agreement/peers.js';
import { BeatIntake } from '../beats/beat-intake.js';
import { BeatsModule } from '../beats/beats.module.js';
import { ownBeats } from '../beats/own-beats.js';
import type { CoordinatorConfig } from '../config.js';
import { GroupCredentials } from '../connections/group-credentials.js';
import { Detection } from '../detection/detection.js';
import { DetectionModule } from '../detection/detection.module.js';
import { HeartbeatPartitions } from '../detection/heartbeat-partitions.js';
import { OwnMember } from './own-member.js';

@Module({
  imports: [BeatsModule, DetectionModule],
  providers: [
    {
      provide: Agent,
      inject: [
        SERVICE_CONFIG,
        SERVICE_HOST,
        MESSAGE_BUS,
        BeatIntake,
        HeartbeatPartitions,
        Detection,
        Peers,
        GroupCredentials,
        TIMERS,
      ],
      useFactory: createAgent,
    },
    OwnMember,
  ],
  exports: [OwnMember],
})
export class OwnMemberModule {}

function createAgent(
  config: CoordinatorConfig,
  { nodeId, httpUrl, metrics, logger, health, joinRefusals }: ServiceHost,
  bus: MessageBus,
  intake: BeatIntake,
  partitions: HeartbeatPartitions,
  detection: Detection,
  peers: Peers,
  credentials: GroupCredentials,
  timers: Timers,
): Agent {
  const { intervalMs } = config.heartbeat;
  const agent = new Agent({
    ...onTimers(timers),
    nodeId,
    service: 'coordinator',
    zone: config.node.zone,
    tags: config.node.tags,
    httpUrl,
    probe: { port: config.node.probePort },
    bus: ownBeats({ bus, intake, partitions, logger, hasOthers: () => peers.hasOthers, limitMs: intervalMs, timers }),
    // No lane to ourselves: our own beats are delivered locally.
    coordinators: () => peers.urls(),
    token: () => credentials.token,
    tls: coordinatorTls(config),
    knownIncarnation: () => detection.incarnation(nodeId),
    // No worker thread: while the main loop is stalled, this coordinator judges nobody, so there is nobody to report to.
    worker: false,
    countCalls: false,
    countRequests: false,
    watchConsumers: false,
    heartbeat: { intervalMs },
    metrics,
    logger,
    onIncarnation: (incarnation) => health.announceIncarnation(incarnation),
  });
  agent.reportRefusals({ turnedAway: () => joinRefusals.reports() });
  return agent;
}
