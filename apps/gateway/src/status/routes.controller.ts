/** Reports the routes, with this gateway's request counts for each member. */
import { Allow } from '@muster/service-host';
import { Controller, Get, Inject } from '@nestjs/common';
import { Proxy } from '../proxy/proxy.js';
import type { RoutesView } from '../proxy/routes-view.js';
import { ProxyThreads } from '../threads/proxy-threads.js';

@Controller('cluster')
export class RoutesController {
  constructor(
    @Inject(Proxy) private readonly proxy: Proxy,
    @Inject(ProxyThreads) private readonly threads: ProxyThreads,
  ) {}

  @Get('routes')
  @Allow('reader')
  routes(): Promise<RoutesView> {
    return this.threads.addTo(this.proxy.look());
  }
}
