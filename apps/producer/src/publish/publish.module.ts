/** The only path by which records reach the bus. */
import { Agent } from '@muster/agent';
import { type MessageBus } from '@muster/contracts';
import { MESSAGE_BUS } from '@muster/messaging';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { type ProducerConfig } from '../config.js';
import { LogPublisher } from './log-publisher.js';

@Module({
  providers: [
    {
      provide: LogPublisher,
      inject: [SERVICE_CONFIG, SERVICE_HOST, MESSAGE_BUS, Agent],
      useFactory: (
        { producer: { inFlightMax } }: ProducerConfig,
        { tracer, metrics }: ServiceHost,
        bus: MessageBus,
        agent: Agent,
      ) => new LogPublisher({ bus, inFlightMax, operation: (ok) => agent.operation(ok), tracer, metrics }),
    },
  ],
  exports: [LogPublisher],
})
export class PublishModule {}
