/** The read API of the cluster, answered from the agreed state. */
import { ClusterController, ClusterReads, StreamsController } from '@muster/cluster-api';
import { Module } from '@nestjs/common';
import { ConsumerGroupsModule } from '../consumer-groups/consumer-groups.module.js';
import { LeaderModule } from '../leader/leader.module.js';
import { LeasesModule } from '../leases/leases.module.js';
import { ProblemsModule } from '../problems/problems.module.js';
import { ReportsModule } from '../reports/reports.module.js';
import { AgreedReads } from './agreed-reads.js';
import { ViewsModule } from './views.module.js';

@Module({
  imports: [ConsumerGroupsModule, LeaderModule, LeasesModule, ProblemsModule, ReportsModule, ViewsModule],
  controllers: [ClusterController, StreamsController],
  providers: [{ provide: ClusterReads, useClass: AgreedReads }],
})
export class StatusModule {}
