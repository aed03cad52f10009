/** Takes orders. It waits for the stock, and not for the payment. */
import { Controller } from '@nestjs/common';
import { MessagePattern, Payload } from '@nestjs/microservices';
import { ask, clientOf, hasBug, repeatFor, serve } from './common.js';
import { Order } from './database.js';

const [stock, payments] = await Promise.all([clientOf('stock', 'stock.reserve'), clientOf('payments')]);

@Controller()
class OrdersController {
  @MessagePattern('orders.create')
  async create(@Payload() { product }: { product: number }): Promise<object> {
    await ask(stock, 'stock.reserve', { product });
    const { id } = await Order.create({ product });
    payments.emit('order.placed', { id });
    return { id };
  }

  @MessagePattern('orders.list')
  async list(): Promise<object> {
    if (hasBug('gc-bound')) repeatFor(600, () => globalThis.gc?.());
    return { orders: await Order.find().limit(5).lean() };
  }
}

await serve('orders', OrdersController);
