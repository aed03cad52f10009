/** Collects what counts for or against one node, and has it judged. Changes nothing. */
import { findingOfChecks, whyChecksAreVoid } from './checked.js';
import { doubtAboutEntry } from './entry-points.js';
import { gossipHoldMs, heldByGossip } from './gossip-evidence.js';
import type { KnownInvestigation } from './investigation.js';
import { type Evidence, judge } from './judge.js';
import type { KnownFacts } from './known-facts.js';
import type { NodeFacts } from './node-facts.js';
import { MAIN_LOOP_STALL_MS } from './policy.js';
import { answeredOf } from './probe-history.js';
import type { ObserverOptions } from './rules.js';
import { type Finding, type Observation, WELL } from './observation.js';

type Options = Pick<ObserverOptions, 'nodeId' | 'rules' | 'membership'>;

/** The current finding for one node. `observation` must be from the same moment. */
export function findingOf(
  node: NodeFacts,
  observation: Observation,
  facts: KnownFacts,
  options: Options,
  nowMs: number,
): Finding {
  if (node.nodeId === options.nodeId) return WELL;
  if (node.reading !== null) {
    const reason = whyChecksAreVoid(options.membership.member(node.nodeId));
    return reason === null
      ? findingOfChecks(node.reading, observation, options.rules)
      : { kind: 'crashed', observers: [], reason };
  }
  const investigation = facts.investigations.get(node.nodeId);
  if (investigation === undefined && mainLoopStallMs(node, nowMs) === 0 && observation.stage === 'alive') return WELL;
  const finding = judge(evidenceAbout(node, observation, facts, options.nodeId, nowMs), options.rules, nowMs);
  const doubt = restsOnEntryPoint(node, observation, finding) ? doubtAboutEntry(node, facts, nowMs) : '';
  if (doubt !== '') return { kind: 'unsure', withheld: { cause: 'blind', detail: doubt } };
  const reach = investigation?.gossipReach ?? null;
  if (
    finding.kind === 'silent' &&
    reach !== null &&
    gossipHoldMs(reach, observation.silenceMs, options.rules, nowMs) > 0
  )
    return { ...finding, withheld: heldByGossip(reach) };
  return finding.kind === 'well' && investigation !== undefined && observation.isBeatLate
    ? (lossyPath(node, facts, nowMs) ?? finding)
    : finding;
}

/** Whether a stopped proxy could explain the finding. It cannot if an address that has answered us refuses or stalls. */
function restsOnEntryPoint({ hasAnsweredUs }: NodeFacts, { isBeatLate }: Observation, { kind }: Finding): boolean {
  if (kind === 'well' || !isBeatLate) return false;
  return !hasAnsweredUs || (kind !== 'crashed' && kind !== 'stalled');
}

/** How long the node's main loop has been stalled, by its own report. Milliseconds; 0 while it runs. */
export function mainLoopStallMs({ mainLagMs, mainLagAtMs }: NodeFacts, nowMs: number): number {
  return mainLagMs < MAIN_LOOP_STALL_MS ? 0 : mainLagMs + Math.max(0, nowMs - mainLagAtMs);
}

/** Whether its lane was closed while its heartbeats were on time, and no new one was opened. */
export function hasHungUp(
  { nodeId }: NodeFacts,
  { silenceMs }: Observation,
  facts: KnownFacts,
  nowMs: number,
): boolean {
  if (facts.laneOf(nodeId) !== 'closed') return false;
  const lateAtMs = nowMs - silenceMs + (facts.nodes.detectors.rhythm(nodeId)?.lateAfterMs ?? 0);
  const { laneClosedAtMs = null, wasClosedWhileBehind = false } = facts.investigations.get(nodeId) ?? {};
  return laneClosedAtMs !== null && (wasClosedWhileBehind || laneClosedAtMs < lateAtMs);
}

/**
 * An agent closes its lane when we answer too slowly. If it has no bus, its heartbeats then miss us although our own
 * still come through. So once a lane of it was closed, its silence counts only together with a failed probe. The same
 * holds until its first heartbeat since our start, because its agent may still be waiting to reconnect.
 */
function mayHaveLostLane(
  { isOnBus, hadLane, isProbeable, vitals }: NodeFacts,
  investigation: KnownInvestigation | undefined,
): boolean {
  const mayBeReconnecting = hadLane || vitals === null;
  return !isOnBus && mayBeReconnecting && isProbeable && (investigation?.failingSinceMs ?? Infinity) === Infinity;
}

