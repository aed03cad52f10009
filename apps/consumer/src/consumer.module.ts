/** The features of a consumer, and its place in the cluster. */
import { AgentModule, memberOptions } from '@muster/agent';
import { coordinatorSource, tokenSource } from '@muster/config';
import { tagsSchema } from '@muster/contracts';
import { gossipProvider } from '@muster/gossip-node';
import { memberBus, MessagingModule } from '@muster/messaging';
import type { ServiceHost } from '@muster/service-host';
import { type DynamicModule, Module } from '@nestjs/common';
import { BackupModule } from './backup/backup.module.js';
import { type ConsumerConfig, databaseUrlOf } from './config.js';
import { databaseKind } from './database/open.js';
import { GroupModule } from './group/group.module.js';
import { HistoryModule } from './history/history.module.js';
import { LogsModule } from './logs/logs.module.js';
import { PartsModule } from './sharding/parts.module.js';
import { SinkModule } from './sink/sink.module.js';
import { StatsModule } from './stats/stats.module.js';
import { TailModule } from './tail/tail.module.js';

/** Large batches fill whole blocks. The embedded database blocks the process while it stores one. */
const BATCH_RECORDS_MAX = { postgres: 5000, pglite: 1000 };

@Module({ imports: [GroupModule, SinkModule, LogsModule, TailModule, HistoryModule, BackupModule, StatsModule] })
export class ConsumerModule {
  static forRoot(config: ConsumerConfig, host: ServiceHost): DynamicModule {
    const token = tokenSource(config.access);
    const batchRecordsMax = BATCH_RECORDS_MAX[databaseKind(databaseUrlOf(config))];
    const bus = memberBus({ config, host, batchRecordsMax }, token);
    const coordinators = coordinatorSource(config.cluster.coordinators);
    const member = memberOptions({ config, host, bus, coordinators, token });
    // Batches grow with the load, so a longer one is no slowdown. The user's tags may leave no room for saying so.
    const tags = tagsSchema.safeParse({ slowdowns: 'off', ...member.tags }).data ?? member.tags;
    return {
      module: ConsumerModule,
      imports: [
        MessagingModule.forRoot({ bus }),
        AgentModule.forRoot({ ...member, tags }),
        ...(config.database.name === undefined ? [] : [PartsModule]),
      ],
      providers: [gossipProvider(config, host)],
    };
  }
}
