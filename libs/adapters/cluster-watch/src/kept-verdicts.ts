/**
 * Keeps a member's `isAuthenticated` while a coordinator that has just started cannot report it yet. Pure.
 *
 * A verdict is kept only for the same incarnation, service, address and tags for which it was given.
 */
import type { MemberStatusView } from '@muster/contracts';

/** Longer than a coordinator withholds its verdict. Milliseconds. */
const KEEP_MS_MAX = 30_000;

export class KeptVerdicts {
  /** By node id. */
  private readonly untilMs = new Map<string, number>();

  /** Returns `next`. If it has no verdict and `known` was authenticated, that verdict is carried over. */
  carry(known: MemberStatusView | undefined, next: MemberStatusView, nowMs: number): MemberStatusView {
    if (next.isAuthenticated !== undefined || known?.isAuthenticated !== true || !isSameClaim(known, next)) {
      this.settle(next.nodeId);
      return next;
    }
    if (!this.untilMs.has(next.nodeId)) this.untilMs.set(next.nodeId, nowMs + KEEP_MS_MAX);
    return { ...next, isAuthenticated: true };
  }

  /** A coordinator has given its own verdict. */
  settle(nodeId: string): void {
    this.untilMs.delete(nodeId);
  }

  /** The members whose verdict has run out since the last call. */
  takeExpired(nowMs: number): readonly string[] {
    const expired = [...this.untilMs].filter(([, untilMs]) => nowMs >= untilMs).map(([nodeId]) => nodeId);
    for (const nodeId of expired) this.settle(nodeId);
    return expired;
  }
}

const isSameClaim = (one: MemberStatusView, other: MemberStatusView): boolean =>
  one.incarnation === other.incarnation &&
  one.service === other.service &&
  one.httpUrl === other.httpUrl &&
  Object.keys({ ...one.tags, ...other.tags }).every((name) => one.tags[name] === other.tags[name]);