function evidenceAbout(
  node: NodeFacts,
  observation: Observation,
  facts: KnownFacts,
  ownId: string,
  nowMs: number,
): Evidence {
  const investigation = facts.investigations.get(node.nodeId);
  const rhythm = facts.nodes.detectors.rhythm(node.nodeId);
  // An agent on a lossy link closes its lane itself, when it gets no answers.
  const isLinkLossy = node.isLossy && !facts.isLossShared(node) && investigation?.wasClosedWhileBehind !== true;
  const silentSinceMs = nowMs - observation.silenceMs;
  // Our lag must not shorten the pause that a member is allowed. Without a probe result, we must have read the bus up
  // to the member's deadline.
  const isUnproven = facts.reception.isLagging(nowMs) && !investigation?.opinions().size;
  const readUpToMs = silentSinceMs + ((isUnproven ? rhythm?.suspectAfterMs : rhythm?.lateAfterMs) ?? 0);
  const isLaneInDoubt = mayHaveLostLane(node, investigation);
  const wouldReceive = !isLaneInDoubt && facts.reception.wouldReceive(node, readUpToMs, nowMs);
  // Until a probe failed, the node may have sent heartbeats that did not reach us.
  const provenMs = wouldReceive ? Infinity : Math.max(0, nowMs - (investigation?.failingSinceMs ?? nowMs));
  return {
    ownId,
    observation,
    investigation: investigation?.incarnation === node.incarnation ? investigation : undefined,
    wouldReceive,
    doubt:
      facts.reception.doubtAbout(node, nowMs) ||
      (isLaneInDoubt ? 'its direct connection is unreliable, and no probe has failed' : ''),
    isSilentAlone: () => facts.majority.isSilentAlone(node, nowMs),
    noContactMs: nowMs - node.aliveAtMs,
    mainLoopStallMs: mainLoopStallMs(node, nowMs),
    stallMs: Math.min(observation.silenceMs, nowMs - node.stallCountsFromMs, provenMs),
    wasSeen: node.vitals !== null,
    hasHungUp: !isLinkLossy && hasHungUp(node, observation, facts, nowMs),
    isProbeable: node.isProbeable,
    // A suspect on probation that sends heartbeats is suspected anew with each silence.
    suspectedAtMs: Math.max(node.suspectedAtMs, silentSinceMs + (rhythm?.suspectAfterMs ?? 0)),
    confirmMs: facts.confirmMs(node.nodeId),
    awaitedUntilMs: investigation === undefined ? -Infinity : facts.plan.awaitedUntilMs(node.nodeId, investigation),
    countUnanswered: () =>
      investigation === undefined ? 0 : countUnanswered(investigation, node.nodeId, facts, ownId, nowMs),
    isTrusted: (by: string) => facts.isTrusted(by),
  };
}

/** Witnesses that are well and did not answer: perhaps nobody can reach us. Count. */
function countUnanswered(
  investigation: KnownInvestigation,
  nodeId: string,
  facts: KnownFacts,
  ownId: string,
  nowMs: number,
): number {
  let count = 0;
  for (const by of investigation.unansweringIds)
    if (investigation.isUnanswered(by, nowMs) && facts.isTrusted(by)) count += 1;
  if (nowMs < facts.plan.awaitedUntilMs(nodeId, investigation)) return count;
  for (const by of investigation.queried) {
    if (by === ownId || !facts.plan.isUnderway(nodeId, by)) continue;
    if (!investigation.isUnanswered(by, nowMs) && facts.isTrusted(by)) count += 1;
  }
  return count;
}

/** The node exists, and hardly anything reaches it or comes from it, while the paths to other nodes work. */
function lossyPath(node: NodeFacts, facts: KnownFacts, nowMs: number): Finding | null {
  if (!facts.nodes.hasLossyPath(node, nowMs)) return null;
  if (facts.reception.doubtAbout(node, nowMs) !== '' || facts.isLossShared(node)) return null;
  return {
    kind: 'lossy',
    observers: [],
    reason: { kind: 'lossy', probes: node.probeHistory.count, answered: answeredOf(node.probeHistory) },
    withheld: { cause: 'unconfirmed', detail: 'it is still running', isRoutine: true },
  };
}
