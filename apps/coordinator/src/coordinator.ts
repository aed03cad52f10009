/**
 * Wires the parts of one coordinator together, and starts and stops them in order. The Raft group is opened first;
 * startup does not wait for it to form or be joined.
 *
 * Shutdown: hand over leadership -> announce our leave -> close the lanes -> publish the remaining changes -> close the
 * group. The creator of the bus closes it.
 */
import { Agent } from '@muster/agent';
import { onTimers, type Timers } from '@muster/base';
import { accessModeOf, coordinatorTls } from '@muster/config';
import { isLive, type Logger, type MessageBus, type RaftPeer } from '@muster/contracts';
import { type AgreedView, Observer, type ObserverOptions } from '@muster/evidence';
import { formatSymptom, worstSymptom } from '@muster/explain';
import { detectorConfig } from '@muster/failure-detector';
import { SCORE_DEFAULTS } from '@muster/health-score';
import { Lanes } from '@muster/lane-server';
import {
  DispensableCount,
  findAnnouncedService,
  type Member,
  type MembershipRules,
  membershipRules,
  nameSender,
  type Outcome,
} from '@muster/membership';
import type { KafkaOwnership } from '@muster/messaging';
import type { ClientTls } from '@muster/net';
import { checkEntry, probe, Reach, runCheck } from '@muster/prober';
import { RaftGroup, SYSTEM_PLATFORM } from '@muster/raft-node';
import { RaftLog } from '@muster/replicated-log';
import { type RestartWatch, restartWatchOf } from './problems/restart-watch.js';
import { ProblemInputs } from './recording/problem-inputs.js';
import { type Access, coordinatorToken, isLoopback, type JoinRefusals } from '@muster/service-host';
import type { Registry } from 'prom-client';
import { AgreedState } from './agreement/agreed-state.js';
import { ChangeTraces } from './agreement/change-traces.js';
import { Cluster } from './agreement/cluster.js';
import type { AgreedCommand } from './agreement/commands.js';
import { AuthenticatedMembers } from './beats/authenticated-members.js';
import { BeatIntake } from './beats/beat-intake.js';
import { BeatRelay } from './beats/beat-relay.js';
import { Canary } from './beats/canary.js';
import { claimTopics } from './beats/claim-topics.js';
import { askForCompactBeats } from './beats/compact-beats.js';
import { HeartbeatPartitions } from './beats/heartbeat-partitions.js';
import { ownBeats } from './beats/own-beats.js';
import { Checker } from './checked/checker.js';
import { MembersFile } from './checked/members-file.js';
import type { CoordinatorConfig } from './config.js';
import type { GroupCredentials } from './connections/group-credentials.js';
import { groupOptions } from './connections/group-options.js';
import { laneLimit } from './connections/lane-limit.js';
import { passOn } from './connections/leader-client.js';
import { PeerViews } from './connections/peer-views.js';
import { observeGroups } from './consumer-groups/group-metrics.js';
import { GroupWatch, readersOf, removingIn } from './consumer-groups/group-watch.js';
import { HandOver } from './consumer-groups/hand-over.js';
import { Detection, type DetectionOptions } from './detection/detection.js';
import { leaveGroup } from './leave-group.js';
import { CoordinatorMetrics } from './metrics/metrics.js';
import { observeState } from './metrics/state-metrics.js';
import { Publisher } from './publishing/publisher.js';
import { Streams } from './status/streams.js';
import { Views } from './status/views.js';

export interface CoordinatorParts {
  readonly config: CoordinatorConfig;
  readonly nodeId: string;
  readonly httpUrl: string;
  readonly bus: MessageBus;
  readonly kafka: KafkaOwnership;
  readonly metrics: Registry;
  readonly logger: Logger;
  readonly access: Access;
  readonly joinRefusals: JoinRefusals;
  readonly credentials: GroupCredentials;
  /** For peers with `https://` URLs. */
  readonly clientTls: ClientTls;
  readonly timers: Timers;
  /** The URLs of the coordinators, possibly including this one. */
  readonly discover: () => Promise<readonly string[]>;
  /** Called when this coordinator has permanently lost its place in the group. The process must end. */
  readonly onFailed: (reason: string) => void;
  /** Called when our own incarnation is determined, and when it changes. */
  readonly onIncarnation?: (incarnation: number) => void;
}

