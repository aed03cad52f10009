/** Backup and restore. */
import { Module } from '@nestjs/common';
import { DatabaseModule } from '../database/database.module.js';
import { ShardingModule } from '../sharding/sharding.module.js';
import { SinkModule } from '../sink/sink.module.js';
import { BackupController } from './backup.controller.js';

@Module({
  imports: [DatabaseModule, SinkModule, ShardingModule],
  controllers: [BackupController],
})
export class BackupModule {}
