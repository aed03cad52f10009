/** The read API of the cluster, answered from this gateway's view. */
import { ClusterController, ClusterReads, StreamsController } from '@muster/cluster-api';
import { Module } from '@nestjs/common';
import { AccessModule } from '../access/access.module.js';
import { MembershipModule } from '../membership/membership.module.js';
import { SignInModule } from '../sign-in/sign-in.module.js';
import { ViewReads } from './view-reads.js';
import { WatchRelay } from './watch-relay.js';

@Module({
  imports: [AccessModule, MembershipModule, SignInModule],
  controllers: [ClusterController, StreamsController],
  providers: [WatchRelay, { provide: ClusterReads, useClass: ViewReads }],
})
export class StatusModule {}
