/** Combines the agreed state and the gateways' observations for readers. Pure except for reading clocks. */
import {
  isLive,
  type MemberRecord,
  type MemberStatusView,
  type NextStatus,
  type Pulse,
  type WatchMessage,
} from '@muster/contracts';
import type { Change, Membership } from '@muster/membership';
import type { Observations } from '@muster/sightings';

type Reading = Omit<Pulse, 'nodeId' | 'incarnation'>;

export class MemberViews {
  constructor(
    private readonly membership: () => Membership,
    private readonly observations: Observations,
    private readonly isAuthenticated: (record: MemberRecord) => boolean | undefined,
  ) {}

  /** Sorted by node id. */
  all(): MemberStatusView[] {
    return [...this.membership().all()]
      .map(({ record }) => this.view(record))
      .toSorted((one, other) => (one.nodeId < other.nodeId ? -1 : 1));
  }

  member(nodeId: string): MemberStatusView | null {
    const record = this.membership().member(nodeId)?.record;
    return record === undefined ? null : this.view(record);
  }

  /** Readings of the live members. */
  pulses(): Pulse[] {
    return [...this.membership().all()]
      .filter(({ record }) => isLive(record.status))
      .map(({ record }) => ({
        nodeId: record.nodeId,
        incarnation: record.incarnation,
        ...this.reading(record),
        ...this.authenticity(record),
      }));
  }

  /** Converts changes to `/cluster/watch` messages. */
  messages(changes: readonly Change[]): WatchMessage[] {
    return changes.map((change): WatchMessage => {
      const { index, term } = change;
      switch (change.kind) {
        case 'removed':
          return { kind: 'removed', index, term, nodeId: change.nodeId };
        case 'transition':
          return { kind: 'member', index, term, from: change.from, member: this.view(change.member) };
        case 'updated': {
          const { member, reason: update, reasonFacts: updateFacts } = change;
          return { kind: 'member', index, term, from: member.status, member: this.view(member), update, updateFacts };
        }
        case 'brake': {
          const { step, reason, reasonFacts, brake } = change;
          const brakes = [...this.membership().brakes()];
          return { kind: 'brakes', index, term, brakes, news: { step, zone: brake.zone, reason, reasonFacts } };
        }
      }
    });
  }

  private view(record: MemberRecord): MemberStatusView {
    const { v: _, ...facts } = record;
    const reading = { ...this.reading(facts), ...this.authenticity(record) };
    return isLive(facts.status) ? { ...facts, ...reading } : { ...facts, ...reading, healthScore: 0, phiScore: 0 };
  }

  private authenticity(record: MemberRecord): Pick<Pulse, 'isAuthenticated'> {
    const isAuthenticated = this.isAuthenticated(record);
    return isAuthenticated === undefined ? {} : { isAuthenticated };
  }

  /** Prefers a beat received here, unless another gateway saw a newer one. A member without beats scores 0. */
  private reading(record: Pick<MemberRecord, 'nodeId' | 'incarnation' | 'changedAtUnixMs' | 'status'>): Reading {
    const { nodeId, incarnation, changedAtUnixMs } = record;
    const nowMs = performance.now();
    const received = this.observations.receivedOf(nodeId);
    const reported = this.observations.reportedOf(nodeId);
    const ours = received?.beat.incarnation === incarnation ? received : undefined;
    const theirs = reported?.incarnation === incarnation ? reported : undefined;
    const next = this.next(record, nowMs);
    if (ours !== undefined && (theirs === undefined || theirs.seq <= ours.beat.seq)) {
      const suspicion = (nowMs - ours.atMs) / this.observations.limits.suspectAfterMs;
      const { score, terms, gate } = ours.health.shown({ suspicion, irregularity: 0 });
      return {
        healthScore: score,
        healthTerms: terms,
        healthGate: gate,
        phiScore: 0,
        lastHeartbeatTime: new Date(ours.atUnixMs).toISOString(),
        vitals: ours.beat.vitals,
        next,
      };
    }
    const lastUnixMs = theirs === undefined ? changedAtUnixMs : Date.now() - (nowMs - theirs.atMs);
    return {
      healthScore: theirs?.healthScore ?? 0,
      healthTerms: [],
      phiScore: 0,
      lastHeartbeatTime: new Date(lastUnixMs).toISOString(),
      vitals: null,
      next,
    };
  }

  /** The member's next status if nothing changes. */
  private next(
    { nodeId, incarnation, status }: Pick<MemberRecord, 'nodeId' | 'incarnation' | 'status'>,
    nowMs: number,
  ): NextStatus | null {
    const inMs = (ms: number): number => Math.round(Date.now() + Math.max(0, ms));
    if (status === 'SUSPECT') {
      if (this.membership().isUnderBrake(nodeId)) return null;
      const { silentMs } = this.observations.of(nodeId, incarnation, nowMs);
      const { suspectAfterMs, downAfterMs } = this.observations.limits;
      return silentMs < suspectAfterMs ? null : { status: 'DOWN', atUnixMs: inMs(downAfterMs - silentMs) };
    }
    const periodMs = status === 'JOINING' ? (this.membership().member(nodeId)?.admission.periodMs ?? 0) : 0;
    return periodMs === 0
      ? null
      : { status: 'HEALTHY', atUnixMs: inMs(periodMs - this.observations.agreedAgoMs(nodeId, incarnation, nowMs)) };
  }
}
