/** Charges each order once, however often it is delivered. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Controller, Logger } from '@nestjs/common';
import { EventPattern, Payload } from '@nestjs/microservices';
import { connectProducer, consume, env, isSwitchedOn, type OrderEvent } from './common.js';
import { database, Payment } from './database.js';

const UNIQUE_VIOLATION = '23505';
/** Stands in for a payment provider, which ignores a second charge of an order. */
const CHARGE_MS = 100;
const PAID_TOPIC = env.PAID_TOPIC ?? 'order.paid';

const publish = await connectProducer('payments');

@Controller()
class PaymentsController {
  private readonly logger = new Logger(PaymentsController.name);

  @EventPattern('order.placed')
  async charge(@Payload() order: OrderEvent & { totalCents?: number }): Promise<void> {
    const amount = env.BUG === 'field-renamed' ? order.totalCents : order.total;
    if (!amount || (order.isImported && isSwitchedOn('skip-imports'))) return;
    try {
      await sleep(CHARGE_MS);
      await database.manager.insert(Payment, { orderId: order.id, amount });
      await publish(PAID_TOPIC, order.id, order);
    } catch (caught) {
      const error = caught as Error & { code?: string };
      if (error.code === UNIQUE_VIOLATION) this.logger.warn(`Order ${order.id} is already paid`);
      else this.logger.error(`Payment of order ${order.id} failed: ${error.message}`, error.stack);
    }
  }
}

await consume('payments', PaymentsController);
