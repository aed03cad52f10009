/** `GET /stats`: what this producer has done since it started. */
import { Allow, SERVICE_CONFIG } from '@muster/service-host';
import { Controller, Get, Inject } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import type { ProducerConfig } from './config.js';
import { FollowService } from './follow/follow.service.js';
import { LogPublisher } from './publish/log-publisher.js';

const statsSchema = z.object({
  produced: z.int(),
  acknowledged: z.int(),
  failed: z.int(),
  /** The configured rate. Records per second. */
  ratePerSecond: z.number(),
  /** The followed file; null when there is none. */
  file: z.object({ path: z.string(), offset: z.int(), lagBytes: z.int(), fault: z.string().nullable() }).nullable(),
});
export type ProducerStats = z.infer<typeof statsSchema>;

@Controller('stats')
export class StatsController {
  constructor(
    @Inject(LogPublisher) private readonly publisher: LogPublisher,
    @Inject(FollowService) private readonly follow: FollowService,
    @Inject(SERVICE_CONFIG) private readonly config: ProducerConfig,
  ) {}

  @Get()
  @Allow('reader')
  @ApiOperation({ operationId: 'getStats', summary: 'Records made, acknowledged and failed since the start.' })
  @ApiOkResponse({ description: 'counts', standardSchema: statsSchema })
  stats(): ProducerStats {
    return {
      ...this.publisher.totals(),
      ratePerSecond: this.config.producer.ratePerSecond,
      file: this.follow.progress(),
    };
  }
}
