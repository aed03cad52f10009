/** Operator actions on members. */
import { Module } from '@nestjs/common';
import { LeaderModule } from '../leader/leader.module.js';
import { ViewsModule } from '../status/views.module.js';
import { OperatorActions } from './operator-actions.js';
import { ActionsController } from './actions.controller.js';

@Module({
  imports: [LeaderModule, ViewsModule],
  controllers: [ActionsController],
  providers: [OperatorActions],
})
export class ActionsModule {}
