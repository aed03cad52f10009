/** With coordinators, a gateway relays the requests of agents that cannot reach them. */
import { Module } from '@nestjs/common';
import { AccessModule } from '../access/access.module.js';
import { MembershipModule, sourcePart } from '../membership/membership.module.js';
import { SignInModule } from '../sign-in/sign-in.module.js';
import { RELAY, RelayController } from './relay.controller.js';

@Module({
  imports: [AccessModule, MembershipModule, SignInModule],
  controllers: [RelayController],
  providers: [sourcePart(RELAY, 'relay')],
})
export class RelayModule {}
