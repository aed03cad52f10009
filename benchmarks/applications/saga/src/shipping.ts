/** Chooses a carrier for each paid order. It has no database. */
import { Controller, Logger } from '@nestjs/common';
import { EventPattern, Payload } from '@nestjs/microservices';
import { connectProducer, consume, env, isSwitchedOn, type OrderEvent } from './common.js';

const publish = await connectProducer('shipping');

/** Stands in for a table of rates that is edited while the service runs. */
const loadRates = (): Record<string, { carrier: string }> =>
  isSwitchedOn('rates-in-lower-case') ? { nl: { carrier: 'post' } } : { NL: { carrier: 'post' } };

@Controller()
class ShippingController {
  private readonly logger = new Logger(ShippingController.name);

  @EventPattern(['order.paid', 'order.paid.v2'])
  async ship(@Payload() order: OrderEvent): Promise<void> {
    try {
      const carrier = loadRates()[order.address.country].carrier;
      await publish('order.shipped', order.id, { ...order, carrier });
    } catch (caught) {
      const error = caught as Error;
      this.logger.error(`Could not ship order ${order.id}: ${error.message}`, error.stack);
      if (env.PARKED_TOPIC) await publish(env.PARKED_TOPIC, order.id, order);
    }
  }
}

await consume('shipping', ShippingController);
