/** Packs log records into blocks, and deletes old ones. */
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { type BeforeApplicationShutdown, Module, type OnApplicationBootstrap } from '@nestjs/common';
import type { ConsumerConfig } from '../config.js';
import { Database } from '../database/database.js';
import { DatabaseModule } from '../database/database.module.js';
import { LogUpkeep } from './log-upkeep.js';

@Module({
  imports: [DatabaseModule],
  providers: [
    {
      provide: LogUpkeep,
      inject: [SERVICE_CONFIG, SERVICE_HOST, Database],
      useFactory: (
        { consumer: limits }: ConsumerConfig,
        { metrics: registry, logger }: ServiceHost,
        database: Database,
      ) => new LogUpkeep({ database, limits, registry, logger }),
    },
  ],
  exports: [LogUpkeep],
})
export class RetentionModule implements OnApplicationBootstrap, BeforeApplicationShutdown {
  constructor(private readonly upkeep: LogUpkeep) {}

  onApplicationBootstrap(): void {
    this.upkeep.start();
  }

  beforeApplicationShutdown(): void {
    this.upkeep.stop();
  }
}
