/**
 * Judges the evidence about one node: its silence, what probes found, and what it says of its main loop.
 *
 * A refused connection proves a crash. An accepted connection proves that the process exists. Silence has to be
 * confirmed by others. The agreed state, brakes and damping play no part here.
 */
import type { Reason, ReasonOf } from '@muster/contracts';
import type { Opinion, KnownInvestigation } from './investigation.js';
import { BEAT_UNDERWAY_MS, OPINION_MS_MAX, OWN_SILENT_PROBES, REFUSALS_OF_ONE, NO_CONTACT_MS_MAX } from './policy.js';
import { AWAITED, type Finding, type Observation, WELL } from './observation.js';

export interface JudgeRules {
  /** Longest silence of a process that exists. Milliseconds. */
  readonly failureTimeoutMs: number;
  /** How long a main loop may stand still while its process sends heartbeats. Milliseconds. */
  readonly hungTimeoutMs: number;
}

/** Everything that counts for or against one node. */
export interface Evidence {
  readonly ownId: string;
  readonly observation: Observation;
  readonly investigation: KnownInvestigation | undefined;
  /** Other traffic arrived on the node's path after its heartbeat was due. */
  readonly wouldReceive: boolean;
  /** Why we might not receive the node's heartbeats, for display. */
  readonly doubt: string;
  /** Whether the node has long been silent on every path, while most members showed signs of life. */
  readonly isSilentAlone: () => boolean;
  /** Time since its last sign of life, observed or not. Milliseconds. */
  readonly noContactMs: number;
  /** How long the node's main loop has been stalled, by its own report. Milliseconds; 0 while it runs. */
  readonly mainLoopStallMs: number;
  /** How long the whole process has stood still, if it does, as far as that counts. Milliseconds. */
  readonly stallMs: number;
  /** We received a heartbeat of this process ourselves. */
  readonly wasSeen: boolean;
  /** Its lane was closed while its heartbeats were on time, and no new one was opened. */
  readonly hasHungUp: boolean;
  /** The node has answered at least one probe. */
  readonly isProbeable: boolean;
  /** Since when it is suspected; Infinity if it is not. */
  readonly suspectedAtMs: number;
  /** How long a suspicion must last before silence is confirmed. Milliseconds. */
  readonly confirmMs: number;
  /** Until when answers to the last round of probes may still come; -Infinity if none are under way. */
  readonly awaitedUntilMs: number;
  /** Witnesses that are well and did not answer: perhaps nobody can reach us. Count. */
  readonly countUnanswered: () => number;
  /** Whether the member counts as a witness now. */
  readonly isTrusted: (by: string) => boolean;
}

export function judge(evidence: Evidence, rules: JudgeRules, nowMs: number): Finding {
  const { observation, investigation, mainLoopStallMs } = evidence;
  const crashed = investigation === undefined ? null : crash(evidence, investigation, nowMs);
  if (crashed !== null) return crashed;
  const gone = investigation === undefined ? null : vanished(evidence, investigation, nowMs);
  if (gone !== null) return gone;
  const isMissing = observation.stage !== 'alive' && observation.isBeatLate;
  if (mainLoopStallMs > 0 && observation.stage !== 'overdue' && observation.stage !== 'silent')
    return frozen(mainLoopStallMs, rules);
  if (!isMissing) return WELL;
  const accepted = investigation === undefined ? [] : observers(evidence, investigation, 'accepted', nowMs);
  const isOverdue = observation.stage !== 'late';
  // A process from which we never had a heartbeat may just be starting, so it has its full deadline.
  const counts = accepted.length > 0 && (isOverdue || evidence.wasSeen);
  if (!counts && !isOverdue) return mainLoopStallMs > 0 ? frozen(mainLoopStallMs, rules) : WELL;
  if (!evidence.wouldReceive && !doProbesSuffice(evidence, nowMs))
    return { kind: 'unsure', withheld: { cause: 'blind', detail: evidence.doubt } };
  if (accepted.length > 0 && !isCutOff(evidence, rules)) return stopped(evidence, accepted, rules);
  return silent(evidence, rules, nowMs);
}

/** Probes need no bus. They replace its heartbeats if a witness and we fail in the same way, and the others answer. */
function doProbesSuffice(evidence: Evidence, nowMs: number): boolean {
  const { ownId, investigation, isProbeable, isTrusted, isSilentAlone } = evidence;
  const result = investigation?.opinion(ownId)?.result ?? 'answered';
  if (investigation === undefined || !isProbeable || result === 'answered') return false;
  return investigation.witnessesOf(result, ownId, nowMs - OPINION_MS_MAX).some(isTrusted) && isSilentAlone();
}

