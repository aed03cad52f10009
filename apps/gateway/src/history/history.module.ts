/** The long history of members, which consumers store. */
import { Module } from '@nestjs/common';
import { MembershipModule } from '../membership/membership.module.js';
import { HistoryController } from './history.controller.js';

@Module({
  imports: [MembershipModule],
  controllers: [HistoryController],
})
export class HistoryModule {}
