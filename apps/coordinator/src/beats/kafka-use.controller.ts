/** Tells services whether the topics on Kafka belong to this cluster. */
import { KAFKA_USE_PATH, type KafkaUse } from '@muster/messaging';
import { Allow } from '@muster/service-host';
import { Controller, Get, Inject } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import { BUS_CONNECTION, type BusConnection } from '../connections/connections.module.js';

const kafkaUseSchema: z.ZodType<KafkaUse> = z.object({
  state: z.enum(['open', 'undecided', 'refused', 'unused']),
  owner: z.string().nullable(),
  prefix: z.string(),
});

@Controller()
export class KafkaUseController {
  constructor(@Inject(BUS_CONNECTION) private readonly connection: BusConnection) {}

  @Get(KAFKA_USE_PATH)
  @Allow('agent-reader')
  @ApiOperation({ operationId: 'getKafkaUse', summary: 'Whether this cluster owns its topics on Kafka.' })
  @ApiOkResponse({ description: 'the state of the claim', standardSchema: kafkaUseSchema })
  use(): KafkaUse {
    return this.connection.ownership.use();
  }
}
