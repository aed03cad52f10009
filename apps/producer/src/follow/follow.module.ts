/** Records from a followed file. */
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { type ProducerConfig } from '../config.js';
import { LogPublisher } from '../publish/log-publisher.js';
import { PublishModule } from '../publish/publish.module.js';
import { encodingOf } from '../reader/encoding.js';
import { FollowService } from './follow.service.js';

@Module({
  imports: [PublishModule],
  providers: [
    {
      provide: FollowService,
      inject: [SERVICE_CONFIG, SERVICE_HOST, LogPublisher],
      useFactory: (
        { producer, node }: ProducerConfig,
        { nodeId, metrics, logger }: ServiceHost,
        publisher: LogPublisher,
      ) =>
        new FollowService({
          file: producer.file,
          dataDir: node.dataDir,
          producerId: nodeId,
          service: producer.fileService,
          lineBytesMax: producer.fileLineBytesMax,
          encoding: encodingOf(producer.fileEncoding) ?? 'utf-8',
          records: producer.fileRecords,
          pollMs: producer.filePollMs,
          rotatedQuietMs: producer.fileRotatedQuietMs,
          publisher,
          metrics,
          logger,
        }),
    },
  ],
  exports: [FollowService],
})
export class FollowModule {}
