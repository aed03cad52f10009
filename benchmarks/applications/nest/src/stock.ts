/** Answers `send()`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Controller } from '@nestjs/common';
import { MessagePattern, Payload } from '@nestjs/microservices';
import { forever, hasBug, repeatFor, serve } from './common.js';
import { Item } from './database.js';

@Controller()
class StockController {
  @MessagePattern('stock.reserve')
  async reserve(@Payload() { product }: { product: number }): Promise<object> {
    if (hasBug('handler-throws')) throw new RangeError('The warehouse is not known');
    if (hasBug('handler-hangs')) await forever();
    if (hasBug('handler-slow')) await sleep(4000);
    if (hasBug('cpu-bound')) repeatFor(650, () => /^(a+)+$/.test(`${'a'.repeat(18)}${product}`));
    await Item.updateOne({ product }, { $inc: { reserved: 1 } }, { upsert: true });
    return { product };
  }
}

await serve('stock', StockController);
