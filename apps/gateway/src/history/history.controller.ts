/** `GET /cluster/history/…`: answered by a consumer, under the same access rules as every other cluster query. */
import { historyPaths } from '@muster/contracts';
import { Allow, ApiContract, AppError } from '@muster/service-host';
import { Controller, Get, Inject, Param, Req } from '@nestjs/common';
import { knownStatus } from '../view/known-status.js';
import { MEMBERSHIP_SOURCE, type MembershipSource } from '../view/membership-source.js';

const PATHS = historyPaths('');

interface Request {
  /** Path and query. */
  readonly url: string;
}

@Controller('cluster/history')
export class HistoryController {
  constructor(@Inject(MEMBERSHIP_SOURCE) private readonly source: MembershipSource) {}

  @Get('services')
  @Allow('reader')
  @ApiContract(PATHS['/services'])
  services(@Req() request: Request): Promise<unknown> {
    return this.ask('services', request);
  }

  @Get('services/:name')
  @Allow('reader')
  @ApiContract(PATHS['/services/{name}'])
  service(@Param('name') name: string, @Req() request: Request): Promise<unknown> {
    return this.ask(`services/${encodeURIComponent(name)}`, request);
  }

  @Get('members/:name')
  @Allow('reader')
  @ApiContract(PATHS['/members/{name}'])
  member(@Param('name') name: string, @Req() request: Request): Promise<unknown> {
    return this.ask(`members/${encodeURIComponent(name)}`, request);
  }

  @Get('at')
  @Allow('reader')
  @ApiContract(PATHS['/at'])
  at(@Req() request: Request): Promise<unknown> {
    return this.ask('at', request);
  }

  private ask(path: string, { url }: Request): Promise<unknown> {
    const { stored, view } = this.source;
    if (stored === undefined)
      throw new AppError('HISTORY_UNKNOWN', 'a cluster without coordinators stores no history', { statusCode: 404 });
    return stored.read(`history/${path}${url.replace(/^[^?]*/, '')}`, knownStatus(view));
  }
}
