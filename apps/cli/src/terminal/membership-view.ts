/**
 * Turns the messages of `/cluster/watch` into changes worth a line. After a reconnect the snapshot is compared with
 * what was known, so that nothing that happened meanwhile is lost. Pure.
 */
import type { Brake, ClusterStatus, MemberStatus, MemberStatusView, Reason, WatchMessage } from '@muster/contracts';
import { faultDetailOf, reasonOf, updateOf } from '@muster/explain';
import { marksOf } from './marks.js';
import type { MembershipChange } from './timeline.js';

/** A removal in the stream has no reason. */
const FORGOTTEN: Reason = { kind: 'text', text: 'forgotten' };

interface Known {
  readonly status: MemberStatus;
  readonly incarnation: number;
  readonly marks: readonly string[];
}

export class MembershipView {
  private readonly members = new Map<string, Known>();
  /** Engaged brakes by zone; null is the cluster-wide brake. */
  private brakes = new Map<string | null, Brake>();
  private hasSnapshot = false;

  /** What changed with this message, oldest first; the first snapshot is the starting point and changes nothing. */
  apply(message: WatchMessage, nowUnixMs: number): MembershipChange[] {
    switch (message.kind) {
      case 'snapshot':
        return this.applySnapshot(message.status, nowUnixMs);
      case 'member':
        return this.applyMember(message.member, message.from, updateOf(message), nowUnixMs);
      case 'removed':
        if (!this.members.delete(message.nodeId)) return [];
        return [
          {
            kind: 'status',
            atUnixMs: nowUnixMs,
            nodeId: message.nodeId,
            from: null,
            to: 'REMOVED',
            reason: FORGOTTEN,
          },
        ];
      case 'brakes': {
        const seen = this.applyBrakes(message.brakes, nowUnixMs);
        return message.news === undefined
          ? seen
          : [{ kind: 'brake', atUnixMs: nowUnixMs, ...message.news, reason: reasonOf(message.news) }];
      }
      case 'pulse':
        return [];
    }
  }

  statusOf(nodeId: string): MemberStatus | null {
    return this.members.get(nodeId)?.status ?? null;
  }

  private applyMember(
    member: MemberStatusView,
    from: MemberStatus | null,
    update: Reason | undefined,
    nowUnixMs: number,
  ): MembershipChange[] {
    const { nodeId, status } = member;
    const before = this.members.get(nodeId);
    const now = this.learn(member);
    if (before?.status !== now.status || before.incarnation !== now.incarnation)
      return [
        {
          kind: 'status',
          atUnixMs: member.changedAtUnixMs,
          nodeId,
          from,
          to: status,
          reason: reasonOf(member),
          gainedMarks: gainedMarks(member, before),
        },
      ];
    const what = newMarks(before.marks, now.marks);
    // Repeated messages and changes of address or tags are not shown.
    if (what === '') return [];
    return [{ kind: 'update', atUnixMs: nowUnixMs, nodeId, what, marks: now.marks, reason: update }];
  }

  private applySnapshot(status: ClusterStatus, nowUnixMs: number): MembershipChange[] {
    const changes: MembershipChange[] = [];
    for (const member of Object.values(status.membership)) {
      const before = this.members.get(member.nodeId);
      const now = this.learn(member);
      if (!this.hasSnapshot) continue;
      const what = newMarks(before?.marks ?? [], now.marks);
      if (before?.status !== now.status)
        changes.push({
          kind: 'status',
          atUnixMs: member.changedAtUnixMs,
          nodeId: member.nodeId,
          from: before?.status ?? null,
          to: now.status,
          reason: reasonOf(member),
          gainedMarks: gainedMarks(member, before),
        });
      else if (what !== '')
        changes.push({
          kind: 'update',
          atUnixMs: nowUnixMs,
          nodeId: member.nodeId,
          what,
          marks: now.marks,
          reason:
            before?.marks.includes('failing') === true
              ? undefined
              : member.failing && { kind: 'failing', fault: faultDetailOf(member.failing) },
        });
    }
    for (const nodeId of this.members.keys()) {
      if (nodeId in status.membership) continue;
      const from = this.members.get(nodeId)?.status ?? null;
      this.members.delete(nodeId);
      changes.push({ kind: 'status', atUnixMs: nowUnixMs, nodeId, from, to: 'REMOVED', reason: FORGOTTEN });
    }
    const brakes = this.applyBrakes(status.brakes, nowUnixMs);
    if (this.hasSnapshot) changes.push(...brakes);
    this.hasSnapshot = true;
    return changes.toSorted((a, b) => a.atUnixMs - b.atUnixMs);
  }

  private applyBrakes(brakes: readonly Brake[], nowUnixMs: number): MembershipChange[] {
    const before = this.brakes;
    this.brakes = new Map(brakes.map((brake) => [brake.zone, brake]));
    const engaged = brakes
      .filter(({ zone }) => !before.has(zone))
      .map(
        (brake) =>
          ({ kind: 'brake', atUnixMs: nowUnixMs, zone: brake.zone, step: 'engaged', reason: reasonOf(brake) }) as const,
      );
    const released = [...before.keys()]
      .filter((zone) => !this.brakes.has(zone))
      .map((zone) => ({ kind: 'brake', atUnixMs: nowUnixMs, zone, step: 'released' }) as const);
    return [...engaged, ...released];
  }

  private learn(member: MemberStatusView): Known {
    const { nodeId, status, incarnation } = member;
    const known = { status, incarnation, marks: marksOf(member) };
    this.members.set(nodeId, known);
    return known;
  }
}

const gainedMarks = (member: MemberStatusView, before: Known | undefined): string[] =>
  marksOf(member).filter((mark) => before?.marks.includes(mark) !== true);

/** Describes changed marks, such as `draining` or `not cordoned`; empty if none changed. */
function newMarks(before: readonly string[], now: readonly string[]): string {
  const gained = now.filter((mark) => !before.includes(mark));
  const lost = before.filter((mark) => !now.includes(mark));
  return [...gained, ...lost.map((mark) => `not ${mark}`)].join(', ');
}
