/** Without coordinators, gateways take the heartbeats that come by HTTP. */
import { BeatReceiver, BeatsController } from '@muster/cluster-api';
import { Module } from '@nestjs/common';
import { AccessModule } from '../access/access.module.js';
import { MembershipModule, sourcePart } from './membership.module.js';

@Module({
  imports: [AccessModule, MembershipModule],
  controllers: [BeatsController],
  providers: [sourcePart(BeatReceiver, 'beats')],
})
export class BeatsModule {}
