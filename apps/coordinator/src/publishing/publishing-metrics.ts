/** Counts published changes and failed attempts, for Prometheus. */
import { METRICS } from '@muster/telemetry';
import { Inject, Injectable } from '@nestjs/common';
import { Counter, type Registry } from 'prom-client';

@Injectable()
export class PublishingMetrics {
  private readonly published: Counter;
  private readonly failures: Counter;

  constructor(@Inject(METRICS) registry: Registry) {
    const registers = [registry];
    this.published = new Counter({
      name: 'coordinator_changes_published_total',
      help: 'Changes of membership that the bus acknowledged.',
      registers,
    });
    this.failures = new Counter({
      name: 'coordinator_publish_failures_total',
      help: 'Attempts to publish changes that failed; they are repeated.',
      registers,
    });
  }

  changesPublished(count: number): void {
    this.published.inc(count);
  }

  publishFailed(): void {
    this.failures.inc();
  }
}
