/** Builds the parts that take heartbeats in, from the settings and from the parts of other features. */
import { TIMERS, type Timers } from '@muster/base';
import { isLive } from '@muster/contracts';
import { LaneMetrics, Lanes } from '@muster/lane-server';
import { DispensableCount, type Member, nameSender } from '@muster/membership';
import { ClientTls } from '@muster/net';
import { RaftGroup } from '@muster/raft-node';
import { Reports } from '@muster/reports';
import { Access, SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { upgradeBeat } from '@muster/upgrade';
import type { FactoryProvider } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { Peers } from '../agreement/peers.js';
import type { CoordinatorConfig } from '../config.js';
import { laneLimit } from '../connections/lane-limit.js';
import { passOn } from '../connections/leader-client.js';
import { GroupWatch } from '../consumer-groups/group-watch.js';
import { Detection } from '../detection/detection.js';
import { HeartbeatPartitions } from '../detection/heartbeat-partitions.js';
import { AuthenticatedMembers } from './authenticated-members.js';
import { BeatIntake } from './beat-intake.js';
import { BeatMetrics } from './beat-metrics.js';
import { BeatRelay } from './beat-relay.js';
import { Canary } from './canary.js';

export const canaryProvider: FactoryProvider<Canary> = {
  provide: Canary,
  inject: [TIMERS, HeartbeatPartitions],
  useFactory: (timers: Timers, partitions: HeartbeatPartitions) => new Canary(timers, partitions),
};

export const authenticatedProvider: FactoryProvider<AuthenticatedMembers> = {
  provide: AuthenticatedMembers,
  // `Cluster` is listed so that the time which members get to connect begins once the store is open.
  inject: [SERVICE_CONFIG, Access, TIMERS, Cluster],
  useFactory: ({ coordinator }: CoordinatorConfig, access: Access, timers: Timers) =>
    // For a few seconds, a new member is listed beside the departed one whose place it takes.
    new AuthenticatedMembers(access, 2 * coordinator.membersMax, () => timers.nowMs()),
};

export const intakeProvider: FactoryProvider<BeatIntake> = {
  provide: BeatIntake,
  inject: [
    SERVICE_CONFIG,
    SERVICE_HOST,
    Cluster,
    Detection,
    Canary,
    AuthenticatedMembers,
    GroupWatch,
    Reports,
    BeatMetrics,
    TIMERS,
  ],
  useFactory: (
    { coordinator }: CoordinatorConfig,
    { nodeId }: ServiceHost,
    cluster: Cluster,
    detection: Detection,
    canary: Canary,
    authenticated: AuthenticatedMembers,
    groups: GroupWatch,
    reports: Reports,
    metrics: BeatMetrics,
    timers: Timers,
  ) => {
    const dispensable = new DispensableCount((id) => detection.incarnation(id) !== null);
    return new BeatIntake({
      nodeId,
      detection,
      canary,
      authenticated,
      metrics,
      timers,
      membersMax: coordinator.membersMax,
      countDispensable: () => dispensable.in(cluster.membership),
      refuse: reports.limits.refuse,
      known: (id) => ({ latestBeat: detection.latest(id), agreed: cluster.membership.member(id) }),
      amend: (beat) => groups.amend(nameSender(upgradeBeat(beat), cluster.membership)),
    });
  },
};

export const relayProvider: FactoryProvider<BeatRelay> = {
  provide: BeatRelay,
  inject: [SERVICE_HOST, RaftGroup, ClientTls],
  useFactory: ({ nodeId, metrics }: ServiceHost, group: RaftGroup, clientTls: ClientTls) =>
    new BeatRelay({
      nodeId,
      peers: () => group.status().peers,
      metrics,
      pass: (passed, isOver) => passOn(passed, isOver, clientTls),
    }),
};

export const lanesProvider: FactoryProvider<Lanes> = {
  provide: Lanes,
  inject: [SERVICE_CONFIG, SERVICE_HOST, Cluster, Peers, Detection, BeatIntake, BeatRelay, Access, Reports],
  useFactory: (
    { coordinator }: CoordinatorConfig,
    { nodeId, logger, metrics, joinRefusals }: ServiceHost,
    cluster: Cluster,
    peers: Peers,
    detection: Detection,
    intake: BeatIntake,
    relay: BeatRelay,
    access: Access,
    reports: Reports,
  ) =>
    new Lanes({
      coordinatorId: nodeId,
      ...laneLimit(coordinator.lanesMax, logger),
      onFull: () => reports.limits.refuse('lanes'),
      onRefused: (refused) => joinRefusals.note(refused),
      whyNot: (authorization, nodeIds) => access.whyBody('agent', authorization, nodeIds),
      whyNotBeat: (authorization, beat) => access.whyBody('agent', authorization, [beat]),
      beat: (beat, authorization) => {
        const result = intake.fromLane(beat, authorization);
        relay.handOnLeave(beat, result, authorization);
        return result;
      },
      knownIncarnation: (id) => detection.incarnation(id),
      isGone: (id, incarnation) => hasEnded(cluster.membership.member(id), incarnation),
      coordinatorCount: (id) => peers.livingBeside(id).length,
      changed: (id, incarnation, is) => detection.laneChanged(id, incarnation, is),
      member: (id) => cluster.membership.member(id)?.record ?? null,
      metrics: new LaneMetrics('coordinator', metrics),
      logger,
    }),
};

/**
 * Whether that process left or failed. Eviction does not count: another process with the same node id must restart
 * before it can take over.
 */
function hasEnded(member: Member | undefined, incarnation: number): boolean {
  return member?.record.incarnation === incarnation && !isLive(member.record.status) && !member.isEvicted;
}
