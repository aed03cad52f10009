/**
 * Turns the messages of `/cluster/watch` into leadership changes. Pure.
 *
 * A lost quorum is reported only if it persists, because every election causes a brief loss, which the next source may
 * repeat in a burst of messages. No loss is reported before the first leader is known.
 */
import type { WatchMessage } from '@muster/contracts';

export type LeadershipChange =
  /** `before` is the previous leader; null for the first one. */
  | { readonly kind: 'leads'; readonly nodeId: string; readonly term: number; readonly before: string | null }
  | { readonly kind: 'quorum-lost' }
  | { readonly kind: 'quorum-back' };

/** Longer than an election after the loss of a leader takes. Milliseconds. */
const QUORUM_LOST_MS_MIN = 2_000;

export class LeadershipView {
  private known: { readonly nodeId: string; readonly term: number } | null = null;
  private withoutQuorumSinceMs: number | null = null;
  private isLossReported = false;

  /** The last reported leader. */
  get leaderId(): string | null {
    return this.known?.nodeId ?? null;
  }

  apply(message: WatchMessage, nowMs: number): LeadershipChange | null {
    switch (message.kind) {
      case 'snapshot':
        return this.learn(message.status, nowMs);
      case 'pulse':
        return this.learn(message, nowMs);
      case 'member':
      case 'brakes':
      case 'removed':
        return null;
    }
  }

  private learn(
    {
      hasQuorum,
      leaderId,
      term,
    }: { readonly hasQuorum: boolean; readonly leaderId: string | null; readonly term: number },
    nowMs: number,
  ): LeadershipChange | null {
    if (this.known === null && leaderId === null) return null;
    if (!hasQuorum) return this.missQuorum(nowMs);
    const wasLost = this.isLossReported;
    this.withoutQuorumSinceMs = null;
    this.isLossReported = false;
    const { known } = this;
    // The source may lag, so an older term is ignored.
    if (leaderId !== null && leaderId !== known?.nodeId && term >= (known?.term ?? 0)) {
      this.known = { nodeId: leaderId, term };
      return { kind: 'leads', nodeId: leaderId, term, before: known?.nodeId ?? null };
    }
    return wasLost ? { kind: 'quorum-back' } : null;
  }

  private missQuorum(nowMs: number): LeadershipChange | null {
    this.withoutQuorumSinceMs ??= nowMs;
    if (this.isLossReported || nowMs - this.withoutQuorumSinceMs < QUORUM_LOST_MS_MIN) return null;
    this.isLossReported = true;
    return { kind: 'quorum-lost' };
  }
}
