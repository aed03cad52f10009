/** Without coordinators, gateways tell producers and consumers under which owner their cluster uses Kafka. */
import { KAFKA_USE_PATH, type KafkaUse, useWithoutCoordinators } from '@muster/messaging';
import { Allow, SERVICE_CONFIG } from '@muster/service-host';
import { Controller, Get, Inject } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import type { GatewayConfig } from '../config.js';

const kafkaUseSchema: z.ZodType<KafkaUse> = z.object({
  state: z.literal('unused'),
  owner: z.string(),
  prefix: z.string(),
});

@Controller()
export class KafkaUseController {
  constructor(@Inject(SERVICE_CONFIG) private readonly config: GatewayConfig) {}

  @Get(KAFKA_USE_PATH)
  @Allow('agent-reader')
  @ApiOperation({
    operationId: 'getKafkaUse',
    summary: 'Without coordinators: the owner under which this cluster keeps log records on Kafka.',
  })
  @ApiOkResponse({ description: 'the owner', standardSchema: kafkaUseSchema })
  use(): KafkaUse {
    return useWithoutCoordinators(this.config.cluster.name, this.config.kafka);
  }
}
