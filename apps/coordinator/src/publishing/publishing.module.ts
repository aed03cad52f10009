/** Publishes the agreed changes on the bus. */
import { TIMERS, type Timers } from '@muster/base';
import type { MessageBus } from '@muster/contracts';
import { MESSAGE_BUS } from '@muster/messaging';
import { SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { Publisher } from './publisher.js';
import { PublishingMetrics } from './publishing-metrics.js';

@Module({
  providers: [
    PublishingMetrics,
    {
      provide: Publisher,
      inject: [SERVICE_HOST, Cluster, MESSAGE_BUS, PublishingMetrics, TIMERS],
      useFactory: (
        { logger }: ServiceHost,
        cluster: Cluster,
        bus: MessageBus,
        metrics: PublishingMetrics,
        timers: Timers,
      ) => new Publisher({ cluster, bus, timers, metrics, logger }),
    },
  ],
  exports: [Publisher],
})
export class PublishingModule {}
