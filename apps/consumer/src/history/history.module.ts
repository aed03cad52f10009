/** Wires the history into the consumer. */
import type { Logger } from '@muster/contracts';
import { type DynamicModule, Module } from '@nestjs/common';
import type { ConsumerConfig } from '../config.js';
import type { Database } from '../database/database.js';
import { coordinatorStatus } from './coordinator-status.js';
import { HistoryKeeper } from './history-keeper.js';
import { HistoryReader } from './history-reader.js';
import { HistoryController } from './history.controller.js';

@Module({})
export class HistoryModule {
  static forRoot(config: ConsumerConfig, database: Database, logger: Logger): DynamicModule {
    const keepDays = config.consumer.historyKeepDays ?? null;
    const status = coordinatorStatus(config);
    return {
      module: HistoryModule,
      controllers: [HistoryController],
      providers: [
        { provide: HistoryReader, useFactory: () => new HistoryReader(database) },
        { provide: HistoryKeeper, useFactory: () => new HistoryKeeper({ database, status, keepDays, logger }) },
      ],
    };
  }
}
