/** Operators' orders about members. */
import { Module } from '@nestjs/common';
import { MembershipModule } from '../membership/membership.module.js';
import { SignInModule } from '../sign-in/sign-in.module.js';
import { OrdersController } from './orders.controller.js';

@Module({
  imports: [MembershipModule, SignInModule],
  controllers: [OrdersController],
})
export class OrdersModule {}
