/** Queries of log records and events, over one database or several. */
import { Module } from '@nestjs/common';
import { QueryModule } from '../query/query.module.js';
import { ShardingModule } from '../sharding/sharding.module.js';
import { LogsController } from './logs.controller.js';

@Module({
  imports: [QueryModule, ShardingModule],
  controllers: [LogsController],
})
export class LogsModule {}