/** How long the last changes may take to get onto the bus. Milliseconds. */
const LAST_PUBLISH_MS = 2000;
/** How long a probe may take. Milliseconds. */
const PROBE_LIMIT_MS = { local: 500, lan: 500, wan: 1500 } as const;

export class Coordinator {
  readonly detection: Detection;
  readonly problemInputs = new ProblemInputs();
  readonly reports = this.problemInputs.state.reports;
  readonly lanes: Lanes;
  readonly intake: BeatIntake;
  readonly relay: BeatRelay;
  readonly views: Views;
  readonly streams: Streams;
  readonly authenticated: AuthenticatedMembers;
  readonly agent: Agent;
  readonly consumerGroups: GroupWatch;
  readonly checker: Checker;
  readonly restarts: RestartWatch;
  /** Which of the addresses that members announce are valid from here. */
  readonly reach: Reach;
  readonly peerViews: PeerViews;
  private readonly membersFile: MembersFile | null;
  private handOver: HandOver | null = null;
  private readonly publisher: Publisher;
  private readonly partitions: HeartbeatPartitions;
  private readonly timers: Timers;
  private readonly metrics: CoordinatorMetrics;
  private closing: Promise<void> | null = null;

  /** Opens the store and the Raft group, which need not be formed yet. Throws if either fails. */
  static async open(parts: CoordinatorParts): Promise<Coordinator> {
    const { config, nodeId, logger, timers, onFailed } = parts;
    const rules = rulesOf(config);
    const state = new AgreedState(rules, logger, ChangeTraces.of(parts.bus));
    const log = new RaftLog<AgreedCommand, Outcome>(state, {
      logger,
      timers,
      onCaughtUp: () => {
        state.caughtUp();
        logger.info(
          { members: [...state.membership.all()].length, index: state.membership.index },
          'this coordinator has caught up with the log',
        );
      },
    });
    const group = await RaftGroup.open(
      { ...groupOptions(parts), onRole: (role) => log.roleChanged(role), onFailed },
      log.machine,
      { ...SYSTEM_PLATFORM, timers },
    );
    parts.credentials.follow(group);
    log.use(group);
    const ofGroup = { founding: () => group.status().clusterId, isBeginning: () => group.isBeginning() };
    const cluster = new Cluster({ name: config.cluster.name, ...ofGroup, nodeId, rules, logger }, state, log);
    return new Coordinator(parts, state, cluster, group);
  }

