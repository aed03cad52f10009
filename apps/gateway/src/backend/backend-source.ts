/** Members kept by the gateways themselves, in a shared backend: no coordinator, no bus. */
import { memberOptions } from '@muster/agent';
import { BackendView } from '@muster/backend-membership';
import { systemTimers } from '@muster/base';
import { type BeatReceiver, decodeHttpBeats } from '@muster/cluster-api';
import { clusterSecrets, tokenSource } from '@muster/config';
import { isLive, LANE_PATH } from '@muster/contracts';
import { LimitLedger, type Refuse } from '@muster/explain';
import { LaneMetrics, type LaneUpdate, Lanes } from '@muster/lane-server';
import {
  type Change,
  findAnnouncedService,
  type Membership,
  type MembershipRules,
  membershipRules,
} from '@muster/membership';
import { type Access, coordinatorToken, type ServiceHost } from '@muster/service-host';
import { openStore } from '@muster/shared-store';
import { observeReachedLimits } from '@muster/telemetry';
import { Counter } from 'prom-client';
import type { BackendPlace } from '../backend-place.js';
import type { GatewayConfig } from '../config.js';
import type { MembershipSource } from '../view/membership-source.js';
import { BackendFleet } from './backend-fleet.js';
import { BackendReads } from './backend-reads.js';
import { reportOpenAccess } from './open-access.js';
import { ownBeats } from './own-beats.js';

const LANES_MAX = 10_000;

export interface BackendSourceParts {
  readonly config: GatewayConfig;
  readonly host: ServiceHost;
  readonly access: Access;
  readonly place: BackendPlace;
}

export async function backendSource({ config, host, access, place }: BackendSourceParts): Promise<MembershipSource> {
  const { nodeId, httpUrl, logger } = host;
  const { name: cluster, heartbeatIntervalMs, nodeTimeoutMs } = config.cluster;
  const store = await openStore({ url: place.url, namespace: `${cluster}/members` });
  const duplicates = new Counter({
    name: 'cluster_node_ids_doubled_total',
    help: 'Times that two live processes were seen under one node id; while it lasts, once in 10 minutes.',
    registers: [host.metrics],
  });
  const limits = new LimitLedger();
  observeReachedLimits(host.metrics, 'gateway', () => limits.listReached());
  const limitsTimer = systemTimers.every(1000, () => limits.advance(systemTimers.nowMs()));
  const view = new BackendView({
    cluster,
    nodeId,
    httpUrl,
    store,
    heartbeatIntervalMs,
    nodeTimeoutMs,
    rules: rulesOf(config),
    brake: config.brake,
    quorumDoubtMs: config.gateway.quorumDoubtMs,
    checksTokens: !access.isOpen,
    isExposed: reportOpenAccess(config, host),
    onDuplicateId: () => duplicates.inc(),
    onFull: (service) => limits.refuse('gateway-members', service),
    logger,
  });
  access.followMembers((id) => findAnnouncedService(view.members.member(id)));
  const lanes = lanesOf(view, host, access, limits.refuse);
  view.onChange((changes) => lanes.follow(updatesOf(changes, view.members)));
  access.onReload(() => lanes.judgeAgain());
  const token = tokenSource(config.access);
  const secrets = clusterSecrets(config.cluster);
  const close = (): void => {
    limitsTimer.cancel();
    lanes.close();
  };
  return {
    view,
    reads: new BackendReads({ view, cluster, nodeId, close }),
    fleet: new BackendFleet(view, store, place.isShared),
    agent: {
      ...memberOptions({
        config,
        host,
        bus: ownBeats((beat) => view.beat(beat)),
        coordinators: () => Promise.resolve(othersOf(view, httpUrl)),
        token: () => token() ?? secrets().slice(0, 1).map(coordinatorToken)[0],
      }),
      knownIncarnation: () => view.members.member(nodeId)?.record.incarnation ?? null,
    },
    beats: beatsOf(view),
    lanes: {
      takes: ({ url = '' }) => url.split('?')[0] === LANE_PATH,
      upgrade: (request, stream, head) => lanes.upgrade(request, stream, head),
    },
  };
}

/** The same rules as coordinators use. Nothing publishes the outbox, so it only serves as history. */
function rulesOf({ stabilisation, reap, flap }: GatewayConfig): MembershipRules {
  const rules = membershipRules({
    stabilisationMs: stabilisation.periodMs,
    reapAfterMs: reap.afterMs,
    replacedAfterMs: reap.replacedAfterMs,
    flap,
  });
  return { ...rules, outboxMax: rules.historyMax };
}

/** Without coordinators, agents open their lanes to the gateways, with the same protocol. */
function lanesOf(view: BackendView, { nodeId, metrics, logger }: ServiceHost, access: Access, refuse: Refuse): Lanes {
  const lanes = new Lanes({
    coordinatorId: nodeId,
    lanesMax: LANES_MAX,
    onFull: () => refuse('gateway-lanes'),
    whenFull: 'use another gateway',
    whyNot: (authorization, nodeIds) => access.whyBody('agent', authorization, nodeIds),
    whyNotBeat: (authorization, beat) => access.whyBody('agent', authorization, [beat]),
    beat: (beat) => view.beat(beat),
    knownIncarnation: (id) => view.members.member(id)?.record.incarnation ?? null,
    isGone: (id, incarnation) => {
      const member = view.members.member(id);
      return member?.record.incarnation === incarnation && !isLive(member.record.status) && !member.isEvicted;
    },
    changed: (id, incarnation, is) => {
      if (is === 'closed') void view.lost(id, incarnation);
    },
    member: (id) => view.members.member(id)?.record ?? null,
    metrics: new LaneMetrics('gateway', metrics),
    logger,
  });
  lanes.open();
  return lanes;
}

const beatsOf = (view: BackendView): BeatReceiver => ({
  receive: (beats) =>
    decodeHttpBeats(beats, (nodeId) => ({ latestBeat: view.latest(nodeId), agreed: view.members.member(nodeId) })).map(
      (beat) =>
        beat.kind === 'ok'
          ? view.beat(beat.value)
          : { nodeId: null, outcome: 'rejected', knownIncarnation: null, reason: beat.reason },
    ),
  incarnation: (nodeId) => view.members.member(nodeId)?.record.incarnation ?? null,
});

/** If the changes cannot be listed, every member is reported as updated. */
const updatesOf = (changes: readonly Change[] | null, membership: Membership): readonly LaneUpdate[] =>
  changes ?? [...membership.all()].map(({ record }) => ({ kind: 'updated', member: record }));

/** URLs of the other active gateways. Each gateway sends its beats to all of them. */
const othersOf = (view: BackendView, httpUrl: string): string[] =>
  view
    .gateways()
    .filter(({ isActive, facts }) => isActive && facts.url !== httpUrl)
    .map(({ facts }) => facts.url);
