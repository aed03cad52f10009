/**
 * Decides whether to trust a node's recovery, by comparing the current finding with its recent history. Returns a
 * proposal, or the reason why one is withheld, or neither if nothing needs to change.
 */
import { formatReason } from '@muster/explain';
import { HOLDS_FROM, isGone } from '@muster/membership';
import { whyChecksAreVoid } from './checked.js';
import { decide, decideMark, type Proposal } from './decide.js';
import type { Now } from './input.js';
import type { KnownFacts } from './known-facts.js';
import type { NodeFacts } from './node-facts.js';
import type { AgreedView } from './rules.js';
import type { Finding, Observation, Withheld } from './observation.js';

export interface Assessment {
  readonly proposal: Proposal | null;
  readonly withheld: Withheld | null;
}

/** Whether the agreed state can hold the mark `failing`. Before, a fault only lowers the score. */
export const hasMarks = ({ stateVersion }: AgreedView): boolean => stateVersion >= HOLDS_FROM.mark;

export function assess(
  {
    node,
    observation,
    finding,
  }: { readonly node: NodeFacts; readonly observation: Observation; readonly finding: Finding },
  facts: KnownFacts,
  membership: AgreedView,
  now: Now,
): Assessment {
  const member = membership.member(node.nodeId);
  const isSame = member?.record.incarnation === node.incarnation;
  const damping = isSame ? membership.damping(node.nodeId, now.unixMs) : null;
  const isDamped =
    damping?.isDamped === true && (damping.untilUnixMs !== null || observation.steadyMs < damping.steadyMs);
  const isOnProbation = member?.record.status === 'SUSPECT' && facts.nodes.isOnProbation(node, now.ms);
  const isUnsteady =
    isSame &&
    (node.isUnsteady || isOnProbation) &&
    !facts.nodes.isProbationOver(node, now.ms) &&
    !facts.isLossShared(node);
  // The last heartbeat of a process that is proved to be gone may have been on its way.
  const isLateBeat = member?.record.status === 'DOWN' && node.crashedSeq > 0 && node.seq <= node.crashedSeq + 1;
  const mark = hasMarks(membership) ? decideMark({ member, observation, finding }) : null;
  const proposal =
    mark ?? decide({ member, observation, finding, isBelieved: !isDamped && !isLateBeat && !isUnsteady });
  if (proposal !== null) return { proposal, withheld: null };
  const whyVoid = whyChecksAreVoid(member);
  if (whyVoid !== null) {
    const detail = `${formatReason(whyVoid)}: its checks count again once it is registered again`;
    return { proposal, withheld: { cause: 'unconfirmed', detail, isRoutine: true } };
  }
  if (finding.kind === 'well') {
    const isKept = (isDamped || isUnsteady) && decide({ member, observation, finding, isBelieved: true }) !== null;
    if (!isKept) return { proposal, withheld: null };
    const detail = isDamped
      ? `it failed too often of late (penalty ${damping.penalty.toFixed(2)})`
      : unsteadiness(node);
    // Probation after one outage is short.
    const isRoutine = !isDamped && !node.isUnsteady;
    return { proposal, withheld: { cause: 'damped', detail, ...(isRoutine ? { isRoutine } : {}) } };
  }
  const isOpen = member !== undefined && isSame && !isGone(member.record.status);
  return { proposal, withheld: isOpen && finding.kind !== 'crashed' ? finding.withheld : null };
}

function unsteadiness({ isUnsteady, probationBeats }: NodeFacts): string {
  if (isUnsteady) return 'its heartbeats are lost again and again';
  return probationBeats > 0
    ? `it lost heartbeats, and must deliver ${probationBeats} without a gap`
    : 'its last heartbeat was delayed, or some probes were not answered';
}
