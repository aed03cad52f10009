/** Answers the read API of the cluster from the agreed state, and from what this coordinator observes. */
import { TIMERS, type Timers } from '@muster/base';
import {
  clusterEvent,
  type ClusterReads,
  type ClusterRequest,
  coordinatorsOf,
  historyOf,
  knownCursor,
  type MemberTest,
  minutesOf,
  onwardPage,
  onwardQuery,
  pageOf,
  pastQuery,
  type PastQuery,
  type PerformanceRequest,
  problemHistoryQuery,
  type ProblemQuery,
  queryOf,
  refuseForeign,
  sinceOf,
  type statusQuery,
  type Turn,
  unknownMember,
  type WatchQuery,
  wholeIn,
} from '@muster/cluster-api';
import type { ClusterServices, ConsumerGroups, CoordinatorsView, PastEvents } from '@muster/contracts';
import { type Change, servicesOf } from '@muster/membership';
import { problemHistory } from '@muster/problems';
import { groupInVersion } from '@muster/upgrade';
import { Inject, Injectable } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { GroupWatch } from '../consumer-groups/group-watch.js';
import { AtLeader } from '../leader/at-leader.js';
import { RAFT_CONTROL, type RaftControl } from '../leader/raft-control.js';
import { Reads } from '../leader/reads.js';
import { Leases } from '../leases/leases.js';
import { ProblemWatch } from '../problems/problem-watch.js';
import { ProblemRecords, type Reach } from '../problems/records/problem-records.js';
import { PerformanceViews } from '../reports/performance-views.js';
import { ReportViews } from '../reports/report-views.js';
import { Streams } from './streams.js';
import { Views } from './views.js';

@Injectable()
export class AgreedReads implements ClusterReads {
  constructor(
    private readonly cluster: Cluster,
    private readonly views: Views,
    private readonly streams: Streams,
    private readonly reads: Reads,
    private readonly atLeader: AtLeader,
    private readonly consumerGroups: GroupWatch,
    private readonly problemWatch: ProblemWatch,
    private readonly records: ProblemRecords,
    private readonly heldLeases: Leases,
    private readonly reports: ReportViews,
    private readonly charts: PerformanceViews,
    @Inject(RAFT_CONTROL) private readonly raft: RaftControl,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'nowUnixMs' | 'nowMs'>,
  ) {}

  status(request: ClusterRequest, partOf: ReturnType<typeof statusQuery>): Promise<object> {
    return this.reads.answer(request, (stamp) => partOf(this.views.status(stamp)));
  }

  members(request: ClusterRequest, isWanted: MemberTest): Promise<object> {
    return this.reads.answer(request, () => ({ members: this.views.members().filter(isWanted) }));
  }

  member(request: ClusterRequest, nodeId: string): Promise<object> {
    return this.reads.answer(request, () => known(nodeId, this.views.member(nodeId)));
  }

  /** The observations are those of the answering coordinator. */
  why(request: ClusterRequest, nodeId: string): Promise<object> {
    return this.reads.answer(request, () => this.reports.explained(known(nodeId, this.views.why(nodeId))));
  }

  services(request: ClusterRequest): Promise<ClusterServices> {
    return this.reads.answer(request, () => ({
      hasQuorum: this.cluster.status().hasQuorum,
      services: servicesOf(
        Array.from(this.cluster.membership.all(), ({ record }) => record),
        this.cluster.membership.brakes(),
      ),
    }));
  }

  dependencies(request: ClusterRequest): Promise<object> {
    return this.reads.answer(request, () => this.reports.dependencies());
  }

  /** Each coordinator has its own history, and a page must not jump between them. */
  async performance(request: ClusterRequest, query: PerformanceRequest): Promise<object> {
    const { key, opened } = query;
    return this.ratherAtLeader<object>(request, () =>
      opened === undefined
        ? this.charts.ofSubject(query)
        : this.records.findCharts({ key, openedAtUnixMs: opened }, reachOf(request)),
    );
  }

  servicesPerformance(request: ClusterRequest): Promise<object> {
    return this.ratherAtLeader<object>(request, () => this.charts.ofServices());
  }

  history(request: ClusterRequest): Promise<object> {
    const minutes = minutesOf(request.url);
    return this.reads.answer(request, () => {
      const now = [...this.cluster.membership.all()].map(({ record }) => record);
      return historyOf({ turns: this.kept().flatMap(turnOf), now, nowUnixMs: this.timers.nowUnixMs(), minutes });
    });
  }

  /** Only the leader is in contact with all coordinators. */
  coordinators(request: ClusterRequest): Promise<CoordinatorsView> {
    return this.ratherAtLeader(request, () => coordinatorsOf(this.raft.status()));
  }

  /** Only the leader has the present figures, and the answers of the receivers. */
  problems(request: ClusterRequest): Promise<object> {
    return this.ratherAtLeader(request, () => this.problemWatch.view());
  }