/** Two observers that agree are enough. One observer also needs repeated refusals and a missing heartbeat. */
function crash(evidence: Evidence, investigation: KnownInvestigation, nowMs: number): Finding | null {
  const { observation } = evidence;
  const isExpected = evidence.isProbeable || observation.stage === 'overdue' || observation.stage === 'silent';
  const refusers = observers(evidence, investigation, 'refused', nowMs);
  if (!isExpected || refusers.length === 0) return null;
  const isMissing = observation.isBeatLate && (evidence.wouldReceive || investigation.laneClosedAtMs !== null);
  const isRepeated = refusers.some((by) => (investigation.opinion(by)?.inRow ?? 0) >= REFUSALS_OF_ONE);
  const isProven =
    refusers.length >= 2 ? investigation.laneClosedAtMs !== null || observation.isBeatLate : isRepeated && isMissing;
  if (!isProven) return null;
  const hasHungUp = investigation.laneClosedAtMs !== null;
  return {
    kind: 'crashed',
    observers: refusers,
    reason: { kind: 'crashed', hasHungUp, ...silenceSeenBy(refusers, observation) },
  };
}

/**
 * A killed container closes its lane and takes its address with it, so nothing refuses a probe. A lost link closes no
 * lane, and after a lane that a proxy closed, probes are answered. This is no proof of a crash: brakes apply, and once
 * the member is past its deadline and we would have received its heartbeats, the rules for silence do.
 */
function vanished(evidence: Evidence, investigation: KnownInvestigation, nowMs: number): Finding | null {
  const { ownId, observation, isTrusted } = evidence;
  const own = investigation.opinion(ownId);
  const closedMs = nowMs - (investigation.laneClosedAtMs ?? -Infinity);
  if (!evidence.hasHungUp || !evidence.isProbeable || own?.result !== 'silent') return null;
  if (Math.max(observation.silenceMs, evidence.noContactMs) + BEAT_UNDERWAY_MS < closedMs) return null;
  if (evidence.wouldReceive && (observation.stage === 'overdue' || observation.stage === 'silent')) return null;
  const opinions = [...investigation.opinions()];
  const witnesses = opinions.map(([by]) => by).filter((by) => by !== ownId && isTrusted(by));
  if (witnesses.length === 0 || opinions.some(([, { result }]) => result !== 'silent')) return null;
  const seen = [ownId, ...witnesses];
  const isConfirmed = observation.isBeatLate && own.inRow >= OWN_SILENT_PROBES;
  return {
    kind: 'silent',
    observers: seen,
    reason: { kind: 'silent', hasHungUp: true, ...silenceSeenBy(seen, observation) },
    withheld: isConfirmed
      ? null
      : { cause: 'unconfirmed', detail: 'its next heartbeat may still come', isRoutine: true },
  };
}

/**
 * The kernel accepts connections for a stopped process. If most probes could not even connect by the time a verdict is
 * due, the network may be at fault: the node counts as unreachable, which brakes can hold back, and not as hung.
 */
function isCutOff({ investigation, stallMs }: Evidence, { failureTimeoutMs }: JudgeRules): boolean {
  if (investigation === undefined || stallMs < failureTimeoutMs) return false;
  const { probes } = investigation;
  return probes.filter(({ result }) => result === 'silent').length * 2 > probes.length;
}

function frozen(mainLoopStallMs: number, { hungTimeoutMs }: JudgeRules): Finding {
  const detail = `its event loop may be blocked for up to ${seconds(hungTimeoutMs)}`;
  return {
    kind: 'stalled',
    observers: [],
    reason: { kind: 'blocked', forMs: Math.floor(mainLoopStallMs) },
    withheld: mainLoopStallMs >= hungTimeoutMs ? null : { cause: 'unconfirmed', detail, isRoutine: true },
  };
}

function stopped(
  { observation, stallMs }: Evidence,
  accepted: readonly string[],
  { failureTimeoutMs }: JudgeRules,
): Finding {
  const detail = `the process exists, and may be silent for ${seconds(failureTimeoutMs)}`;
  return {
    kind: 'stalled',
    observers: accepted,
    reason: { kind: 'stalled', ...silenceSeenBy(accepted, observation) },
    withheld: stallMs >= failureTimeoutMs ? null : { cause: 'unconfirmed', detail, isRoutine: true },
  };
}

