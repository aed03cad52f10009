/** Takes `emit()`, and charges each order at a third party. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Controller } from '@nestjs/common';
import { EventPattern, Payload } from '@nestjs/microservices';
import { env, forever, hasBug, serve } from './common.js';
import { Order } from './database.js';

/** Longer than the session timeout of kafkajs. */
const TOO_LONG_MS = 34_000;

@Controller()
class PaymentsController {
  @EventPattern('order.placed')
  async charge(@Payload() { id }: { id: string }): Promise<void> {
    if (hasBug('worker-hangs')) await forever();
    if (hasBug('rebalance-loop')) await sleep(TOO_LONG_MS);
    const answer = await fetch(`${env.API_URL}/charges`, { method: 'POST', body: id });
    await answer.text();
    if (!answer.ok) throw new Error('The order could not be charged');
    await Order.updateOne({ _id: id }, { isPaid: true });
  }
}

await serve('payments', PaymentsController);
