/**
 * Whether we would receive what a node sends: through its partition of the bus, or over direct lanes while the bus is
 * away. Only then does its silence say something about the node.
 */
import { BacklogWatch } from './backlog.js';
import { EntryPoints } from './entry-points.js';
import type { Lane } from './input.js';
import type { Lanes } from './lanes.js';
import type { NodeFacts } from './node-facts.js';
import { BEHIND_INTERVALS, BLIND_INTERVALS, LAGGING, OWN_PAUSE_MS, TICK_MS } from './policy.js';
import { SelfCheck, type ReceptionGap } from './self-check.js';

export class Reception {
  readonly selfCheck: SelfCheck;
  readonly backlog = new BacklogWatch();
  readonly entryPoints: EntryPoints;
  private isBusUp = true;
  /** The bus is away, and most nodes with a direct lane send their heartbeats over it. */
  private areLanesEnough = false;
  private directAtMs = -Infinity;
  private laggedAtMs = -Infinity;

  /** `intervalMs`: of our own heartbeats. */
  constructor(
    private readonly intervalMs: number,
    private readonly nodes: { get(nodeId: string): Pick<NodeFacts, 'directAtMs'> | undefined },
    private readonly lanes: Lanes,
    nowMs: number,
  ) {
    this.selfCheck = new SelfCheck({ pauseMs: OWN_PAUSE_MS, blindAfterMs: BLIND_INTERVALS * intervalMs }, nowMs);
    this.entryPoints = new EntryPoints(lanes);
  }

  setBus(isUp: boolean): void {
    this.isBusUp = isUp;
  }

  /** Records new heartbeats on a path. Returns the time for which it was unobserved; null if there was none. */
  pathProven(lane: Lane, partition: number | null, nowMs: number, ageMs = 0): ReceptionGap | null {
    if (lane === 'direct' || lane === 'http') this.directAtMs = nowMs;
    if (lane !== 'bus' || partition === null) return null;
    if (Math.max(ageMs, this.selfCheck.lagMs(partition)) >= LAGGING.fromMs) this.laggedAtMs = nowMs;
    const unobservedMs = this.selfCheck.proven(partition, nowMs, ageMs);
    return unobservedMs === 0 ? null : { partition, unobservedMs };
  }

  /** To be called at every tick. Checks whether direct lanes replace the bus, and if they begin to, returns what was missed. */
  checkLanes(nowMs: number): readonly ReceptionGap[] {
    if (this.isBusUp && this.selfCheck.leastProofMs(nowMs) === -Infinity) this.backlog.note('bus', TICK_MS, nowMs);
    const wereEnough = this.areLanesEnough;
    this.areLanesEnough = !this.isBusUp && this.doMostBeatByLane(nowMs);
    return wereEnough || !this.areLanesEnough ? [] : this.selfCheck.takeBlindTime(nowMs);
  }

  /** Why we might not receive the heartbeats of that node, for people; empty if we would. */
  doubtAbout(node: NodeFacts, nowMs: number): string {
    return this.areLanesEnough
      ? ''
      : this.selfCheck.reason(nowMs, node.partition < 0 ? undefined : node.partition) ||
          (this.selfCheck.awayMs(nowMs) > 0 ? 'this coordinator did not run' : '');
  }

  /** Whether something sent after `dueAtMs` reached us on the node's path. */
  wouldReceive(node: NodeFacts, dueAtMs: number, nowMs: number): boolean {
    if (this.selfCheck.awayMs(nowMs) > 0) return false;
    const provenAtMs =
      node.partition < 0 ? this.selfCheck.leastProofMs(nowMs) : this.selfCheck.provenAtMs(node.partition, nowMs);
    if (provenAtMs >= dueAtMs) return true;
    // A node that has, or had, a direct lane would use it while the bus is down.
    const hasLane = this.lanes.has(node.nodeId) || node.directAtMs !== -Infinity;
    return this.areLanesEnough && hasLane && this.directAtMs >= dueAtMs;
  }

  /** Whether our own heartbeat came through the bus at this very moment. */
  hasCanaryNow(partition: number | null, nowMs: number): boolean {
    return partition !== null && this.selfCheck.canaryAgeMs(partition, nowMs) === 0;
  }

  /** Whether heartbeats have lately waited in the bus. */
  isLagging(nowMs: number): boolean {
    return nowMs - this.laggedAtMs < LAGGING.forMs;
  }

  /** Whether we are so far behind with the partition of the node that its lateness says nothing. */
  isBehind(node: NodeFacts, nowMs: number): boolean {
    return (
      !this.areLanesEnough &&
      node.partition >= 0 &&
      nowMs - this.selfCheck.provenAtMs(node.partition, nowMs) > BEHIND_INTERVALS * this.intervalMs
    );
  }

  private doMostBeatByLane(nowMs: number): boolean {
    let seenCount = 0;
    for (const nodeId of this.lanes.nodeIds()) {
      if (nowMs - (this.nodes.get(nodeId)?.directAtMs ?? -Infinity) <= BLIND_INTERVALS * this.intervalMs)
        seenCount += 1;
    }
    return seenCount >= 2 && seenCount * 2 >= this.lanes.size;
  }
}
