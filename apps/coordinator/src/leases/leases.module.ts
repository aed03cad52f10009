/** Leases: one instance runs the job. */
import { TIMERS, type Timers } from '@muster/base';
import { HttpTransport } from '@muster/leasing';
import { ClientTls } from '@muster/net';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Module, type OnModuleDestroy } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import type { CoordinatorConfig } from '../config.js';
import { GroupCredentials } from '../connections/group-credentials.js';
import { LeaderModule } from '../leader/leader.module.js';
import { RAFT_CONTROL, type RaftControl } from '../leader/raft-control.js';
import { LeasesController } from './leases.controller.js';
import { Leases } from './leases.js';

@Module({
  imports: [LeaderModule],
  controllers: [LeasesController],
  providers: [
    {
      provide: Leases,
      inject: [SERVICE_CONFIG, SERVICE_HOST, Cluster, TIMERS, RAFT_CONTROL, GroupCredentials, ClientTls],
      useFactory: (
        { leases: settings }: CoordinatorConfig,
        { nodeId, logger, metrics }: ServiceHost,
        cluster: Cluster,
        timers: Timers,
        raft: RaftControl,
        credentials: GroupCredentials,
        tls: ClientTls,
      ) => {
        const coordinators = (): string[] => [raft.leader()?.httpUrl ?? []].flat();
        const toLeader = new HttpTransport({ coordinators, token: () => credentials.token, tls });
        return new Leases({ nodeId, cluster, toLeader, settings, logger, metrics, timers });
      },
    },
  ],
  exports: [Leases],
})
export class LeasesModule implements OnModuleDestroy {
  constructor(private readonly leases: Leases) {}

  /** Open waits would keep the server from closing. */
  onModuleDestroy(): void {
    this.leases.close();
  }
}
