/** A filter beside the saga: it passes on about one order in ten, at random. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Controller } from '@nestjs/common';
import { EventPattern, Payload } from '@nestjs/microservices';
import { connectProducer, consume, env, type OrderEvent } from './common.js';

/** Stands in for a model that scores the order. */
const SCORE_MS = 120;
const FLAGGED_SHARE = 0.1;

const publish = await connectProducer('fraud');

@Controller()
class FraudController {
  @EventPattern('order.placed')
  async screen(@Payload() order: OrderEvent): Promise<void> {
    await sleep(SCORE_MS);
    if (Math.random() < FLAGGED_SHARE) await publish('order.flagged', order.id, order);
  }
}

await consume(env.GROUP_ID ?? 'fraud', FraudController);
