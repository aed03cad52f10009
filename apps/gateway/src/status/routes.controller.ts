/** Reports the routes, with this gateway's request counts for each member. */
import { Controller, Get, Inject } from '@nestjs/common';
import { Proxy } from '../proxy/proxy.js';
import type { RoutesView } from '../proxy/routes-view.js';

@Controller('cluster')
export class RoutesController {
  constructor(@Inject(Proxy) private readonly proxy: Proxy) {}

  @Get('routes')
  routes(): RoutesView {
    return this.proxy.look();
  }
}
