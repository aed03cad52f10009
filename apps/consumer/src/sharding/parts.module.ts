/** The routes that consumers of other databases call. */
import { Module } from '@nestjs/common';
import { DatabaseModule } from '../database/database.module.js';
import { PartsController } from './parts.controller.js';
import { ShardingModule } from './sharding.module.js';

@Module({
  imports: [DatabaseModule, ShardingModule],
  controllers: [PartsController],
})
export class PartsModule {}
