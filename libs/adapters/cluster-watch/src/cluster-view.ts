/**
 * The cluster as the coordinators last described it, and the age of that description.
 *
 * Pure: the caller supplies messages and the time. It trusts the messages, including the age that they report. After a
 * long silence it reports no quorum.
 */
import { type Brake, type ClusterStatus, isLive, type MemberStatusView, type WatchMessage } from '@muster/contracts';
import { KeptVerdicts } from './kept-verdicts.js';
import type { Position } from './source.js';

type Listing = Pick<ClusterStatus, 'totalNodes' | 'healthyNodes' | 'membership'>;

export class ClusterView {
  private status: ClusterStatus | null = null;
  /** When `status` was last current, on the caller's clock. */
  private asOfMs = 0;
  private members = new Map<string, MemberStatusView>();
  private readonly verdicts = new KeptVerdicts();
  /** Cached until the next message. */
  private listing: Listing | null = null;

  constructor(
    /** Silence after which `hasQuorum` becomes false. Milliseconds, > 0. */
    private readonly quorumDoubtMs: number,
  ) {}

  /** Returns true if the members or their health changed. */
  apply(message: WatchMessage, nowMs: number): boolean {
    this.listing = null;
    switch (message.kind) {
      case 'snapshot':
        this.replace(message.status, nowMs);
        return true;
      case 'member':
        this.members.set(message.member.nodeId, this.withVerdict(message.member, nowMs));
        return this.note(message, nowMs);
      case 'removed':
        this.members.delete(message.nodeId);
        return this.note(message, nowMs);
      case 'brakes':
        if (this.status !== null) this.status = { ...this.status, brakes: message.brakes };
        return this.note(message, nowMs);
      case 'pulse': {
        const wasScored = this.pulse(message);
        const wasWithdrawn = this.withdrawVerdicts(nowMs);
        this.note(message, nowMs - (message.ageMs ?? 0));
        if (this.status !== null)
          this.status = {
            ...this.status,
            hasQuorum: message.hasQuorum,
            leaderId: message.leaderId,
            clusterId: message.clusterId ?? this.status.clusterId,
          };
        return wasScored || wasWithdrawn;
      }
    }
  }

  /** Loads a saved view, unless a coordinator has already supplied one. */
  restore(status: ClusterStatus, asOfMs: number): boolean {
    if (this.status !== null) return false;
    this.replace(status, asOfMs);
    return true;
  }

  /** The log index that the view reflects; null before the first snapshot. */
  get index(): number | null {
    return this.status?.index ?? null;
  }

  get isKnown(): boolean {
    return this.status !== null;
  }

  /** Time since the view was last current, according to a coordinator; infinite while there is no view. */
  ageMs(nowMs: number): number {
    return this.status === null ? Number.POSITIVE_INFINITY : Math.max(0, nowMs - this.asOfMs);
  }

  /** Null while nothing is known. */
  statusAt(nowMs: number): ClusterStatus | null {
    if (this.status === null) return null;
    const ageMs = this.ageMs(nowMs);
    return {
      ...this.status,
      ...(this.listing ??= this.list()),
      hasQuorum: this.status.hasQuorum && ageMs <= this.quorumDoubtMs,
      ageMs: Math.round(ageMs),
    };
  }

  member(nodeId: string): MemberStatusView | null {
    return this.members.get(nodeId) ?? null;
  }

  all(): readonly MemberStatusView[] {
    return [...this.members.values()];
  }

  get brakes(): readonly Brake[] {
    return this.status?.brakes ?? [];
  }

  get size(): number {
    return this.members.size;
  }

  private list(): Listing {
    const all = this.all();
    return {
      totalNodes: all.filter((member) => isLive(member.status)).length,
      healthyNodes: all.filter((member) => member.status === 'HEALTHY').length,
      membership: Object.fromEntries(this.members),
    };
  }

  private replace(status: ClusterStatus, asOfMs: number): void {
    this.status = { ...status, membership: {} };
    this.asOfMs = asOfMs - status.ageMs;
    this.members = new Map(
      Object.entries(status.membership).map(([nodeId, member]) => [nodeId, this.withVerdict(member, asOfMs)]),
    );
  }

  private withVerdict(member: MemberStatusView, nowMs: number): MemberStatusView {
    return this.verdicts.carry(this.members.get(member.nodeId), member, nowMs);
  }

  private withdrawVerdicts(nowMs: number): boolean {
    const expired = this.verdicts.takeExpired(nowMs).flatMap((nodeId) => this.members.get(nodeId) ?? []);
    for (const { isAuthenticated: _kept, ...member } of expired) this.members.set(member.nodeId, member);
    return expired.length > 0;
  }

  private note({ index, term }: { readonly index: number; readonly term: number }, asOfMs: number): true {
    if (this.status === null) return true;
    this.status = { ...this.status, index, term };
    this.asOfMs = asOfMs;
    return true;
  }

  /** Readings of an incarnation that is gone are left out. */
  private pulse({ pulses }: Extract<WatchMessage, { kind: 'pulse' }>): boolean {
    let isChanged = false;
    for (const pulse of pulses) {
      const member = this.members.get(pulse.nodeId);
      if (member?.incarnation !== pulse.incarnation) continue;
      if (pulse.isAuthenticated !== undefined) this.verdicts.settle(pulse.nodeId);
      this.members.set(pulse.nodeId, { ...member, ...(member.isUnknown && { isUnknown: false }), ...pulse });
      isChanged = true;
    }
    return isChanged;
  }
}

/** The `positionOf` of a follower that reads these messages. */
export function positionOf(message: WatchMessage): Position {
  if (message.kind !== 'snapshot' && message.kind !== 'pulse') return { index: message.index };
  const { index, hasQuorum, leaderId } = message.kind === 'snapshot' ? message.status : message;
  return { index, isSound: hasQuorum && leaderId !== null };
}
