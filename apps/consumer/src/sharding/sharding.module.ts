/** Several databases for log records. `Shards` is null in a consumer without `database.name`. */
import { type MessageBus } from '@muster/contracts';
import { MESSAGE_BUS, MessageBusStrategy } from '@muster/messaging';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { type ConsumerConfig } from '../config.js';
import { LogReader } from '../query/log-reader.js';
import { QueryModule } from '../query/query.module.js';
import { Holdings } from '../sink/holdings.js';
import { Importer } from '../sink/importer.js';
import { SinkModule } from '../sink/sink.module.js';
import { StoredOffsets } from '../sink/stored-offsets.js';
import { Shards } from './shards.js';

@Module({
  imports: [SinkModule, QueryModule],
  providers: [
    {
      provide: Shards,
      inject: [
        SERVICE_CONFIG,
        SERVICE_HOST,
        MESSAGE_BUS,
        MessageBusStrategy,
        StoredOffsets,
        Holdings,
        LogReader,
        Importer,
      ],
      useFactory: (
        config: ConsumerConfig,
        host: ServiceHost,
        bus: MessageBus,
        strategy: MessageBusStrategy,
        offsets: StoredOffsets,
        holdings: Holdings | null,
        reader: LogReader,
        importer: Importer,
      ) =>
        holdings === null ? null : new Shards({ config, host, bus, strategy, offsets, holdings, reader, importer }),
    },
  ],
  exports: [Shards],
})
export class ShardingModule {}