  private constructor(
    private readonly parts: CoordinatorParts,
    state: AgreedState,
    readonly cluster: Cluster,
    readonly group: RaftGroup,
  ) {
    const { config, nodeId, logger, bus, timers } = parts;
    const metrics = new CoordinatorMetrics(parts.metrics);
    this.metrics = metrics;
    this.timers = timers;
    this.partitions = new HeartbeatPartitions(bus, config.coordinator.beatPartitions);
    const canary = new Canary(timers, this.partitions);
    const observer = new Observer(observerOptions(parts, state.view, this.partitions), {
      ms: timers.nowMs(),
      unixMs: timers.nowUnixMs(),
    });
    const ask: DetectionOptions['ask'] = (by, target, timeLimitMs) => this.lanes.ask(by, target, timeLimitMs);
    const reach = (this.reach = new Reach([parts.httpUrl]));
    const runProbe: DetectionOptions['probe'] = (target, timeLimitMs) => probe(target, timeLimitMs, reach);
    this.detection = new Detection({
      nodeId,
      observer,
      reports: this.reports,
      problemInputs: this.problemInputs,
      cluster: this.cluster,
      timers,
      probe: runProbe,
      ask,
      checkEntry: (url) => checkEntry(url, { nodeId, incarnation: this.agent.incarnation }, reach),
      metrics: metrics.detection,
      logger,
      isBusUp: () => bus.status().state === 'up',
    });
    this.peerViews = this.peerViewsOf();
    this.checker = this.checkerOf();
    this.restarts = restartWatchOf(parts, cluster, group);
    this.membersFile = this.membersFileOf();
    const isExposed = accessModeOf(config) === 'open' && !isLoopback(config.http.host);
    parts.access.followMembers((id) => findAnnouncedService(this.cluster.membership.member(id)));
    // For a few seconds, a new member is listed beside the departed one whose place it takes.
    const listedMax = 2 * config.coordinator.membersMax;
    this.authenticated = new AuthenticatedMembers(parts.access, listedMax, () => timers.nowMs());
    this.views = this.viewsOf(isExposed);
    this.streams = new Streams(this.cluster, this.views, config.coordinator.watchersMax, timers);
    this.intake = this.intakeOf(canary);
    this.consumerGroups = groupWatchOf(parts, this);
    this.relay = relayOf(parts, group);
    this.lanes = this.lanesOf();
    this.publisher = new Publisher({ cluster: this.cluster, bus, timers, metrics, logger });
    this.agent = this.ownAgent();
    this.agent.reportRefusals({ turnedAway: () => parts.joinRefusals.reports() });
    observeState(parts.metrics, {
      cluster: this.cluster,
      pulse: (id) => this.detection.pulse(id, timers.nowMs()),
      doubtReason: () => this.detection.doubtReason(),
      watchers: () => this.streams.count,
      lanes: () => this.lanes.nodeCount,
      raft: group,
      canaryAgesMs: () => canary.agesMs(),
      isExposed,
    });
  }

  get kafka(): KafkaOwnership {
    return this.parts.kafka;
  }

  /** Does not wait for a leader: everything but verdicts works without one. */
  async start(): Promise<void> {
    const { cluster } = this;
    if (removingIn(this.parts.config.groups).length > 0) this.handOver = this.handOverOf();
    cluster.listen((changes) => {
      this.lanes.follow(changes);
      this.handOver?.follow(changes);
      for (const change of changes) if (change.kind === 'removed') this.authenticated.forget(change.nodeId);
      // Only the leader counts, so each change is counted once.
      if (cluster.leaderState().isLeader) this.metrics.detection.changed(changes);
    });
    const lead = (): void => {
      this.consumerGroups.lead(cluster.leaderState().isLeader);
      if (cluster.leaderState().isLeader) void cluster.agreeOnRules(this.timers.nowUnixMs());
    };
    this.parts.access.onReload(() => {
      this.lanes.judgeAgain();
      this.authenticated.judgeAgain();
    });
    cluster.onLeaderState(lead);
    // A later version may have rules that the one before did not know.
    cluster.onRaise(lead);
    lead();
    await this.restarts.start();
    this.detection.start();
    this.checker.start();
    this.membersFile?.start();
    if (this.parts.config.coordinator.beatFormat === 'compact') askForCompactBeats(cluster, this.lanes);
    claimTopics(this.parts.nodeId, this);
    this.lanes.open();
    this.publisher.start();
    await this.agent.start();
  }

  /** Idempotent. */
  close(): Promise<void> {
    this.closing ??= this.closeOnce();
    return this.closing;
  }

  private async closeOnce(): Promise<void> {
    this.handOver?.close();
    this.membersFile?.close();
    this.checker.close();
    this.consumerGroups.close();
    await this.cluster.handOver();
    const { agent, cluster, detection, group, timers } = this;
    await leaveGroup({ nodeId: this.parts.nodeId, agent, cluster, detection, group, timers });
    // Closing the lanes makes agents switch to another coordinator at once.
    this.lanes.close();
    this.relay.close();
    // No more verdicts from here on; our own leave was handled above.
    this.detection.stop();
    await Promise.all([this.publisher.stop(LAST_PUBLISH_MS), this.restarts.close()]);
    await this.cluster.close();
  }

