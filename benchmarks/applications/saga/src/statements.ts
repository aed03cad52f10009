/** Works off the nightly batch, and is idle otherwise. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Controller, Logger } from '@nestjs/common';
import { EventPattern, Payload } from '@nestjs/microservices';
import { consume } from './common.js';

/** Stands in for a service that prints the statement. */
const PRINT_MS = 200;

@Controller()
class StatementsController {
  private readonly logger = new Logger(StatementsController.name);

  @EventPattern('statement.due')
  async print(@Payload() { customer }: { customer: number }): Promise<void> {
    await sleep(PRINT_MS);
    this.logger.log(`Printed the statement of customer ${customer}`);
  }
}

await consume('statements', StatementsController);
