/**
 * Decides the steps in the life of one problem. A problem opens with its first finding, and is over when an evaluation
 * no longer finds it. The problem closes only after it has been over for a while. If its trouble returns before that,
 * the same problem resumes, so that a fault which comes and goes does not send an opening and a closing each time.
 */
import type { Problem } from '@muster/contracts';
import { RELAPSE_MS, WINDOW_MS } from '@muster/reports';
import { isPage } from '../severity/severity.js';
import type { Finding } from '../verdict/verdict.js';
import { wordAffectedEntries, wordMerge, wordOutlasting, type OVER, RETURNED } from '../text/timeline.js';
import { RESTART_KEY } from '../input/facts.js';
import { findRepair } from '../input/fault.js';
import {
  buildRepairConditionId,
  computeDampedCalmMs,
  computeReturnWindowMs,
  type TrackedProblem,
} from './conditions.js';
import { isOtherFault } from './history.js';
import { isSlowdown } from '../input/past.js';
import type { UpkeepContext } from './log-upkeep.js';
import type { ProblemEdit, ProblemState } from './problem-state.js';
import { isSameSymptom } from './symptom-ids.js';
import { addToTimeline } from './timeline.js';

/** In these kinds of problem, members run and their work suffers. The other kinds mean lost members or missing data. */
export const RUNNING_KINDS: readonly Problem['kind'][] = ['failing', 'degraded', 'stuck'];

/** Builds a new problem from its first finding. */
export function openProblem(finding: Finding, { closed }: ProblemState, context: UpkeepContext): Problem {
  const { nowUnixMs } = context;
  const predecessor = closed.find(({ key }) => key === finding.key);
  const lastClosedAtUnixMs = predecessor?.closedAtUnixMs ?? 0;
  // A problem is identified by its key and opening time, so it must open later than the last problem of its key closed.
  const openedAtUnixMs = Math.max(Math.min(finding.openedAtUnixMs, nowUnixMs), lastClosedAtUnixMs + 1);
  const isReturn = predecessor !== undefined && isReturnOfClosedProblem(finding, predecessor, context);
  const problem = { ...finding, openedAtUnixMs, ...(isReturn && { returns: countReturn(predecessor, nowUnixMs) }) };
  return addToTimeline(problem, [
    { atUnixMs: openedAtUnixMs, kind: 'opened', text: finding.title },
    ...wordAffectedEntries(finding.affected ?? [], Math.max(nowUnixMs, openedAtUnixMs)),
  ]);
}

function isReturnOfClosedProblem(finding: Finding, closed: Problem, context: UpkeepContext): boolean {
  // A restart of Muster is over when it is reported, so it has no pause after which it could return.
  if (finding.key === RESTART_KEY) return false;
  const leadingSymptom = finding.symptoms?.[0];
  const looksAlike =
    closed.symptoms?.some((symptom) => isSameSymptom(symptom, leadingSymptom)) ?? closed.kind === finding.kind;
  const concernsOtherMembers = closed.downCount !== undefined && closed.nodeIds.join() !== finding.nodeIds.join();
  const isSoon = hasClosedRecently(closed, context) || isRelapseOfWarning(finding, closed, context);
  return looksAlike && !concernsOtherMembers && !isOtherFault(closed, finding) && isSoon;
}

/**
 * True if a warning that was not silenced returns within an hour. No silence covers such a relapse, so it must count as
 * flapping, or each further return would be sent too.
 */
function isRelapseOfWarning(finding: Finding, closed: Problem, { nowUnixMs }: UpkeepContext): boolean {
  const { silenced, closedAtUnixMs = 0 } = closed;
  const isSoon = nowUnixMs - closedAtUnixMs < RELAPSE_MS;
  return isSoon && silenced === undefined && [finding, closed].every(isWarningOfRunningMembers);
}

