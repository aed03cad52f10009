/** Without coordinators, gateways take the heartbeats that come by HTTP, and name the owner of the topics. */
import { BeatReceiver, BeatsController } from '@muster/cluster-api';
import { Module } from '@nestjs/common';
import { AccessModule } from '../access/access.module.js';
import { KafkaUseController } from './kafka-use.controller.js';
import { MembershipModule, sourcePart } from './membership.module.js';

@Module({
  imports: [AccessModule, MembershipModule],
  controllers: [BeatsController, KafkaUseController],
  providers: [sourcePart(BeatReceiver, 'beats')],
})
export class BeatsModule {}
