/** The live tail of log records. */
import { tokenSource } from '@muster/config';
import { LOGS_TOPIC } from '@muster/contracts';
import { memberBus } from '@muster/messaging';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { type ConsumerConfig } from '../config.js';
import { ShardingModule } from '../sharding/sharding.module.js';
import { Shards } from '../sharding/shards.js';
import { SinkModule } from '../sink/sink.module.js';
import { StoredOffsets } from '../sink/stored-offsets.js';
import { TAIL_PARTS, TailController, type TailParts } from './tail.controller.js';

@Module({
  imports: [SinkModule, ShardingModule],
  controllers: [TailController],
  providers: [
    {
      provide: TAIL_PARTS,
      inject: [SERVICE_CONFIG, SERVICE_HOST, StoredOffsets, Shards],
      useFactory: (
        config: ConsumerConfig,
        { nodeId, metrics: registry, logger }: ServiceHost,
        offsets: StoredOffsets,
        shards: Shards | null,
      ): TailParts => ({
        connect: () => memberBus({ config, host: { nodeId: `${nodeId}-tail`, logger } }, tokenSource(config.access)),
        groupPrefix: `${config.consumer.group}.tail`,
        tailsMax: config.consumer.tailsMax,
        start: () => shards?.settledOffsets() ?? offsets.read(LOGS_TOPIC.name),
        registry,
        logger,
      }),
    },
  ],
})
export class TailModule {}
