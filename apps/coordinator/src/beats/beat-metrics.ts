/** Counts the heartbeats that were read, and those that were refused, for Prometheus. */
import type { Lane } from '@muster/evidence';
import { METRICS } from '@muster/telemetry';
import { Inject, Injectable } from '@nestjs/common';
import { Counter, type Registry } from 'prom-client';

@Injectable()
export class BeatMetrics {
  private readonly received: Counter<'lane'>;
  private readonly refused: Counter<'lane' | 'reason'>;

  constructor(@Inject(METRICS) registry: Registry) {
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
}