  /** The current URLs of our peers; before the group is founded, those of the discovered coordinators. */
  private async others(): Promise<readonly string[]> {
    const { config, httpUrl, nodeId, discover } = this.parts;
    const { clusterId, peers } = this.group.status();
    if (clusterId !== null) return peers.filter((peer) => peer.nodeId !== nodeId).map((peer) => peer.httpUrl);
    if ((config.raft.expect ?? config.cluster.coordinators.length) === 1) return [];
    return (await discover()).filter((url) => url !== httpUrl);
  }

  private checkerOf(): Checker {
    const { cluster, detection, timers, reach } = this;
    return new Checker({
      cluster,
      detection,
      timers,
      run: (check) => runCheck(check, reach),
      peers: this.peerViews,
      metrics: this.parts.metrics,
      onFull: () => this.reports.limits.refuse('checks'),
    });
  }

  private membersFileOf(): MembersFile | null {
    const { cluster, timers, reach } = this;
    const { membersFile: path, membersMax } = this.parts.config.coordinator;
    return path === undefined
      ? null
      : new MembersFile({ path, cluster, reach, membersMax, timers, logger: this.parts.logger });
  }

  private viewsOf(isExposed: boolean): Views {
    const { cluster, detection, timers, authenticated, checker } = this;
    return new Views(cluster, detection, timers, { isExposed, authenticated, checker });
  }

  private lanesOf(): Lanes {
    const { config, nodeId, access, logger } = this.parts;
    return new Lanes({
      coordinatorId: nodeId,
      ...laneLimit(config.coordinator.lanesMax, logger),
      onFull: () => this.reports.limits.refuse('lanes'),
      onRefused: (refused) => this.parts.joinRefusals.note(refused),
      whyNot: (authorization, nodeIds) => access.whyBody('agent', authorization, nodeIds),
      whyNotBeat: (authorization, beat) => access.whyBody('agent', authorization, [beat]),
      beat: (beat, authorization) => {
        const result = this.intake.fromLane(beat, authorization);
        this.relay.handOnLeave(beat, result, authorization);
        return result;
      },
      knownIncarnation: (id) => this.detection.incarnation(id),
      isGone: (id, incarnation) => hasEnded(this.cluster.membership.member(id), incarnation),
      coordinatorCount: (id) => this.livingPeersBeside(id).length,
      changed: (id, incarnation, is) => this.detection.laneChanged(id, incarnation, is),
      member: (id) => this.cluster.membership.member(id)?.record ?? null,
      metrics: this.metrics.lanes,
      logger,
    });
  }

  private intakeOf(canary: Canary): BeatIntake {
    const dispensable = new DispensableCount((nodeId) => this.detection.incarnation(nodeId) !== null);
    return new BeatIntake({
      detection: this.detection,
      canary,
      timers: this.timers,
      metrics: this.metrics,
      membersMax: this.parts.config.coordinator.membersMax,
      countDispensable: () => dispensable.in(this.cluster.membership),
      refuse: this.reports.limits.refuse,
      nodeId: this.parts.nodeId,
      authenticated: this.authenticated,
      known: (nodeId) => ({
        latestBeat: this.detection.latest(nodeId),
        agreed: this.cluster.membership.member(nodeId),
      }),
      amend: (beat) => this.consumerGroups.amend(nameSender(beat, this.cluster.membership)),
    });
  }

  private handOverOf(): HandOver {
    const { cluster, detection, timers } = this;
    const { logger } = this.parts;
    return new HandOver({
      cluster,
      detection,
      members: () => this.views.members(),
      kafkas: () => this.consumerGroups.removing,
      haveOthersLost: (member) => this.peerViews.haveLost(member),
      timers,
      logger,
    });
  }

  private livingPeersBeside(id: string): RaftPeer[] {
    const statusOf = (nodeId: string) => this.cluster.membership.member(nodeId)?.record.status ?? 'JOINING';
    return this.group.status().peers.filter(({ nodeId }) => nodeId !== id && isLive(statusOf(nodeId)));
  }

  private peerViewsOf(): PeerViews {
    const peers = (): RaftPeer[] => this.livingPeersBeside(this.parts.nodeId);
    return new PeerViews({ peers, token: () => this.token(), tls: this.parts.clientTls });
  }

