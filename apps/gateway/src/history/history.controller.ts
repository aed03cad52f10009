/** `GET /cluster/history/…`: answered by a consumer, under the same access rules as every other cluster query. */
import { Allow, AppError } from '@muster/service-host';
import { Controller, Get, Inject, Optional, Param, Req } from '@nestjs/common';
import { StoredEvents } from '../status/stored-events.js';
import { knownStatus } from '../view/known-status.js';
import { MEMBERSHIP_VIEW, type MembershipView } from '../view/membership-view.js';

interface Request {
  /** Path and query. */
  readonly url: string;
}

@Controller('cluster/history')
export class HistoryController {
  constructor(
    @Inject(MEMBERSHIP_VIEW) private readonly view: MembershipView,
    @Optional() @Inject(StoredEvents) private readonly stored?: StoredEvents,
  ) {}

  @Get('services')
  @Allow('reader')
  services(@Req() request: Request): Promise<unknown> {
    return this.ask('services', request);
  }

  @Get('services/:name')
  @Allow('reader')
  service(@Param('name') name: string, @Req() request: Request): Promise<unknown> {
    return this.ask(`services/${encodeURIComponent(name)}`, request);
  }

  @Get('members/:name')
  @Allow('reader')
  member(@Param('name') name: string, @Req() request: Request): Promise<unknown> {
    return this.ask(`members/${encodeURIComponent(name)}`, request);
  }

  @Get('at')
  @Allow('reader')
  at(@Req() request: Request): Promise<unknown> {
    return this.ask('at', request);
  }

  private ask(path: string, { url }: Request): Promise<unknown> {
    if (this.stored === undefined)
      throw new AppError('HISTORY_UNKNOWN', 'a cluster without coordinators stores no history', { statusCode: 404 });
    return this.stored.read(`history/${path}${url.replace(/^[^?]*/, '')}`, knownStatus(this.view));
  }
}
