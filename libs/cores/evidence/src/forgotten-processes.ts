/**
 * Processes whose member was forgotten. Their last heartbeats may still be under way, and must not make a new member. A
 * process that runs goes on sending heartbeats, and joins again.
 */
import type { NodeFacts } from './node-facts.js';
import { FORGOTTEN_SEEN_INTERVALS, FORGOTTEN_KEPT_MS } from './policy.js';

interface Forgotten {
  readonly incarnation: number;
  readonly atMs: number;
}

export class ForgottenProcesses {
  /** By node id; the oldest first. */
  private readonly kept = new Map<string, Forgotten>();

  add({ nodeId, incarnation }: Pick<NodeFacts, 'nodeId' | 'incarnation'>, nowMs: number): void {
    for (const [known, { atMs }] of this.kept) {
      if (nowMs - atMs < FORGOTTEN_KEPT_MS) break;
      this.kept.delete(known);
    }
    this.kept.delete(nodeId);
    this.kept.set(nodeId, { incarnation, atMs: nowMs });
  }

  /** Whether everything received from the process since it was forgotten may have been sent before it ended. */
  mayHaveEnded(
    { nodeId, incarnation, joiningSinceMs }: Pick<NodeFacts, 'nodeId' | 'incarnation' | 'joiningSinceMs'>,
    intervalMs: number,
    nowMs: number,
  ): boolean {
    const known = this.kept.get(nodeId);
    if (known === undefined || incarnation > known.incarnation || nowMs - known.atMs >= FORGOTTEN_KEPT_MS) return false;
    return nowMs - joiningSinceMs < FORGOTTEN_SEEN_INTERVALS * intervalMs;
  }
}
