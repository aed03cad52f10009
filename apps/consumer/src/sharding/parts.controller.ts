/** `GET /parts` and below: what consumers of other databases ask about this one. */
import { PART_COUNT } from '@muster/log-query';
import { Allow, AppError } from '@muster/service-host';
import { Controller, Get, Query } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import { Database } from '../database/database.js';
import { saveHistory } from '../history/history-backup.js';
import { answered } from '../query/answers.js';
import { CallerGone } from '../query/caller-gone.js';
import type { Report } from './peers.js';
import { Shards } from './shards.js';

@Controller('parts')
@ApiExcludeController()
export class PartsController {
  constructor(
    private readonly shards: Shards,
    private readonly database: Database,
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
  logs(@Query() { parts, ...query }: Record<string, unknown>, @CallerGone() callerGone: AbortSignal): Promise<object> {
    return this.shards.reader.ownLogs(query, partsIn(parts), callerGone);
  }

  @Get('count')
  @Allow('reader')
  count(@Query() { parts, ...query }: Record<string, unknown>, @CallerGone() callerGone: AbortSignal): Promise<object> {
    return this.shards.reader.ownCount(query, partsIn(parts), callerGone);
  }
}

function partsIn(text: unknown): number[] {
  const parts = typeof text === 'string' && /^\d+(,\d+)*$/.test(text) ? text.split(',').map(Number) : [];
  if (parts.length > 0 && parts.every((part) => part < PART_COUNT)) return parts;
  throw new AppError('QUERY_INVALID', `parts: must be numbers from 0 to ${PART_COUNT - 1}, separated by commas`, {
    statusCode: 400,
  });
}
