/** Watches the members, and proposes verdicts on them. */
import { Agent } from '@muster/agent';
import { TIMERS, type Timers } from '@muster/base';
import type { MessageBus } from '@muster/contracts';
import { Observer } from '@muster/evidence';
import { gossipOf } from '@muster/gossip-node';
import { Lanes } from '@muster/lane-server';
import { MESSAGE_BUS } from '@muster/messaging';
import { checkEntry, probe, Reach } from '@muster/prober';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module, type OnApplicationBootstrap } from '@nestjs/common';
import { ModuleRef } from '@nestjs/core';
import { AgreedState } from '../agreement/agreed-state.js';
import { Cluster } from '../agreement/cluster.js';
import type { CoordinatorConfig } from '../config.js';
import { ProblemInputs } from '../recording/problem-inputs.js';
import { RecordingModule } from '../recording/recording.module.js';
import { DetectionMetrics } from './detection-metrics.js';
import { Detection } from './detection.js';
import { GossipLink } from './gossip-link.js';
import { HeartbeatPartitions } from './heartbeat-partitions.js';
import { observerOptions } from './observer-options.js';

@Module({
  imports: [RecordingModule],
  providers: [
    {
      provide: DetectionMetrics,
      inject: [SERVICE_HOST],
      useFactory: ({ metrics }: ServiceHost) => new DetectionMetrics(metrics),
    },
    {
      provide: HeartbeatPartitions,
      inject: [SERVICE_CONFIG, MESSAGE_BUS],
      useFactory: ({ coordinator }: CoordinatorConfig, bus: MessageBus) =>
        new HeartbeatPartitions(bus, coordinator.beatPartitions),
    },
    {
      provide: Observer,
      // `Cluster` is listed so that the observer's time begins once the store is open.
      inject: [SERVICE_CONFIG, SERVICE_HOST, AgreedState, HeartbeatPartitions, TIMERS, Cluster],
      useFactory: createObserver,
    },
    {
      provide: Detection,
      inject: [SERVICE_HOST, Observer, Cluster, ProblemInputs, DetectionMetrics, Reach, MESSAGE_BUS, TIMERS, ModuleRef],
      useFactory: createDetection,
    },
    {
      provide: GossipLink,
      inject: [SERVICE_CONFIG, SERVICE_HOST, Detection, Cluster],
      useFactory: async (config: CoordinatorConfig, host: ServiceHost, detection: Detection, cluster: Cluster) => {
        const gossip = await gossipOf(config, host);
        return gossip === null ? null : new GossipLink(gossip, detection, cluster);
      },
    },
  ],
  exports: [Detection, HeartbeatPartitions, GossipLink],
})
export class DetectionModule implements OnApplicationBootstrap {
  constructor(
    private readonly cluster: Cluster,
    private readonly metrics: DetectionMetrics,
  ) {}

  onApplicationBootstrap(): void {
    this.cluster.listen((changes) => {
      // Only the leader counts, so each change is counted once.
      if (this.cluster.leaderState().isLeader) this.metrics.changed(changes);
    });
  }
}

function createObserver(
  config: CoordinatorConfig,
  { nodeId }: ServiceHost,
  state: AgreedState,
  partitions: HeartbeatPartitions,
  timers: Timers,
): Observer {
  return new Observer(
    { ...observerOptions(config), nodeId, membership: state.view, partitionOf: (id) => partitions.of(id) },
    { ms: timers.nowMs(), unixMs: timers.nowUnixMs() },
  );
}

function createDetection(
  { nodeId, logger }: ServiceHost,
  observer: Observer,
  cluster: Cluster,
  problemInputs: ProblemInputs,
  metrics: DetectionMetrics,
  reach: Reach,
  bus: MessageBus,
  timers: Timers,
  modules: ModuleRef,
): Detection {
  // The lanes and our own agent deliver heartbeats to detection, so it cannot inject them, and looks them up at use.
  const lanes = (): Lanes => modules.get(Lanes, { strict: false });
  const agent = (): Agent => modules.get(Agent, { strict: false });
  return new Detection({
    nodeId,
    observer,
    reports: problemInputs.state.reports,
    problemInputs,
    cluster,
    timers,
    probe: (target, timeLimitMs) => probe(target, timeLimitMs, reach),
    ask: (by, target, timeLimitMs) => lanes().ask(by, target, timeLimitMs),
    checkEntry: (url) => checkEntry(url, { nodeId, incarnation: agent().incarnation }, reach),
    metrics,
    logger,
    isBusUp: () => bus.status().state === 'up',
  });
}
