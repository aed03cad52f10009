/**
 * Rules based on the real time since a node's last sign of life. The failure detector leaves out the time that we did
 * not observe, and under lasting overload that is nearly all of it.
 */
import type { Beat } from '@muster/contracts';
import { isGone } from '@muster/membership';
import type { NodeFacts } from './node-facts.js';
import {
  ALWAYS_EXCUSED_MS,
  BEAT_UNDERWAY_MS,
  EXCUSES_MAX,
  MAJORITY_SEEN_LATER_MS,
  TICK_MS,
  NO_CONTACT_MS_MAX,
} from './policy.js';
import type { AgreedView } from './rules.js';

/** Whether a heartbeat has waited in the bus since before the node's lane was closed. It would revive a dead process. */
export function isFromBeforeHangUp(node: NodeFacts, beat: Beat, nowMs: number): boolean {
  if (node.hungUpAtMs === null || beat.incarnation !== node.incarnation || beat.state !== 'running') return false;
  const limitMs = node.hungUpAtMs + BEAT_UNDERWAY_MS;
  return nowMs > limitMs && beat.sentMonoMs + node.clockOffsetMs <= limitMs;
}

/**
 * Whether a gap in our observation postpones the node's deadline. If not, the node becomes late and is probed. A node
 * that cannot be probed is excused more often.
 */
export const isExcusable = ({ isProbeable, excuses, hungUpAtMs }: NodeFacts, unobservedMs: number): boolean =>
  unobservedMs >= ALWAYS_EXCUSED_MS ||
  (excuses < EXCUSES_MAX[isProbeable ? 'probeable' : 'other'] && hungUpAtMs === null);

/** Distinguishes a silent node from a coordinator that is cut off together with its witnesses. */
export class MajorityContact {
  private takenAtMs = -Infinity;
  private medianMs = -Infinity;

  constructor(
    private readonly membership: Pick<AgreedView, 'all'>,
    private readonly nodes: { get(nodeId: string): NodeFacts | undefined },
  ) {}

  /** Whether the node has long been silent on every path, while most members showed signs of life. */
  isSilentAlone({ aliveAtMs }: NodeFacts, nowMs: number): boolean {
    if (nowMs - aliveAtMs < NO_CONTACT_MS_MAX) return false;
    if (nowMs - this.takenAtMs >= TICK_MS) [this.takenAtMs, this.medianMs] = [nowMs, this.median()];
    return this.medianMs >= aliveAtMs + MAJORITY_SEEN_LATER_MS;
  }

  private median(): number {
    const times: number[] = [];
    for (const { record } of this.membership.all())
      if (!isGone(record.status) && record.checked === undefined)
        times.push(this.nodes.get(record.nodeId)?.aliveAtMs ?? -Infinity);
    return Float64Array.from(times).sort()[(times.length - 1) >> 1] ?? -Infinity;
  }
}
