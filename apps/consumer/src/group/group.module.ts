/** Whether this consumer has the database of its group. */
import type { MessageBus } from '@muster/contracts';
import { MESSAGE_BUS } from '@muster/messaging';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Global, Module } from '@nestjs/common';
import { busGroupOf, type ConsumerConfig } from '../config.js';
import { Database } from '../database/database.js';
import { DatabaseModule } from '../database/database.module.js';
import { DatabaseGate } from './database-gate.js';

@Global()
@Module({
  imports: [DatabaseModule],
  providers: [
    {
      provide: DatabaseGate,
      inject: [SERVICE_CONFIG, SERVICE_HOST, MESSAGE_BUS, Database],
      useFactory: (config: ConsumerConfig, { nodeId, logger }: ServiceHost, bus: MessageBus, database: Database) =>
        new DatabaseGate({
          database,
          bus,
          group: busGroupOf(config),
          nodeId,
          logger,
          isConfigured: config.database.url !== undefined,
        }),
    },
  ],
  exports: [DatabaseGate],
})
export class GroupModule {}
