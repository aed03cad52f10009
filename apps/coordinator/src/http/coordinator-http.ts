/** Assembles the coordinator's HTTP controllers and their providers for Nest. */
import type { ClientTls } from '@muster/net';
import { Access } from '@muster/service-host';
import type { Provider, Type } from '@nestjs/common';
import type { Registry } from 'prom-client';
import { Cluster } from '../agreement/cluster.js';
import { CLOCK, type Clock, systemClock } from '../time/clock.js';
import { AtLeader, type AtLeaderOptions } from './at-leader.js';
import { ClusterController } from './cluster.controller.js';
import { GroupOrders } from './group-orders.js';
import { Operators } from './operators.js';
import { Orders } from './orders.js';
import { OrdersController } from './orders.controller.js';
import { OverviewController } from './overview.controller.js';
import type { RaftControl } from './raft-control.js';
import { RaftController } from './raft.controller.js';
import { Reads } from './reads.js';
import { Snapshots } from './snapshots.js';
import { Streams } from './streams.js';
import { Views } from './views.js';

export interface HttpParts {
  readonly raft: RaftControl;
  readonly cluster: Cluster;
  readonly views: Views;
  readonly orders: Orders;
  readonly streams: Streams;
  /** The current cluster secrets; empty if none is configured. */
  readonly secrets: () => readonly string[];
  /** For a leader at `https://`. */
  readonly clientTls?: ClientTls;
  /** Default: open to all. */
  readonly access?: Access;
  readonly metrics: Registry;
  readonly clock?: Clock;
  readonly limits?: Pick<AtLeaderOptions, 'patienceMs' | 'tryMs' | 'waitingMax'>;
}

export function coordinatorHttp(parts: HttpParts): { readonly controllers: Type[]; readonly providers: Provider[] } {
  const {
    raft,
    cluster,
    views,
    orders,
    streams,
    secrets,
    clientTls,
    metrics,
    clock = systemClock,
    limits = {},
  } = parts;
  const { access = new Access({ tokens: () => null }) } = parts;
  const atLeader = new AtLeader({ raft, metrics, clientTls, ...limits });
  const operators = new Operators(secrets, access);
  return {
    controllers: [ClusterController, OverviewController, OrdersController, RaftController],
    providers: [
      { provide: Access, useValue: access },
      { provide: CLOCK, useValue: clock },
      { provide: Cluster, useValue: cluster },
      { provide: Views, useValue: views },
      { provide: Orders, useValue: orders },
      { provide: Streams, useValue: streams },
      { provide: AtLeader, useValue: atLeader },
      { provide: Reads, useValue: new Reads(raft, () => cluster.membership.index, atLeader) },
      { provide: GroupOrders, useValue: new GroupOrders(raft, atLeader, operators) },
      { provide: Operators, useValue: operators },
      { provide: Snapshots, useValue: new Snapshots(raft, cluster, atLeader, operators, clock) },
    ],
  };
}
