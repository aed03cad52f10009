/** `GET /history/…`: availability, outages and changes over a period, and the members at a moment. */
import {
  historyPaths,
  type MemberHistory,
  type MembersAt,
  type ServiceHistory,
  type ServicesHistory,
} from '@muster/contracts';
import {
  type HistoryQuery,
  memberHistory,
  membersAt,
  serviceHistory,
  servicesHistory,
  type StoredHistory,
} from '@muster/history';
import { Allow, ApiContract } from '@muster/service-host';
import { Controller, Get, Inject, Param, Query, UseGuards } from '@nestjs/common';
import { accepted, answered } from '../query/answers.js';
import { CallerGone } from '../query/caller-gone.js';
import { GroupDatabaseGuard } from '../group/group-database.guard.js';
import { parseMoment, parseName, parsePeriod } from './history-query.js';
import { HistoryReader, type Subject } from './history-reader.js';

const PATHS = historyPaths('');

@Controller('history')
@UseGuards(GroupDatabaseGuard)
export class HistoryController {
  constructor(@Inject(HistoryReader) private readonly reader: HistoryReader) {}

  @Get('services')
  @Allow('reader')
  @ApiContract(PATHS['/services'])
  async services(@Query() query: unknown, @CallerGone() callerGone?: AbortSignal): Promise<ServicesHistory> {
    return servicesHistory(...(await this.read(query, callerGone)));
  }

  @Get('services/:name')
  @Allow('reader')
  @ApiContract(PATHS['/services/{name}'])
  async service(
    @Param('name') name: string,
    @Query() query: unknown,
    @CallerGone() callerGone?: AbortSignal,
  ): Promise<ServiceHistory> {
    return serviceHistory(
      name,
      ...(await this.read(query, callerGone, { kind: 'service', name: accepted(parseName(name)) })),
    );
  }

  @Get('members/:name')
  @Allow('reader')
  @ApiContract(PATHS['/members/{name}'])
  async member(
    @Param('name') name: string,
    @Query() query: unknown,
    @CallerGone() callerGone?: AbortSignal,
  ): Promise<MemberHistory> {
    return memberHistory(
      name,
      ...(await this.read(query, callerGone, { kind: 'member', name: accepted(parseName(name)) })),
    );
  }

  @Get('at')
  @Allow('reader')
  @ApiContract(PATHS['/at'])
  async at(@Query() query: unknown, @CallerGone() callerGone?: AbortSignal): Promise<MembersAt> {
    const nowUnixMs = Date.now();
    const atUnixMs = accepted(parseMoment(query, nowUnixMs));
    const moment = { fromUnixMs: atUnixMs, toUnixMs: atUnixMs + 1 };
    return membersAt(await answered(this.reader.read(moment, nowUnixMs, undefined, callerGone)), atUnixMs);
  }

  private async read(
    query: unknown,
    callerGone?: AbortSignal,
    subject?: Subject,
  ): Promise<[StoredHistory, HistoryQuery]> {
    const nowUnixMs = Date.now();
    const period = accepted(parsePeriod(query, nowUnixMs));
    return [await answered(this.reader.read(period, nowUnixMs, subject, callerGone)), period];
  }
}
