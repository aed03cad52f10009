/** Made-up records at a steady rate. */
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { type ProducerConfig } from '../config.js';
import { LogPublisher } from '../publish/log-publisher.js';
import { PublishModule } from '../publish/publish.module.js';
import { GeneratorService } from './generator.service.js';

@Module({
  imports: [PublishModule],
  providers: [
    {
      provide: GeneratorService,
      inject: [SERVICE_CONFIG, SERVICE_HOST, LogPublisher],
      useFactory: (
        { producer: { ratePerSecond } }: ProducerConfig,
        { nodeId, metrics, logger }: ServiceHost,
        publisher: LogPublisher,
      ) => new GeneratorService({ publisher, ratePerSecond, producerId: nodeId, metrics, logger }),
    },
  ],
  exports: [GeneratorService],
})
export class GenerateModule {}
