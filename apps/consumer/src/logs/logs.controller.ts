/** `GET /logs`, `GET /logs/count`, `GET /logs/services`, `GET /events`: what was stored. `GET /logs/databases`: where. */
import {
  type ClusterEvent,
  logCountSchema,
  type MissingParts,
  storedEventsSchema,
  storedLogsSchema,
} from '@muster/contracts';
import { Allow, ApiParameters, ApiRefusals } from '@muster/service-host';
import { Controller, Get, Inject, Query, UseGuards } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import { accepted, answered } from '../query/answers.js';
import { CallerGone } from '../query/caller-gone.js';
import { type LogFilter, type Parsed, parseEventPage, parseLogFilter, parseLogPage } from '../query/filters.js';
import { type ListOf, LogReader } from '../query/log-reader.js';
import { CONSISTENCY, EVENT_FILTERS, LOG_FILTERS, PAGE, REFUSALS, STEPS } from '../query/parameters.js';
import { parsePeriods } from '../query/periods.js';
import { withFixedTimes } from '../query/times.js';
import { type Overview, overviewSchema } from '../sharding/schemas.js';
import { Shards } from '../sharding/shards.js';
import type { Consistency } from '../sharding/spread-query.js';
import { GroupDatabaseGuard } from '../group/group-database.guard.js';

interface LogCount {
  readonly count: number;
  readonly counts?: readonly number[];
  readonly missing?: readonly MissingParts[] | undefined;
}

@Controller()
@ApiRefusals(REFUSALS)
export class LogsController {
  constructor(
    private readonly reader: LogReader,
    @Inject(Shards) private readonly shards: Shards | null,
  ) {}

  @Get('logs')
  @UseGuards(GroupDatabaseGuard)
  @Allow('reader')
  @ApiOperation({ operationId: 'listLogs', summary: 'Stored log records, newest first, in pages.' })
  @ApiParameters(...LOG_FILTERS, ...PAGE, CONSISTENCY)
  @ApiOkResponse({ description: 'a page', standardSchema: storedLogsSchema })
  logs(
    @Query() { consistency, ...query }: Record<string, string>,
    @CallerGone() callerGone: AbortSignal,
  ): Promise<ListOf<object>> {
    const page = accepted(parseLogPage(query));
    const wanted = accepted(parseConsistency(consistency));
    return (
      this.shards?.query.logs(withFixedTimes(query, Date.now()), page.limit, wanted, callerGone) ??
      answered(this.reader.logs(page, callerGone))
    );
  }

  @Get('logs/count')
  @UseGuards(GroupDatabaseGuard)
  @Allow('reader')
  @ApiOperation({ operationId: 'countLogs', summary: 'How many stored log records match.' })
  @ApiParameters(...LOG_FILTERS, STEPS, CONSISTENCY)
  @ApiOkResponse({ description: 'the count', standardSchema: logCountSchema })
  async count(
    @Query() { consistency, steps, ...query }: Record<string, string>,
    @CallerGone() callerGone: AbortSignal,
  ): Promise<LogCount> {
    const filter = accepted(parseLogFilter(query));
    const wanted = accepted(parseConsistency(consistency));
    const countOf = async (text: Record<string, string>, parsed: LogFilter): Promise<LogCount> =>
      this.shards?.query.count(text, wanted, callerGone) ?? {
        count: await answered(this.reader.count(parsed, callerGone)),
      };
    if (steps === undefined) return countOf(withFixedTimes(query, Date.now()), filter);
    // One part after the other, so that a histogram takes only one turn at the database.
    const parts: LogCount[] = [];
    for (const { from, to } of accepted(parsePeriods(steps, filter)))
      parts.push(await countOf({ ...query, from: from.toISOString(), to: to.toISOString() }, { ...filter, from, to }));
    const counts = parts.map(({ count }) => count);
    const { missing } = parts.find((part) => part.missing?.length) ?? {};
    return { count: counts.reduce((sum, count) => sum + count), counts, missing };
  }

  @Get('logs/services')
  @UseGuards(GroupDatabaseGuard)
  @Allow('reader')
  @ApiOperation({
    operationId: 'listLogServices',
    summary: "The services that have records in this consumer's database.",
  })
  @ApiOkResponse({
    description: 'the first 1,000 by name',
    standardSchema: z.object({ services: z.array(z.string()) }),
  })
  async services(@CallerGone() callerGone: AbortSignal): Promise<{ services: string[] }> {
    return { services: await answered(this.reader.services(callerGone)) };
  }

  @Get('logs/databases')
  @Allow('reader')
  @ApiOperation({ operationId: 'listDatabases', summary: 'The state of each database, if there are several.' })
  @ApiOkResponse({ description: 'the databases', standardSchema: overviewSchema })
  async databases(): Promise<Overview> {
    return this.shards?.overview() ?? { databases: [] };
  }

  @Get('events')
  @UseGuards(GroupDatabaseGuard)
  @Allow('reader')
  @ApiOperation({
    operationId: 'listEvents',
    summary: 'Stored events of members and brakes (CloudEvents), newest first, in pages.',
  })
  @ApiParameters(...EVENT_FILTERS, ...PAGE)
  @ApiOkResponse({ description: 'a page', standardSchema: storedEventsSchema })
  events(@Query() query: unknown, @CallerGone() callerGone: AbortSignal): Promise<ListOf<ClusterEvent>> {
    return answered(this.reader.events(accepted(parseEventPage(query)), callerGone));
  }
}

function parseConsistency(value: unknown = 'one'): Parsed<Consistency> {
  if (value === 'one' || value === 'quorum') return { kind: 'ok', value };
  return { kind: 'rejected', reason: `consistency: is ${JSON.stringify(value).slice(0, 80)}: must be one or quorum` };
}