  private token(): string | undefined {
    return this.parts.credentials.secrets.slice(0, 1).map(coordinatorToken)[0];
  }

  private ownAgent(): Agent {
    const { config, nodeId, httpUrl, bus, metrics, logger, onIncarnation } = this.parts;
    return new Agent({
      ...onTimers(this.timers),
      nodeId,
      service: 'coordinator',
      zone: config.node.zone,
      tags: config.node.tags,
      httpUrl,
      probe: { port: config.node.probePort },
      bus: ownBeats({
        bus,
        intake: this.intake,
        partitions: this.partitions,
        logger,
        hasOthers: () => this.group.status().peers.length > 1,
        limitMs: config.heartbeat.intervalMs,
        timers: this.timers,
      }),
      // No lane to ourselves: our own beats are delivered locally.
      coordinators: () => this.others(),
      token: () => this.token(),
      tls: coordinatorTls(config),
      knownIncarnation: () => this.detection.incarnation(nodeId),
      // No worker thread: while the main loop is stalled, this coordinator judges nobody, so there is nobody to report
      // to.
      worker: false,
      countCalls: false,
      countRequests: false,
      watchConsumers: false,
      heartbeat: { intervalMs: config.heartbeat.intervalMs },
      metrics,
      logger,
      onIncarnation,
    });
  }
}

/**
 * Whether that process left or failed. Eviction does not count: another process with the same node id must restart
 * before it can take over.
 */
function hasEnded(member: Member | undefined, incarnation: number): boolean {
  return member?.record.incarnation === incarnation && !isLive(member.record.status) && !member.isEvicted;
}

function groupWatchOf(
  { config, nodeId, logger, metrics, timers }: CoordinatorParts,
  { cluster, detection }: Pick<Coordinator, 'cluster' | 'detection'>,
): GroupWatch {
  const readers = readersOf(config, nodeId, logger);
  const watch = new GroupWatch({
    readers,
    removingIn: removingIn(config.groups),
    prefix: config.kafka.prefix,
    members: () =>
      Array.from(cluster.membership.all(), ({ record: { nodeId: id, status, incarnation } }) => ({
        nodeId: id,
        status,
        vitals: detection.vitals(id, incarnation),
      })),
    timers,
    logger,
  });
  observeGroups(metrics, watch);
  return watch;
}

const relayOf = ({ nodeId, metrics, clientTls }: CoordinatorParts, group: RaftGroup): BeatRelay =>
  new BeatRelay({
    nodeId,
    peers: () => group.status().peers,
    metrics,
    pass: (passed, isOver) => passOn(passed, isOver, clientTls),
  });

function rulesOf({ stabilisation, joining, reap, flap }: CoordinatorConfig): MembershipRules {
  return membershipRules({
    stabilisationMs: stabilisation.periodMs,
    joiningBeats: joining.beats,
    reapAfterMs: reap.afterMs,
    replacedAfterMs: reap.replacedAfterMs,
    flap,
  });
}

function observerOptions(
  { config, nodeId }: CoordinatorParts,
  membership: AgreedView,
  partitions: HeartbeatPartitions,
): ObserverOptions {
  const { failure, phi, hung, brake, heartbeat } = config;
  return {
    nodeId,
    membership,
    membersMax: config.coordinator.membersMax,
    detector: detectorConfig({
      preset: failure.preset,
      phiThreshold: phi.threshold,
      failureTimeoutMs: failure.timeoutMs,
    }),
    score: SCORE_DEFAULTS,
    intervalMs: heartbeat.intervalMs,
    partitionOf: (id) => partitions.of(id),
    describeSymptom: (reading) => {
      const symptom = worstSymptom(reading);
      return symptom === null ? '' : formatSymptom(symptom);
    },
    rules: {
      failureTimeoutMs: failure.timeoutMs,
      hungTimeoutMs: hung.timeoutMs,
      brakeFraction: brake.fraction,
      brakeHoldMs: brake.holdMs,
      probeTimeLimitMs: PROBE_LIMIT_MS[failure.preset],
    },
  };
}
