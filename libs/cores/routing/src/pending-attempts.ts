/**
 * Attempts that await response headers, by member, so that they can be cancelled if the member is suspected or stalls.
 *
 * A frozen process accepts connections but never answers, so its callers would wait for the timeout although other
 * members could answer at once. The caller decides whether an attempt may be retried.
 */
import type { MemberStatusView } from '@muster/contracts';

type Doubted = Pick<MemberStatusView, 'nodeId' | 'status' | 'reason' | 'eventLoopBlockedMs'>;

export interface Doubt {
  /** The doubt comes from the caller's own observations. */
  readonly isFault: boolean;
  readonly fault: string;
  /** How long the member's agent has reported a blocked event loop, if it does. Milliseconds. */
  readonly eventLoopBlockedMs?: number | undefined;
}
type CallOff = (doubt: Doubt) => void;

export class PendingAttempts {
  /**
   * Arrays, not sets. V8 links each table that a changing `Set` has outgrown to the next one, so finished requests would
   * stay reachable until a full garbage collection.
   */
  private readonly byMember = new Map<string, CallOff[]>();
  private count = 0;

  /** Registers an attempt. Returns a function that unregisters it. */
  enlist(nodeId: string, callOff: CallOff): () => void {
    let waiters = this.byMember.get(nodeId);
    if (waiters === undefined) this.byMember.set(nodeId, (waiters = []));
    waiters.push(callOff);
    this.count += 1;
    return () => {
      const at = waiters.indexOf(callOff);
      if (at === -1) return;
      waiters.splice(at, 1);
      this.count -= 1;
    };
  }

  get isEmpty(): boolean {
    return this.count === 0;
  }

  callOff(nodeId: string, doubt: Doubt): void {
    for (const callOff of this.byMember.get(nodeId)?.slice() ?? []) callOff(doubt);
  }

  /** Cancels attempts at SUSPECT or DOWN members, except those under a brake, where silence is no evidence. */
  update(members: readonly Doubted[], braked: ReadonlySet<string>): void {
    const present = new Set(members.map(({ nodeId }) => nodeId));
    for (const [nodeId, waiters] of this.byMember)
      if (waiters.length === 0 && !present.has(nodeId)) this.byMember.delete(nodeId);
    if (this.count === 0) return;
    for (const { nodeId, status, reason, eventLoopBlockedMs } of members) {
      if ((status !== 'SUSPECT' && status !== 'DOWN') || braked.has(nodeId)) continue;
      this.callOff(nodeId, { isFault: false, fault: `it became ${status} meanwhile: ${reason}`, eventLoopBlockedMs });
    }
  }
}
