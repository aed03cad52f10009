/**
 * Recent changes of the live view, for readers that reconnect. Pure.
 *
 * A snapshot that continues the same log, as after a switch of coordinators, is converted into changes. Readers
 * therefore need not start over when their gateway does.
 */
import {
  type Brake,
  type ClusterStatus,
  isLive,
  type MemberStatus,
  type MemberStatusView,
  type Pulse,
  type WatchMessage,
} from '@muster/contracts';
import { clusterPart, eventIdOf, type Cursor } from './cursor.js';

export type Snapshot = Extract<WatchMessage, { kind: 'snapshot' }>;
export type Change = Exclude<WatchMessage, { kind: 'snapshot' | 'pulse' }>;
/** Status and log index of a member's last change. */
type Known = readonly [status: MemberStatus, index: number];

/** Changes that are remembered. Count. */
const REMEMBERED_MAX = 1000;
/** The cluster part of event ids while the view comes from gossip, which has no index to resume from. */
const NO_LOG = '00000000';

export class LiveHistory {
  private readonly known = new Map<string, Known>();
  private brakes: readonly Brake[] = [];
  private changes: Change[] = [];
  /** Changes up to this index are not remembered. */
  private forgottenIndex = 0;
  private latestIndex = 0;
  private clusterId: string | null | undefined;
  private hasBegun = false;
  private isByGossip = false;

  /** Returns what to send to readers: the message, or the changes that a snapshot contains. */
  take(message: WatchMessage): readonly WatchMessage[] {
    if (message.kind === 'snapshot') return this.begin(message);
    this.latestIndex = Math.max(this.latestIndex, message.index);
    if (message.kind === 'pulse') this.clusterId = message.clusterId ?? this.clusterId;
    else this.remember(message);
    return [message];
  }

  /** Preloads changes from before the first snapshot, oldest first; they must be complete after `forgottenIndex`. */
  recall(forgottenIndex: number, changes: readonly Change[]): void {
    this.changes = [...changes];
    this.forgottenIndex = forgottenIndex;
  }

  /** The changes after a position; null if it is too old or not in this log. */
  since({ index, cluster }: Cursor): readonly Change[] | null {
    const isOurs = !this.isByGossip && cluster === clusterPart(this.clusterId);
    if (!isOurs || index < this.forgottenIndex || index > this.latestIndex) return null;
    return this.changes.filter((change) => change.index > index);
  }

  /** To be sent with a message after which a reader may resume. */
  idAt(index: number): string {
    return eventIdOf(index, this.isByGossip ? NO_LOG : this.clusterId);
  }

  private begin(snapshot: Snapshot): readonly WatchMessage[] {
    const { status } = snapshot;
    const isSame =
      status.clusterId === undefined || this.clusterId === undefined || status.clusterId === this.clusterId;
    const isAgreed = !this.isByGossip && status.source !== 'gossip';
    this.isByGossip = status.source === 'gossip';
    const goesOn = this.hasBegun && isAgreed && isSame && status.index >= this.latestIndex;
    this.clusterId = status.clusterId ?? (goesOn ? this.clusterId : undefined);
    const updates = goesOn ? this.changesTo(status) : [];
    this.hasBegun = true;
    this.latestIndex = status.index;
    if (goesOn) {
      for (const change of updates) this.remember(change);
      return [...updates, pulseOf(status)];
    }
    this.changes = [];
    this.forgottenIndex = status.index;
    this.brakes = status.brakes;
    this.known.clear();
    for (const { nodeId, status: is, index } of Object.values(status.membership)) this.known.set(nodeId, [is, index]);
    return [snapshot];
  }

  private changesTo({ index, term, brakes, membership }: ClusterStatus): readonly Change[] {
    const removed = [...this.known.keys()]
      .filter((nodeId) => membership[nodeId] === undefined)
      .map((nodeId): Change => ({ kind: 'removed', index, term, nodeId }));
    const changed = Object.values(membership)
      .filter((member) => this.known.get(member.nodeId)?.[1] !== member.index)
      .toSorted((one, other) => one.index - other.index)
      .map((member): Change => {
        const from = this.known.get(member.nodeId)?.[0] ?? null;
        return { kind: 'member', index: member.index, term: member.term, from, member };
      });
    const isBraked = JSON.stringify(brakes) !== JSON.stringify(this.brakes);
    return [...changed, ...removed, ...(isBraked ? [{ kind: 'brakes', index, term, brakes } as const] : [])];
  }

  private remember(change: Change): void {
    if (change.kind === 'member') this.known.set(change.member.nodeId, [change.member.status, change.member.index]);
    else if (change.kind === 'removed') this.known.delete(change.nodeId);
    else this.brakes = change.brakes;
    this.changes.push(change);
    // Drop whole log entries: a partial one cannot be replayed.
    if (this.changes.length > REMEMBERED_MAX * 1.25) {
      this.forgottenIndex = this.changes[this.changes.length - REMEMBERED_MAX]?.index ?? this.latestIndex;
      this.changes = this.changes.filter(({ index }) => index > this.forgottenIndex);
    }
  }
}

/** The readings of all live members. */
export function pulseOf(status: ClusterStatus): Extract<WatchMessage, { kind: 'pulse' }> {
  const { hasQuorum, leaderId, index, term, ageMs, membership } = status;
  const pulses = Object.values(membership)
    .filter((member) => isLive(member.status))
    .map(readingOf);
  return { kind: 'pulse', hasQuorum, leaderId, index, term, ageMs, pulses };
}

function readingOf(member: MemberStatusView): Pulse {
  const { nodeId, incarnation, healthScore, healthTerms, phiScore, lastHeartbeatTime, vitals } = member;
  const { isAuthenticated, isUnknown, next, healthGate } = member;
  return {
    nodeId,
    incarnation,
    healthScore,
    healthTerms,
    phiScore,
    lastHeartbeatTime,
    vitals,
    ...(isAuthenticated === undefined ? {} : { isAuthenticated }),
    ...(isUnknown && { isUnknown }),
    ...(next === undefined ? {} : { next }),
    ...(healthGate === undefined ? {} : { healthGate }),
  };
}
