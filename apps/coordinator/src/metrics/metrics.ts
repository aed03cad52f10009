/** What the coordinator counts, for Prometheus: beats, lanes, published changes, and what detection found. */
import type { Lane } from '@muster/evidence';
import { LaneMetrics } from '@muster/lane-server';
import { Counter, type Registry } from 'prom-client';
import { DetectionMetrics } from '../detection/detection-metrics.js';

export class CoordinatorMetrics {
  readonly detection: DetectionMetrics;
  readonly lanes: LaneMetrics;
  private readonly received: Counter<'lane'>;
  private readonly refused: Counter<'lane' | 'reason'>;
  private readonly published: Counter;
  private readonly publishFailures: Counter;

  constructor(registry: Registry) {
    const registers = [registry];
    this.received = new Counter({
      name: 'cluster_heartbeats_received_total',
      help: 'Beats that were read and understood, by lane.',
      labelNames: ['lane'],
      registers,
    });
    this.refused = new Counter({
      name: 'cluster_heartbeats_rejected_total',
      help: 'Beats that were not taken, by lane and reason.',
      labelNames: ['lane', 'reason'],
      registers,
    });
    this.detection = new DetectionMetrics(registry);
    this.lanes = new LaneMetrics('coordinator', registry);
    this.published = new Counter({
      name: 'coordinator_changes_published_total',
      help: 'Changes of membership that the bus acknowledged.',
      registers,
    });
    this.publishFailures = new Counter({
      name: 'coordinator_publish_failures_total',
      help: 'Attempts to publish changes that failed; they are repeated.',
      registers,
    });
    for (const lane of ['bus', 'http', 'direct']) {
      this.received.inc({ lane }, 0);
      for (const reason of ['malformed', 'unknown-version', 'too-large', 'members-max', 'stale'])
        this.refused.inc({ lane, reason }, 0);
    }
  }

  beatsReceived(lane: Exclude<Lane, 'local'>, count: number): void {
    this.received.inc({ lane }, count);
  }

  beatRefused(lane: Exclude<Lane, 'local'>, reason: string): void {
    this.refused.inc({ lane, reason });
  }

  changesPublished(count: number): void {
    this.published.inc(count);
  }

  publishFailed(): void {
    this.publishFailures.inc();
  }
}
