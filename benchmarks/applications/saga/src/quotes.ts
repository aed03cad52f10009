/** Answers requests for the price of a delivery. */
import { Controller } from '@nestjs/common';
import { MessagePattern } from '@nestjs/microservices';
import { consume } from './common.js';

@Controller()
class QuotesController {
  @MessagePattern('quote.request')
  quote(): object {
    return { cents: 495 };
  }
}

await consume('quotes', QuotesController);
