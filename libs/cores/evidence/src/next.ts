/** What a member becomes if nothing changes, for people who want to know how much time is left. */
import type { MemberStatus } from '@muster/contracts';
import { findingOf, mainLoopStallMs } from './findings.js';
import { gossipHoldMs } from './gossip-evidence.js';
import type { Now } from './input.js';
import type { KnownFacts } from './known-facts.js';
import type { NodeFacts } from './node-facts.js';
import type { ObserverOptions } from './rules.js';

export interface Next {
  readonly status: MemberStatus;
  /** At the latest, from now. Milliseconds, >= 0. */
  readonly inMs: number;
}

type Options = Pick<ObserverOptions, 'nodeId' | 'membership' | 'rules'>;

/** Null if time alone changes nothing, or nobody can say when. */
export function nextOf(node: NodeFacts, facts: KnownFacts, options: Options, now: Now): Next | null {
  const status = options.membership.member(node.nodeId)?.record.status;
  // Fast path for nearly all members.
  if (status !== 'SUSPECT' && status !== 'JOINING') return null;
  return status === 'SUSPECT' ? afterSuspicion(node, facts, options, now) : afterJoining(node, facts, options, now);
}

function afterSuspicion(node: NodeFacts, facts: KnownFacts, options: Options, now: Now): Next | null {
  const { membership, rules } = options;
  if (membership.isUnderBrake(node.nodeId)) return null;
  const observation = facts.nodes.observation(node, now.ms);
  const finding = findingOf(node, observation, facts, options, now.ms);
  const down = (inMs: number): Next => ({ status: 'DOWN', inMs: Math.max(0, inMs) });
  if (observation.isChecked && (finding.kind === 'silent' || finding.kind === 'stalled'))
    return down(rules.failureTimeoutMs - observation.silenceMs);
  switch (finding.kind) {
    case 'crashed':
      return down(0);
    case 'silent': {
      if (finding.withheld === null) return down(0);
      const reach = facts.investigations.get(node.nodeId)?.gossipReach ?? null;
      const limitMs = facts.nodes.detectors.rhythm(node.nodeId)?.silentAfterMs ?? 0;
      return down(Math.max(limitMs - observation.silenceMs, gossipHoldMs(reach, observation.silenceMs, rules, now.ms)));
    }
    case 'stalled':
      if (finding.withheld === null) return down(0);
      // Without observers, the member itself reported that its main loop stands still.
      return finding.observers.length === 0
        ? down(rules.hungTimeoutMs - mainLoopStallMs(node, now.ms))
        : down(rules.failureTimeoutMs - Math.min(observation.silenceMs, now.ms - node.stallCountsFromMs));
    case 'well':
    case 'lossy':
    case 'unsure':
      return null;
  }
}

function afterJoining(node: NodeFacts, facts: KnownFacts, { membership }: Options, now: Now): Next | null {
  const member = membership.member(node.nodeId);
  const rhythm = facts.nodes.detectors.rhythm(node.nodeId);
  if (member?.record.incarnation !== node.incarnation || (rhythm === null && node.reading?.isReady !== true))
    return null;
  if (node.isUnsteady || membership.damping(node.nodeId, now.unixMs).isDamped) return null;
  const { beats, periodMs } = member.admission;
  const beatsMs = (beats - node.joiningBeats) * (rhythm?.intervalMs ?? 0);
  return { status: 'HEALTHY', inMs: Math.max(0, beatsMs, periodMs - (now.ms - node.joiningSinceMs)) };
}