const isWarningOfRunningMembers = ({ severity, kind, downCount }: Finding): boolean =>
  !isPage(severity) && RUNNING_KINDS.includes(kind) && downCount === undefined;

export const isFailureOfRunningMembers = ({ kind, downCount }: Problem): boolean =>
  (kind === 'failing' || kind === 'down') && downCount === undefined;

const hasClosedRecently = ({ closedAtUnixMs = 0 }: Problem, { nowUnixMs, closeAfterMs }: UpkeepContext): boolean =>
  nowUnixMs - closedAtUnixMs < computeReturnWindowMs(closeAfterMs);

const countReturn = ({ returns, closedAtUnixMs = 0 }: Problem, nowUnixMs: number): Problem['returns'] => ({
  count: (returns?.count ?? 0) + 1,
  pauseMs: Math.max(returns?.pauseMs ?? 0, Math.round(nowUnixMs - closedAtUnixMs)),
});

/**
 * True if a finding is unrelated to the problem that has just ended under the same key. The finding must also differ
 * from the recently closed problems with the same key, because faults that take turns count as one flapping problem.
 */
export function isUnrelatedFinding(
  ended: TrackedProblem,
  finding: Finding,
  { closed }: ProblemState,
  context: UpkeepContext,
): boolean {
  if (ended.partOf !== undefined) return false;
  const recentlyClosed = closed.filter((problem) => problem.key === ended.key && hasClosedRecently(problem, context));
  return [ended, ...recentlyClosed].every((earlier) => isOtherTrouble(earlier, finding));
}

/**
 * True if the cause of an open problem is gone, and the finding is unrelated trouble that began later. The problem has
 * then stayed open only for failures without a cause, which are those of the new trouble.
 */
export function isSuperseded(
  { stored, previous }: { readonly stored: TrackedProblem; readonly previous: TrackedProblem | undefined },
  finding: Finding,
  state: ProblemState,
  context: UpkeepContext,
): boolean {
  const isCauseGone = previous !== undefined && findRepair(previous.faultKind) === undefined && !isSlowdown(previous);
  const hasBegunLater = finding.openedAtUnixMs - stored.openedAtUnixMs >= WINDOW_MS;
  const isOther = isOtherFault(stored, finding) && haveDisjointSymptoms(stored, finding);
  return isCauseGone && hasBegunLater && isOther && isUnrelatedFinding(stored, finding, state, context);
}

/** True if the finding needs a repair that the earlier problem never needed, or shows only errors that are new. */
function isOtherTrouble(earlier: TrackedProblem, finding: Finding): boolean {
  const repair = findRepair(finding.faultKind);
  const neededSameRepair =
    repair !== undefined && earlier.conditions?.some(({ id }) => id === buildRepairConditionId(repair));
  if (isOtherFault(earlier, finding) && !neededSameRepair) return true;
  if (!haveDisjointSymptoms(earlier, finding)) return false;
  const symptoms = [...(earlier.symptoms ?? []), ...(finding.symptoms ?? [])];
  if (symptoms.some(({ routeIds }) => routeIds !== undefined)) return true;
  // If the earlier problem has a fault without a known repair, as some slowdowns do, the two repairs cannot be
  // compared. Different symptoms are then enough, provided that the finding needs a new repair.
  return hasFaultWithoutRepair(earlier) && repair !== undefined && !neededSameRepair;
}

/** True if both problems list symptoms, and they have no symptom in common. */
function haveDisjointSymptoms({ symptoms: earlier = [] }: Problem, { symptoms: found = [] }: Finding): boolean {
  if (earlier.length === 0 || found.length === 0) return false;
  return !found.some((symptom) => earlier.some((known) => isSameSymptom(symptom, known)));
}

const hasFaultWithoutRepair = ({ faultKind }: TrackedProblem): boolean =>
  faultKind !== undefined && faultKind !== 'recovering' && findRepair(faultKind) === undefined;

