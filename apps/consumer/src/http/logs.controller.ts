/** `GET /logs`, `GET /logs/count`, `GET /events`: what was stored. `GET /logs/databases`: where. */
import type { ClusterEvent } from '@muster/contracts';
import { Allow } from '@muster/service-host';
import { Controller, Get, Inject, Query } from '@nestjs/common';
import { accepted, answered } from '../query/answers.js';
import { type Parsed, parseEventPage, parseLogFilter, parseLogPage } from '../query/filters.js';
import { type ListOf, LogReader } from '../query/log-reader.js';
import { withFixedTimes } from '../query/times.js';
import type { Overview } from '../sharding/schemas.js';
import { Shards } from '../sharding/shards.js';
import type { Consistency } from '../sharding/spread-query.js';

@Controller()
export class LogsController {
  constructor(
    @Inject(LogReader) private readonly reader: LogReader,
    @Inject(Shards) private readonly shards: Shards | null,
  ) {}

  @Get('logs')
  @Allow('reader')
  logs(@Query() { consistency, ...query }: Record<string, string>): Promise<ListOf<object>> {
    const page = accepted(parseLogPage(query));
    const wanted = accepted(parseConsistency(consistency));
    return (
      this.shards?.query.logs(withFixedTimes(query, Date.now()), page.limit, wanted) ?? answered(this.reader.logs(page))
    );
  }

  @Get('logs/count')
  @Allow('reader')
  async count(@Query() { consistency, ...query }: Record<string, string>): Promise<{ count: number }> {
    const filter = accepted(parseLogFilter(query));
    const wanted = accepted(parseConsistency(consistency));
    return (
      this.shards?.query.count(withFixedTimes(query, Date.now()), wanted) ?? {
        count: await answered(this.reader.count(filter)),
      }
    );
  }

  @Get('logs/databases')
  @Allow('reader')
  async databases(): Promise<Overview> {
    return this.shards?.overview() ?? { databases: [] };
  }

  @Get('events')
  @Allow('reader')
  events(@Query() query: unknown): Promise<ListOf<ClusterEvent>> {
    return answered(this.reader.events(accepted(parseEventPage(query))));
  }
}

function parseConsistency(value: unknown = 'one'): Parsed<Consistency> {
  if (value === 'one' || value === 'quorum') return { kind: 'ok', value };
  return { kind: 'rejected', reason: `consistency: is ${JSON.stringify(value).slice(0, 80)}: must be one or quorum` };
}
