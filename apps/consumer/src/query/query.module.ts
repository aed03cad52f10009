/** Reads the records and events of this database. */
import { Module } from '@nestjs/common';
import { DatabaseModule } from '../database/database.module.js';
import { LogReader } from './log-reader.js';

@Module({
  imports: [DatabaseModule],
  providers: [LogReader],
  exports: [LogReader],
})
export class QueryModule {}
