/** Tries once more to ship an order, with the default carrier. */
import { Controller } from '@nestjs/common';
import { EventPattern, Payload } from '@nestjs/microservices';
import { connectProducer, consume, type OrderEvent } from './common.js';

const publish = await connectProducer('reshipping');

@Controller()
class ReshippingController {
  @EventPattern('order.parked')
  async ship(@Payload() order: OrderEvent): Promise<void> {
    await publish('order.shipped', order.id, { ...order, carrier: 'post' });
  }
}

await consume('reshipping', ReshippingController);
