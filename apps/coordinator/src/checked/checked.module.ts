/** Requests about members that have no agent. */
import { Registrar, RegistrationsController } from '@muster/cluster-api';
import { Module } from '@nestjs/common';
import { LeaderModule } from '../leader/leader.module.js';
import { Registrations } from './registrations.js';
import { ReportRelay } from './report-relay.js';

@Module({
  imports: [LeaderModule],
  controllers: [RegistrationsController],
  providers: [ReportRelay, { provide: Registrar, useClass: Registrations }],
})
export class CheckedModule {}
