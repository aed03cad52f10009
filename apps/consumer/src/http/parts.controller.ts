/** `GET /parts` and below: what consumers of other databases ask about this one. */
import { PART_COUNT } from '@muster/log-query';
import { Allow, AppError } from '@muster/service-host';
import { Controller, Get, Inject, Query } from '@nestjs/common';
import { Database } from '../database/database.js';
import { saveHistory } from '../history/history-backup.js';
import { answered } from '../query/answers.js';
import type { Report } from '../sharding/peers.js';
import { Shards } from '../sharding/shards.js';

@Controller('parts')
export class PartsController {
  constructor(
    @Inject(Shards) private readonly shards: Shards,
    @Inject(Database) private readonly database: Database,
  ) {}

  @Get()
  @Allow('reader')
  report(): Promise<Report> {
    return answered(this.shards.report());
  }

  @Get('history')
  @Allow('reader')
  history(): Promise<object> {
    return answered(saveHistory(this.database));
  }

  @Get('logs')
  @Allow('reader')
  logs(@Query() { parts, ...query }: Record<string, unknown>): Promise<object> {
    return this.shards.reader.ownLogs(query, partsIn(parts));
  }

  @Get('count')
  @Allow('reader')
  count(@Query() { parts, ...query }: Record<string, unknown>): Promise<object> {
    return this.shards.reader.ownCount(query, partsIn(parts));
  }
}

function partsIn(text: unknown): number[] {
  const parts = typeof text === 'string' && /^\d+(,\d+)*$/.test(text) ? text.split(',').map(Number) : [];
  if (parts.length > 0 && parts.every((part) => part < PART_COUNT)) return parts;
  throw new AppError('QUERY_INVALID', `parts: must be numbers from 0 to ${PART_COUNT - 1}, separated by commas`, {
    statusCode: 400,
  });
}
