/** Operators' orders about members. */
import { Module } from '@nestjs/common';
import { LeaderModule } from '../leader/leader.module.js';
import { Orders } from './orders.js';
import { OrdersController } from './orders.controller.js';

@Module({
  imports: [LeaderModule],
  controllers: [OrdersController],
  providers: [Orders],
})
export class OrdersModule {}
