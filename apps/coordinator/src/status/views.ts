/** Combines the agreed state with local observations, for users and gateways. Read-only. */
import type { Timers } from '@muster/base';
import type { LiveChange } from '@muster/cluster-api';
import {
  type ClusterStatus,
  isLive,
  type MemberRecord,
  type MemberStatusView,
  type NextStatus,
  type Pulse,
  type WatchMessage,
  type Why,
} from '@muster/contracts';
import type { Next, ObservedPulse } from '@muster/evidence';
import { accountOf, type Change, recordFactsOf } from '@muster/membership';
import type { Cluster } from '../agreement/cluster.js';
import type { AuthenticatedMembers } from '../beats/authenticated-members.js';
import type { Checker } from '../checked/checker.js';
import type { Stamp } from '../leader/reads.js';

/** This coordinator's own observations of members. */
export interface Observations {
  pulse(nodeId: string, nowMs: number): ObservedPulse | null;
  /** The member's next status if nothing changes; null if time alone does not change it. */
  next(nodeId: string): Next | null;
  /** The evidence on a member; null if it was never observed. */
  why(nodeId: string): Why | null;
}

export interface ViewsOptions {
  /** True if anybody who reaches this coordinator can change members. */
  readonly isExposed?: boolean;
  readonly authenticated?: Pick<AuthenticatedMembers, 'holds'>;
  readonly checker?: Pick<Checker, 'seen'>;
}

const NO_MAJORITY = { cause: 'leaderless', detail: 'this coordinator has no contact with a majority' };
const LEADERLESS = { withheld: `${NO_MAJORITY.cause}: ${NO_MAJORITY.detail}`, withheldFacts: NO_MAJORITY };

const UNKNOWN = { isUnknown: true };

const isUnknown = ({ status }: MemberRecord, pulse: ObservedPulse | null): boolean =>
  pulse?.isUnknown === true && (status === 'HEALTHY' || status === 'DEGRADED' || status === 'JOINING');

export class Views {
  private readonly madeMs: number;

  constructor(
    private readonly cluster: Cluster,
    private readonly observations: Observations,
    private readonly timers: Pick<Timers, 'nowMs' | 'nowUnixMs'>,
    private readonly options: ViewsOptions = {},
  ) {
    this.madeMs = timers.nowMs();
  }

  /** With a stamp, the status also names its consistency and the answering coordinator. */
  status(stamp?: Stamp): ClusterStatus {
    const { status, records } = this.outline(stamp);
    return { ...status, membership: this.membershipOf(records) };
  }

  /** The status with an empty `membership`, and the records to fill it with. Later changes alter neither. */
  outline(stamp?: Stamp): { readonly status: ClusterStatus; readonly records: readonly MemberRecord[] } {
    return { status: this.head(stamp), records: this.records() };
  }

  /** The status with an empty `membership`. */
  head(stamp?: Stamp): ClusterStatus {
    const { hasQuorum, leaderId, term } = this.cluster.status();
    const statuses = Array.from(this.cluster.membership.all(), ({ record }) => record.status);
    return {
      cluster: this.cluster.name,
      totalNodes: statuses.filter((status) => isLive(status)).length,
      healthyNodes: statuses.filter((status) => status === 'HEALTHY').length,
      hasQuorum,
      leaderId,
      index: this.cluster.membership.index,
      term,
      ageMs: stamp?.ageMs ?? this.ageMs(),
      ...(stamp === undefined ? {} : { consistency: stamp.consistency, servedBy: stamp.servedBy }),
      ...(this.options.isExposed === true ? { isExposed: true } : {}),
      brakes: [...this.cluster.membership.brakes()],
      clusterId: this.cluster.founding,
      // Must stay last: `slicedFrame` fills it.
      membership: {},
    };
  }

  membershipOf(records: readonly MemberRecord[]): ClusterStatus['membership'] {
    return Object.fromEntries(records.map((record) => [record.nodeId, this.view(record)]));
  }

  members(): MemberStatusView[] {
    return this.records().map((record) => this.view(record));
  }

  member(nodeId: string): MemberStatusView | null {
    const record = this.cluster.membership.member(nodeId)?.record;
    return record === undefined ? null : this.view(record);
  }

  /** The evidence behind a member's state; null for a non-member. The agreed state overrides observations. */
  why(nodeId: string): Why | null {
    const { membership } = this.cluster;
    const record = membership.member(nodeId)?.record;
    if (record === undefined) return null;
    const {
      now = null,
      withheld = '',
      withheldFacts,
      doubt = '',
      canary = null,
      doubled = null,
      lastVerdict = null,
      failing,
    } = this.observations.why(nodeId) ?? {};
    return {
      ...recordFactsOf(record),
      ...(failing === undefined ? {} : { failing }),
      ...(isUnknown(record, this.observations.pulse(nodeId, this.timers.nowMs())) && UNKNOWN),
      httpUrl: record.httpUrl,
      ...(record.checked === undefined ? {} : { checks: this.options.checker?.seen(nodeId) ?? [] }),
      now,
      ...(this.cluster.status().hasQuorum ? { withheld, ...(withheldFacts && { withheldFacts }) } : LEADERLESS),
      doubt,
      canary,
      ...accountOf(membership, record, this.timers.nowUnixMs()),
      doubled,
      lastVerdict,
    };
  }

  snapshot(): Extract<WatchMessage, { kind: 'snapshot' }> {
    return { kind: 'snapshot', status: this.status() };
  }

