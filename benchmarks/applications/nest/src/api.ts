/** The public API. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Body, Controller, Get, ParseIntPipe, Post, Query } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ask, clientOf, env, forever, hasBug, moduleOf } from './common.js';

const orders = await clientOf('orders', 'orders.create', 'orders.list');

@Controller()
class ApiController {
  @Post('orders')
  create(@Body('product', ParseIntPipe) product: number): Promise<object> {
    return ask(orders, 'orders.create', { product });
  }

  @Get('orders')
  list(): Promise<object> {
    return ask(orders, 'orders.list', {});
  }

  /** Calls nothing. */
  @Get('terms')
  async terms(@Query('waitMs') waitMs = '0'): Promise<object> {
    await (hasBug('route-hangs') ? forever() : sleep(Number(waitMs)));
    const terms: Record<string, { timeout: number }> = hasBug('type-error') ? {} : { payment: { timeout: 14 } };
    return { days: terms.payment.timeout };
  }
}

// Nothing depends on these uploads.
if (env.STATISTICS_URL)
  setInterval(
    () =>
      void fetch(env.STATISTICS_URL)
        .then((one) => one.text())
        .catch(String),
    400,
  );

const app = await NestFactory.create(moduleOf(ApiController));
app.use((_request: unknown, _response: unknown, next: () => void) => hasBug('middleware-hangs') || next());
await app.enableShutdownHooks().listen(env.PORT, env.LISTEN_HOST);
