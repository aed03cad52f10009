/** Turns for the remedy of stuck consumers. */
import { Module } from '@nestjs/common';
import { LeaderModule } from '../leader/leader.module.js';
import { RemedyController } from './remedy.controller.js';

@Module({
  imports: [LeaderModule],
  controllers: [RemedyController],
})
export class RemedyModule {}
