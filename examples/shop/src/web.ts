/** The public API. It calls the other services directly. */
import { Body, Controller, Get, Param, ParseIntPipe, Post } from '@nestjs/common';
import { call, createApp, env, host, port } from './common.js';

@Controller()
class WebController {
  @Get('products/:id')
  product(@Param('id', ParseIntPipe) id: number): Promise<object> {
    return call(env.CATALOG_URLS, `/products/${id}`);
  }

  @Get('orders/:id')
  order(@Param('id', ParseIntPipe) id: number): Promise<object> {
    return call(env.ORDERS_URLS, `/orders/${id}`);
  }

  @Post('orders')
  buy(@Body() order: object = {}): Promise<object> {
    return call(env.ORDERS_URLS, '/orders', order);
  }
}

await (await createApp({ controllers: [WebController] })).listen(port, host);