  problemHistory(request: ClusterRequest): Promise<object> {
    const query = problemHistoryQuery(request.url);
    return this.ratherAtLeader(request, () =>
      problemHistory(this.problemWatch.agreed.state, query, this.timers.nowUnixMs()),
    );
  }

  problemRecord(request: ClusterRequest, query: ProblemQuery): Promise<object> {
    return this.ratherAtLeader<object>(request, () => this.records.find(query, reachOf(request)));
  }

  /** Only the leader evaluates problems. */
  recording(request: ClusterRequest): Promise<object> {
    const [from = 0, until = Infinity, after] = ['from', 'until', 'after'].map((name) =>
      wholeIn(request.url, name, { min: 0 }),
    );
    return this.ratherAtLeader(request, () => {
      const offsetMs = this.timers.nowMs() - this.timers.nowUnixMs();
      return this.problemWatch.recording({ fromMs: from + offsetMs, untilMs: until + offsetMs, after });
    });
  }

  leases(request: ClusterRequest): Promise<object> {
    const offset = wholeIn(request.url, 'offset', { min: 0 }) ?? 0;
    const limit = wholeIn(request.url, 'limit', { min: 1 }) ?? Infinity;
    return this.reads.answer(request, () => {
      const { leases, ...view } = this.heldLeases.view(queryOf(request, 'service') || null);
      return { ...view, total: leases.length, leases: leases.slice(offset, offset + limit) };
    });
  }

  /** Only the leader watches consumer groups. */
  groups(request: ClusterRequest): Promise<object> {
    const here = () => this.reads.answer(request, () => this.groupsShown(queryOf(request, 'group') || null));
    return queryOf(request, 'consistency') === 'stale' ? here() : this.atLeader.perform(request, here);
  }

  eventPage(request: ClusterRequest): Promise<object> {
    const past = pastQuery(request.url);
    if (past !== null) return this.reads.answer(request, () => this.pastPage(past));
    const onward = onwardQuery(request);
    return this.reads.answer(request, () => onwardPage(this.cluster, this.cluster.membership, onward));
  }

  streamEvents(request: ClusterRequest): void {
    // A reader without a resume position gets only future events.
    const since = sinceOf(request) ?? this.cluster.membership.index;
    this.reads.refuseConsistent(request);
    this.streams.admit();
    this.streams.events(request.hijack(), since);
  }

  watch(request: ClusterRequest, { detail, cursor }: WatchQuery): void {
    this.reads.refuseConsistent(request);
    const knownUpTo = knownCursor(request);
    this.streams.admit();
    if (detail !== null) this.streams.watchFrom(request.hijack(), detail, cursor);
    else this.streams.watch(request.hijack(), this.reads.stamp(request, 'stale'), knownUpTo);
  }

  /** Prefers the leader's answer, and falls back to the local one. */
  private ratherAtLeader<T>(request: ClusterRequest, here: () => T): Promise<T> {
    const { hasQuorum, leaderId } = this.raft.status();
    const isChosen = (queryOf(request, 'consistency') ?? '') !== '';
    if (isChosen || !hasQuorum || leaderId === null) return this.reads.answer(request, here);
    // Answer locally if the leader is stepping down.
    return this.reads.answer(request, here, 'leader').catch(() => this.reads.answer(request, here));
  }

  /** Oldest first. */
  private kept(): readonly Change[] {
    const { membership } = this.cluster;
    return membership.changesAfter(membership.forgottenIndex, Number.MAX_SAFE_INTEGER);
  }

  private pastPage(past: PastQuery): PastEvents {
    const { forgottenIndex, index } = this.cluster.membership;
    refuseForeign(past, index);
    const newestFirst = this.kept().toReversed();
    return pageOf(
      past,
      newestFirst.flatMap((change) => clusterEvent(this.cluster, change) ?? []),
      forgottenIndex,
      `coordinators no longer keep what happened up to index ${forgottenIndex}: ask a gateway, which finds it where consumers store it`,
    );
  }

  private groupsShown(name: string | null): ConsumerGroups {
    const view = this.consumerGroups.shown(name);
    return { ...view, groups: view.groups.map((group) => groupInVersion(group, this.cluster.stateVersion)) };
  }
}

const reachOf = (request: ClusterRequest): Reach => (queryOf(request, 'consistency') === 'stale' ? 'own' : 'all');

function known<T>(nodeId: string, found: T | null): T {
  if (found === null) throw unknownMember(nodeId);
  return found;
}

function turnOf(change: Change): Turn[] {
  const { kind, atUnixMs } = change;
  if (kind === 'removed') return [{ nodeId: change.nodeId, atUnixMs, to: null }];
  if (kind !== 'transition') return [];
  const { nodeId, status } = change.member;
  return [{ nodeId, atUnixMs, from: change.from, to: status }];
}