function silent(evidence: Evidence, { failureTimeoutMs }: JudgeRules, nowMs: number): Finding {
  const { ownId, observation, investigation } = evidence;
  const own = investigation?.opinion(ownId);
  const fresh = [...(investigation?.opinions() ?? [])].filter(
    ([by, opinion]) => by !== ownId && nowMs - opinion.atMs <= OPINION_MS_MAX,
  );
  // A witness that is late itself may reach nobody. But if it does reach somebody, that counts.
  const others = fresh.filter(([by, opinion]) => opinion.result !== 'silent' || evidence.isTrusted(by));
  const agreeing = others.filter(([, opinion]) => opinion.result === 'silent').map(([by]) => by);
  const seen = own?.result === 'silent' ? [ownId, ...agreeing] : agreeing;
  const reason: Reason = { kind: 'silent', hasHungUp: false, ...silenceSeenBy(seen, observation) };
  const finding = { kind: 'silent', observers: seen, reason } as const;
  if (nowMs < evidence.suspectedAtMs + evidence.confirmMs) {
    const detail = `a suspicion must last for ${seconds(evidence.confirmMs)}`;
    return { ...finding, withheld: { cause: 'unconfirmed', detail, isRoutine: true } };
  }
  const detail = whyUnconfirmed(evidence, own, {
    queried: fresh.length,
    trusted: others.length,
    agreeing: agreeing.length,
  });
  if (detail !== '') return { ...finding, withheld: { cause: 'unconfirmed', detail } };
  // Answers that may be on their way are awaited, but not beyond failure.timeoutMs.
  const waitMs = evidence.awaitedUntilMs - nowMs;
  const isAwaited = waitMs > 0 && observation.silenceMs + waitMs < failureTimeoutMs;
  return { ...finding, withheld: isAwaited ? AWAITED : null };
}

/** `counts`: witnesses that answered recently, the trusted ones among them, and those that found the node silent. */
function whyUnconfirmed(
  { observation, countUnanswered, isProbeable, wouldReceive, stallMs }: Evidence,
  own: Opinion | undefined,
  counts: { readonly queried: number; readonly trusted: number; readonly agreeing: number },
): string {
  const isAddressed = observation.profile.probeUrl !== null || observation.profile.httpUrl !== null;
  if (isAddressed && (own === undefined || own.result === 'answered')) return 'our own probe has not come back yet';
  // Members that fell silent together are probed at different times, and a brake must count them all.
  if (!wouldReceive && (observation.stage !== 'silent' || stallMs < NO_CONTACT_MS_MAX))
    return 'its heartbeats would not reach us, so it has to be silent for longer';
  // After this much silence, no witness is needed.
  if (observation.stage === 'silent') return '';
  // Requests fill the listen queue of a paused server, and further connections then get no response.
  if (isAddressed && observation.profile.probeUrl === null)
    return 'it has no probe port, so it has to be silent for longer';
  if (own?.result !== 'silent' || own.inRow < OWN_SILENT_PROBES) return 'our own probes have not failed twice yet';
  // Behind NAT or a firewall, probes fail whether it lives or not.
  if (!isProbeable) return 'it has never answered our probes, so it has to be silent for longer';
  if (counts.trusted === 0) return 'no other member has probed it, so it has to be silent for longer';
  if (counts.trusted * 2 < counts.queried)
    return 'most members that probed it are late themselves, so it has to be silent for longer';
  // The witnesses that do answer may be as isolated as we are.
  if (countUnanswered() >= counts.trusted)
    return 'most members that were asked to probe it did not answer, so it has to be silent for longer';
  return counts.agreeing * 2 > counts.trusted
    ? ''
    : 'other members do not confirm its silence, so it has to be silent for longer';
}

function observers(
  { ownId, isTrusted }: Evidence,
  investigation: KnownInvestigation,
  result: 'refused' | 'accepted',
  nowMs: number,
): string[] {
  const found: string[] = [];
  for (const [by, opinion] of investigation.opinions()) {
    const counts = by === ownId || ((result === 'accepted' || isTrusted(by)) && nowMs - opinion.atMs <= OPINION_MS_MAX);
    if (counts && opinion.result === result) found.push(by);
  }
  return found;
}

const silenceSeenBy = (
  nodeIds: readonly string[],
  { silenceMs, phi }: Observation,
): Pick<ReasonOf<'silent'>, 'seenBy' | 'silenceMs' | 'phi'> => ({
  seenBy: nodeIds.slice(0, 3),
  silenceMs: Math.round(silenceMs),
  phi: Number(phi.toFixed(1)),
});

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
