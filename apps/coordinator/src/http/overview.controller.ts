/** Summaries: the state of services, the recent history of the cluster, and its coordinators. */
import { coordinatorsOf, historyOf, minutesAsked, type Turn } from '@muster/cluster-api';
import type { ClusterHistory, ClusterServices, CoordinatorsView } from '@muster/contracts';
import { type Change, servicesOf } from '@muster/membership';
import { Allow } from '@muster/service-host';
import { Controller, Get, Inject } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { CLOCK, type Clock } from '../time/clock.js';
import { Ask, type Asked, queryOf } from './asked.js';
import { GroupOrders } from './group-orders.js';
import { Reads } from './reads.js';

@Controller('cluster')
export class OverviewController {
  constructor(
    private readonly cluster: Cluster,
    private readonly group: GroupOrders,
    private readonly reads: Reads,
    @Inject(CLOCK) private readonly clock: Pick<Clock, 'nowUnixMs'>,
  ) {}

  @Get('services')
  @Allow('reader')
  async services(@Ask() asked: Asked): Promise<ClusterServices> {
    return this.reads.answer(asked, () => ({
      hasQuorum: this.cluster.status().hasQuorum,
      services: servicesOf(Array.from(this.cluster.membership.all(), ({ record }) => record)),
    }));
  }

  @Get('history')
  @Allow('reader')
  async history(@Ask() asked: Asked): Promise<ClusterHistory> {
    const minutes = minutesAsked(asked.url);
    return this.reads.answer(asked, () => {
      const { membership } = this.cluster;
      const changes = membership.changesAfter(membership.forgottenIndex, Number.MAX_SAFE_INTEGER);
      const now = [...membership.all()].map(({ record }) => record);
      return historyOf({ turns: changes.flatMap(turnOf), now, nowUnixMs: this.clock.nowUnixMs(), minutes });
    });
  }

  /** Prefers the leader's view, since only it hears all coordinators. Falls back to the local view. */
  @Get('coordinators')
  @Allow('reader')
  async coordinators(@Ask() asked: Asked): Promise<CoordinatorsView> {
    const here = (): CoordinatorsView => coordinatorsOf(this.group.status());
    const { hasQuorum, leaderId } = this.group.status();
    const isAsked = (queryOf(asked, 'consistency') ?? '') !== '';
    if (isAsked || !hasQuorum || leaderId === null) return this.reads.answer(asked, here);
    // Answer locally if the leader is stepping down or runs an older release.
    return this.reads.answer(asked, here, 'leader').catch(() => this.reads.answer(asked, here));
  }
}

function turnOf(change: Change): Turn[] {
  const { kind, atUnixMs } = change;
  if (kind === 'removed') return [{ nodeId: change.nodeId, atUnixMs, to: null }];
  if (kind !== 'transition') return [];
  const { nodeId, status } = change.member;
  return [{ nodeId, atUnixMs, from: change.from, to: status }];
}
