/** The history of members: its queries, and its upkeep. */
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module } from '@nestjs/common';
import { type ConsumerConfig } from '../config.js';
import { Database } from '../database/database.js';
import { DatabaseModule } from '../database/database.module.js';
import { coordinatorStatus } from './coordinator-status.js';
import { HistoryKeeper } from './history-keeper.js';
import { HistoryReader } from './history-reader.js';
import { HistoryController } from './history.controller.js';

@Module({
  imports: [DatabaseModule],
  controllers: [HistoryController],
  providers: [
    { provide: HistoryReader, inject: [Database], useFactory: (database: Database) => new HistoryReader(database) },
    {
      provide: HistoryKeeper,
      inject: [SERVICE_CONFIG, SERVICE_HOST, Database],
      useFactory: (config: ConsumerConfig, { logger }: ServiceHost, database: Database) =>
        new HistoryKeeper({
          database,
          status: coordinatorStatus(config),
          keepDays: config.consumer.historyKeepDays ?? null,
          logger,
        }),
    },
  ],
})
export class HistoryModule {}
