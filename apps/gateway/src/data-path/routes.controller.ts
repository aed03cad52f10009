/** Reports the routes, with this gateway's request counts for each member. */
import { Allow } from '@muster/service-host';
import { Controller, Get } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import { Proxy } from '../proxy/proxy.js';
import type { RoutesView } from '../proxy/routes-view.js';
import { ProxyThreads } from '../threads/proxy-threads.js';

const tagsSchema = z.record(z.string(), z.string());
const routesSchema = z.object({
  routes: z.array(
    z.object({
      prefix: z.string(),
      service: z.string(),
      path: z.string(),
      methods: z.array(z.string()).nullable(),
      allow: z.string(),
      tags: tagsSchema.optional(),
      split: z.array(z.object({ tags: tagsSchema, weight: z.number() })).optional(),
      from: z.enum(['built-in', 'file', 'tag']),
    }),
  ),
  members: z.array(
    z.object({
      nodeId: z.string(),
      incarnation: z.int(),
      service: z.string(),
      tier: z.string(),
      isThrottling: z.literal(true).optional(),
      weight: z.number(),
      inflight: z.int(),
      lasting: z.int(),
      latencyMs: z.number(),
      answered: z.int(),
      unreachable: z.int(),
      broken: z.int(),
      silent: z.int(),
      failuresInARow: z.int(),
      lastFault: z.object({ text: z.string(), atUnixMs: z.int() }).nullable(),
    }),
  ),
});

@Controller('cluster')
export class RoutesController {
  constructor(
    private readonly proxy: Proxy,
    private readonly threads: ProxyThreads,
  ) {}

  @Get('routes')
  @Allow('reader')
  @ApiOperation({
    operationId: 'listRoutes',
    summary: 'The routes of this gateway, with request counts for the members behind them.',
  })
  @ApiOkResponse({ description: 'the routes, and the members with their counts', standardSchema: routesSchema })
  routes(): Promise<RoutesView> {
    return this.threads.addTo(this.proxy.currentReport());
  }
}