  /** The state of the quorum, by default with the readings of all live members. */
  pulse(pulses = this.readings()): Extract<WatchMessage, { kind: 'pulse' }> {
    const { hasQuorum, leaderId, term } = this.cluster.status();
    return {
      kind: 'pulse',
      hasQuorum,
      leaderId,
      index: this.cluster.membership.index,
      term,
      ageMs: this.ageMs(),
      clusterId: this.cluster.founding,
      pulses,
    };
  }

  /** The changes of one entry, in order. */
  changes(changes: readonly Change[]): LiveChange[] {
    const messages: LiveChange[] = [];
    for (const change of changes) {
      const { index, term } = change;
      switch (change.kind) {
        case 'transition':
          messages.push({ kind: 'member', index, term, from: change.from, member: this.view(change.member) });
          break;
        case 'updated':
          messages.push({
            kind: 'member',
            index,
            term,
            from: change.member.status,
            member: this.view(change.member),
            update: change.reason,
            updateFacts: change.reasonFacts,
          });
          break;
        case 'removed':
          messages.push({ kind: 'removed', index, term, nodeId: change.nodeId });
          break;
        case 'brake':
          messages.push({
            kind: 'brakes',
            index,
            term,
            brakes: [...this.cluster.membership.brakes()],
            news: {
              step: change.step,
              zone: change.brake.zone,
              reason: change.reason,
              reasonFacts: change.reasonFacts,
            },
          });
          break;
      }
    }
    return messages;
  }

  private records(): MemberRecord[] {
    return Array.from(this.cluster.membership.all(), ({ record }) => record).toSorted((a, b) =>
      a.nodeId < b.nodeId ? -1 : 1,
    );
  }

  /** Before the first contact with the group, the age counts from startup. */
  private ageMs(): number {
    return this.cluster.status().contactAgeMs ?? this.timers.nowMs() - this.madeMs;
  }

  /** Here and in `view` the fields are written out: rest and spread took most of the time for 10,000 members. */
  private readings(): Pulse[] {
    const nowMs = this.timers.nowMs();
    const pulses: Pulse[] = [];
    for (const { record } of this.cluster.membership.all()) {
      const pulse = isLive(record.status) ? this.observations.pulse(record.nodeId, nowMs) : null;
      if (pulse === null) continue;
      pulses.push({
        nodeId: pulse.nodeId,
        incarnation: pulse.incarnation,
        healthScore: pulse.healthScore,
        healthTerms: pulse.healthTerms,
        phiScore: pulse.phiScore,
        vitals: pulse.vitals,
        healthGate: pulse.healthGate,
        lastHeartbeatTime: new Date(pulse.lastBeatUnixMs).toISOString(),
        next: this.next(record.nodeId),
        ...(isUnknown(record, pulse) && UNKNOWN),
        ...this.authenticity(record),
      });
    }
    return pulses;
  }

  private view(record: MemberRecord): MemberStatusView {
    const pulse = this.observations.pulse(record.nodeId, this.timers.nowMs());
    const isCurrent = pulse !== null && pulse.incarnation === record.incarnation;
    return {
      nodeId: record.nodeId,
      incarnation: record.incarnation,
      status: record.status,
      reason: record.reason,
      reasonFacts: record.reasonFacts,
      service: record.service,
      zone: record.zone,
      tags: record.tags,
      resources: record.resources,
      httpUrl: record.httpUrl,
      probeUrl: record.probeUrl,
      marks: record.marks,
      ...(record.failing === undefined ? {} : { failing: record.failing }),
      ...(record.isReplaced === undefined ? {} : { isReplaced: record.isReplaced }),
      ...(record.addressTakenBy === undefined ? {} : { addressTakenBy: record.addressTakenBy }),
      ...(record.eventLoopBlockedMs === undefined ? {} : { eventLoopBlockedMs: record.eventLoopBlockedMs }),
      ...(record.excluded === undefined ? {} : { excluded: record.excluded }),
      ...(record.checked === undefined ? {} : { checked: record.checked }),
      changedAtUnixMs: record.changedAtUnixMs,
      index: record.index,
      term: record.term,
      healthScore: isCurrent && isLive(record.status) ? pulse.healthScore : 0,
      healthTerms: isCurrent ? pulse.healthTerms : [],
      phiScore: isCurrent ? pulse.phiScore : 0,
      lastHeartbeatTime: new Date(pulse?.lastBeatUnixMs ?? record.changedAtUnixMs).toISOString(),
      vitals: isCurrent ? pulse.vitals : null,
      next: isCurrent ? this.next(record.nodeId) : null,
      healthGate: isCurrent ? (pulse.healthGate ?? null) : null,
      ...(isCurrent && isUnknown(record, pulse) && UNKNOWN),
      ...this.authenticity(record),
    };
  }

  private next(nodeId: string): NextStatus | null {
    const next = this.observations.next(nodeId);
    return next === null ? null : { status: next.status, atUnixMs: Math.round(this.timers.nowUnixMs() + next.inMs) };
  }

  private authenticity(record: MemberRecord): Pick<MemberStatusView, 'isAuthenticated'> {
    const isAuthenticated = this.options.authenticated?.holds(
      record,
      this.cluster.membership.member(record.nodeId)?.registration,
    );
    return isAuthenticated === undefined ? {} : { isAuthenticated };
  }
}