/** Makes a problem active again that was over, or that was merged into another problem. */
export function resumeProblem(stored: Problem, finding: Finding, atUnixMs: number): Problem {
  const { closedAtUnixMs = atUnixMs, partOf, ...problem } = stored;
  if (partOf !== undefined) return addToTimeline(problem, [{ atUnixMs, ...wordOutlasting(partOf) }]);
  // A very short pause does not count as a return, because the measurements still contain the
  // errors from before the pause.
  const hasPaused = Math.abs(atUnixMs - closedAtUnixMs) >= WINDOW_MS / 2;
  // Nor does a slowdown that follows a failure, because that pause is only the time that it takes to detect.
  const isReturn = hasPaused && (isSlowdown(stored) || !isSlowdown(finding));
  const resumed = isReturn ? { ...problem, returns: countReturn(stored, atUnixMs) } : problem;
  return addToTimeline(resumed, [{ atUnixMs, ...RETURNED }]);
}

/**
 * True if the problem was over before another fault hit its service. Such a problem is not merged, and closes at its own
 * time, because it is no part of that fault.
 */
export const wasRepairedBefore = (problem: Problem, later: Finding): boolean =>
  problem.closedAtUnixMs !== undefined && problem.partOf === undefined && isOtherFault(problem, later);

/**
 * Returns the edit that marks a problem as a part of the problem with the key `partOf`. The merged problem stays among
 * the open problems, so that no closing is sent while its trouble lasts.
 */
export function mergeProblem(problem: Problem, partOf: string, atUnixMs: number): ProblemEdit[] {
  if (problem.partOf === partOf) return [];
  const merged = { ...problem, partOf, closedAtUnixMs: Math.max(atUnixMs, problem.openedAtUnixMs) };
  return [{ kind: 'put', problem: addToTimeline(merged, [{ atUnixMs, ...wordMerge(partOf) }]) }];
}

/**
 * Returns the edits for a problem that is no longer found. The problem is first marked as over, and a later call closes
 * the problem once it has been over for long enough.
 */
export function endProblem(
  problem: Problem,
  { open }: ProblemState,
  { nowUnixMs, closeAfterMs }: UpkeepContext,
  lastEntry: typeof OVER,
): ProblemEdit[] {
  if (problem.closedAtUnixMs === undefined) {
    const atUnixMs = Math.max(nowUnixMs, problem.openedAtUnixMs);
    const over = addToTimeline({ ...problem, closedAtUnixMs: atUnixMs }, [{ atUnixMs, ...lastEntry }]);
    return [{ kind: 'put', problem: over }];
  }
  // A merged problem closes at the same time as the problem into which it was merged.
  const whole = open.find(({ key, partOf }) => key === problem.partOf && partOf === undefined) ?? problem;
  if (whole.closedAtUnixMs === undefined) return [];
  const isDue = Math.abs(nowUnixMs - whole.closedAtUnixMs) >= computeClosingDelayMs(whole, closeAfterMs);
  return isDue ? [{ kind: 'close', problem }] : [];
}

/**
 * Returns how long a problem must have been over before it closes. Brief failures and problems that have returned
 * before wait longer than usual, because they are likely to return. A warning may wait longest, because it keeps no page
 * open.
 */
function computeClosingDelayMs(problem: Problem, closeAfterMs: number): number {
  const { returns, openedAtUnixMs, closedAtUnixMs = 0 } = problem;
  const wasBrief = closedAtUnixMs - openedAtUnixMs < closeAfterMs / 2;
  const leastMs = isFailureOfRunningMembers(problem) && wasBrief ? 2 * closeAfterMs : closeAfterMs;
  const pauseMs = returns?.pauseMs ?? 0;
  const ofWarningMs = isWarningOfRunningMembers(problem) ? Math.min(2 * pauseMs, RELAPSE_MS) : 0;
  return Math.max(leastMs, computeDampedCalmMs(pauseMs, closeAfterMs), ofWarningMs);
}
