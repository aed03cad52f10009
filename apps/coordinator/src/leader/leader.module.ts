/** How requests reach the leader, and how fresh a read is. */
import { TIMERS, type Timers } from '@muster/base';
import { ClientTls } from '@muster/net';
import { RaftGroup } from '@muster/raft-node';
import { METRICS } from '@muster/telemetry';
import { Module } from '@nestjs/common';
import type { Registry } from 'prom-client';
import { Cluster } from '../agreement/cluster.js';
import { AtLeader, type AtLeaderOptions } from './at-leader.js';
import { RAFT_CONTROL, type RaftControl } from './raft-control.js';
import { Reads } from './reads.js';

/** Optional. Replaces the limits of `AtLeader`. */
export const LEADER_LIMITS = Symbol('LEADER_LIMITS');

@Module({
  providers: [
    { provide: RAFT_CONTROL, useExisting: RaftGroup },
    {
      provide: AtLeader,
      inject: [RAFT_CONTROL, METRICS, ClientTls, TIMERS, { token: LEADER_LIMITS, optional: true }],
      useFactory: (
        raft: RaftControl,
        metrics: Registry,
        clientTls: ClientTls,
        timers: Timers,
        limits?: Partial<AtLeaderOptions>,
      ) => new AtLeader({ raft, metrics, clientTls, timers, ...limits }),
    },
    {
      provide: Reads,
      inject: [RAFT_CONTROL, Cluster, AtLeader],
      useFactory: (raft: RaftControl, cluster: Cluster, atLeader: AtLeader) =>
        new Reads(raft, () => cluster.membership.index, atLeader),
    },
  ],
  exports: [RAFT_CONTROL, AtLeader, Reads],
})
export class LeaderModule {}
