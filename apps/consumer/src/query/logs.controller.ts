/** `GET /logs`, `GET /logs/count`, `GET /events`: what was stored. */
import type { ClusterEvent } from '@muster/contracts';
import { Controller, Get, Inject, Query } from '@nestjs/common';
import { accepted, answered } from './answers.js';
import { parseEventPage, parseLogFilter, parseLogPage } from './filters.js';
import { type ListOf, type LogItem, LogReader } from './log-reader.js';

@Controller()
export class LogsController {
  constructor(@Inject(LogReader) private readonly reader: LogReader) {}

  @Get('logs')
  logs(@Query() query: unknown): Promise<ListOf<LogItem>> {
    return answered(this.reader.logs(accepted(parseLogPage(query))));
  }

  @Get('logs/count')
  async count(@Query() query: unknown): Promise<{ count: number }> {
    return { count: await answered(this.reader.count(accepted(parseLogFilter(query)))) };
  }

  @Get('events')
  events(@Query() query: unknown): Promise<ListOf<ClusterEvent>> {
    return answered(this.reader.events(accepted(parseEventPage(query))));
  }
}
