/** `GET /logs/tail`: new log records as server-sent events. */
import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Logger, MessageBus } from '@muster/contracts';
import type { Offsets } from '@muster/log-query';
import { Allow, ApiParameters, ApiRefusals, AppError } from '@muster/service-host';
import {
  type BeforeApplicationShutdown,
  Controller,
  Get,
  Inject,
  type OnApplicationShutdown,
  Query,
  Req,
  Res,
  UseGuards,
} from '@nestjs/common';
import { ApiHeader, ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { Gauge, type Registry } from 'prom-client';
import { reasonOf } from '../database/error-facts.js';
import { accepted, answered } from '../query/answers.js';
import { parseLogFilter } from '../query/filters.js';
import { LOG_FILTERS, REFUSALS } from '../query/parameters.js';
import { GroupDatabaseGuard } from '../group/group-database.guard.js';
import { Tail } from './tail.js';
import { parseTailId } from './tail-rules.js';

export const TAIL_PARTS = Symbol('TAIL_PARTS');
export interface TailParts {
  /** Each tail gets its own connection, so that its faults and its lag are not reported as those of the sink. */
  readonly connect: () => MessageBus;
  readonly groupPrefix: string;
  readonly tailsMax: number;
  /** Where a new tail begins: queries return everything before these offsets. */
  readonly start: () => Promise<Offsets>;
  readonly registry: Registry;
  readonly logger: Logger;
}

@Controller()
export class TailController implements BeforeApplicationShutdown, OnApplicationShutdown {
  /** Each tail, with the end of its run. */
  private readonly tails = new Map<Tail, Promise<void>>();
  private readonly open: Gauge;

  constructor(@Inject(TAIL_PARTS) private readonly parts: TailParts) {
    this.open = new Gauge({
      name: 'consumer_tails_open',
      help: 'Live tails that are open.',
      registers: [parts.registry],
    });
  }

  @Get('logs/tail')
  @UseGuards(GroupDatabaseGuard)
  @Allow('reader')
  @ApiOperation({ operationId: 'tailLogs', summary: 'New log records as server-sent events, in order of arrival.' })
  @ApiParameters(...LOG_FILTERS)
  @ApiHeader({ name: 'Last-Event-ID', description: 'Id of the event after which to resume', required: false })
  @ApiOkResponse({
    description: 'An event `log` for each record, and `pulse` at the start and every five seconds.',
    content: { 'text/event-stream': { schema: { type: 'string' } } },
  })
  @ApiRefusals({ ...REFUSALS, 503: 'The database is unavailable, or `consumer.tailsMax` tails are open.' })
  async tail(
    @Query() query: unknown,
    @Req() { headers, method }: Pick<IncomingMessage, 'headers' | 'method'>,
    @Res() reply: { readonly raw: ServerResponse; hijack(): void },
  ): Promise<void> {
    const { connect, groupPrefix, tailsMax, start, logger } = this.parts;
    const filter = accepted(parseLogFilter(query));
    const lastId = String(headers['last-event-id'] ?? '');
    const offsets = lastId === '' ? await answered(start()) : accepted(parseTailId(lastId));
    if (this.tails.size >= tailsMax)
      throw new AppError(
        'STREAMS_EXHAUSTED',
        `this consumer serves at most ${tailsMax} live tails: close one, or raise consumer.tailsMax`,
        { statusCode: 503 },
      );
    const bus = method === 'HEAD' ? null : connect();
    reply.hijack();
    const tail = new Tail(reply.raw, filter, offsets);
    if (bus === null) return tail.end();
    this.open.inc();
    const run = tail
      .run(bus, `${groupPrefix}.${randomUUID()}`)
      .catch((error: unknown) => logger.warn({ reason: reasonOf(error) }, 'a live tail failed'));
    this.tails.set(tail, run);
    await run;
    this.tails.delete(tail);
    this.open.dec();
  }

  beforeApplicationShutdown(): void {
    for (const tail of this.tails.keys()) tail.end();
  }

  /** Waits until the tails have left their groups. */
  async onApplicationShutdown(): Promise<void> {
    await Promise.all(this.tails.values());
  }
}
