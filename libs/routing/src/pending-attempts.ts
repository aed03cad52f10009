/**
 * Attempts that wait for the head of an answer, by member, so that they can be called off when the member falls into
 * doubt, or stands still.
 *
 * A frozen process accepts connections and answers nobody: without this, whoever asked it would wait until the time
 * limit although others could answer at once. Decides nothing about what may be repeated; the proxy enlists only what
 * may.
 */
import type { MemberStatusView } from '@muster/contracts';

/** What is said of a member. */
type Doubted = Pick<MemberStatusView, 'nodeId' | 'status' | 'reason'>;

/** `isFault`: by what we saw of the member ourselves. */
export interface Doubt {
  readonly isFault: boolean;
  readonly fault: string;
}
type CallOff = (doubt: Doubt) => void;

export class PendingAttempts {
  private readonly byMember = new Map<string, Set<CallOff>>();
  private count = 0;

  /** Enlists an attempt until what it returns is called. */
  enlist(nodeId: string, callOff: CallOff): () => void {
    let waiters = this.byMember.get(nodeId);
    if (waiters === undefined) this.byMember.set(nodeId, (waiters = new Set()));
    waiters.add(callOff);
    this.count += 1;
    return () => {
      if (waiters.delete(callOff)) this.count -= 1;
    };
  }

  /** Whether anybody waits. */
  get isEmpty(): boolean {
    return this.count === 0;
  }

  callOff(nodeId: string, doubt: Doubt): void {
    for (const callOff of this.byMember.get(nodeId) ?? []) callOff(doubt);
  }

  /**
   * Calls off what waits for members that are SUSPECT or DOWN. Those under a brake are not doubted by silence alone.
   */
  update(members: readonly Doubted[], braked: ReadonlySet<string>): void {
    const present = new Set(members.map(({ nodeId }) => nodeId));
    for (const [nodeId, waiters] of this.byMember)
      if (waiters.size === 0 && !present.has(nodeId)) this.byMember.delete(nodeId);
    if (this.count === 0) return;
    for (const { nodeId, status, reason } of members) {
      if ((status !== 'SUSPECT' && status !== 'DOWN') || braked.has(nodeId)) continue;
      this.callOff(nodeId, { isFault: false, fault: `it became ${status} meanwhile: ${reason}` });
    }
  }
}
