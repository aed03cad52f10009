/**
 * Compares the findings of one evaluation with the stored problems, and returns the edits that bring the state up to
 * date. A stored problem continues if there is a finding with its key. Otherwise the problem is merged into another
 * problem, left unchanged for lack of facts, or ended. A finding without a stored problem opens a new problem.
 */
import type { ClusterProblems, Problem } from '@muster/contracts';
import type { Outlook } from '../incidents/recovery.js';
import { RESTART_KEY } from '../input/facts.js';
import { rankSeverity } from '../severity/severity.js';
import type { Finding } from '../verdict/verdict.js';
import { ACCEPTED, OVER } from '../text/timeline.js';
import { trackConditions, type TrackedProblem, removeTrackingFields } from './conditions.js';
import { recordFinding } from './history.js';
import {
  endProblem,
  isSuperseded,
  isUnrelatedFinding,
  mergeProblem,
  openProblem,
  resumeProblem,
  wasRepairedBefore,
} from './life-cycle.js';
import { isUnconfirmed, readConfirmedName } from './log-name.js';
import { correctEntry, type UpkeepContext } from './log-upkeep.js';
import {
  CLOSED_MAX,
  isSameProblem,
  type NotificationLogEntry,
  OPEN_MAX,
  type ProblemEdit,
  type ProblemState,
} from './problem-state.js';
import { addRoutes } from './symptom-ids.js';
import { trackProblem } from './tracking.js';

export interface Findings extends Pick<Outlook, 'unknown' | 'covering'>, Partial<Pick<Outlook, 'accepted'>> {
  readonly found: readonly Finding[];
}

export interface Review {
  readonly edits: readonly ProblemEdit[];
  /** The open problems as they are now. They can differ from the stored problems, which keep their worst form. */
  readonly present: readonly TrackedProblem[];
  /** The new problems that are not stored, because the limit of open problems has been reached. */
  readonly omitted: readonly Problem[];
}

export interface ReviewContext extends UpkeepContext {
  /** The log names of all configured receivers and recipients. Log entries under any other name are removed. */
  readonly receivers: readonly string[];
}

/**
 * The result of reviewing one stored problem. `present` is the problem as it is now, and is absent
 * if the problem is over.
 */
interface ProblemReview {
  readonly edits: readonly ProblemEdit[];
  readonly present?: TrackedProblem;
}

/**
 * Unconfirmed log entries are kept only for this many of the most recently closed problems. Without this limit, a
 * receiver that never answers would keep every closed problem in the state for ever.
 */
const UNCONFIRMED_CLOSED_MAX = OPEN_MAX;

export const openKeys = ({ open }: ProblemState): Set<string> =>
  new Set(open.filter(({ closedAtUnixMs }) => closedAtUnixMs === undefined).map(({ key }) => key));

/** Compares the findings with the stored problems. Pass the field `present` of the previous review as `lastPresent`. */
export function review(
  state: ProblemState,
  findings: Findings,
  lastPresent: readonly TrackedProblem[],
  context: ReviewContext,
): Review {
  const unmatched = new Map(findings.found.map((finding) => [finding.key, finding]));
  const edits = [...removeExpiredMutes(state, context), ...removeStaleLogEntries(state, context)];
  const present: TrackedProblem[] = [];
  for (const stored of state.open) {
    const finding = unmatched.get(stored.key);
    const previous = lastPresent.find((problem) => isSameProblem(problem, stored));
    if (finding !== undefined && isSuperseded({ stored, previous }, finding, state, context)) {
      const closedAtUnixMs = Math.min(finding.openedAtUnixMs, context.nowUnixMs) - 1;
      edits.push({ kind: 'close', problem: { ...stored, closedAtUnixMs } });
      continue;
    }
    unmatched.delete(stored.key);
    const result =
      finding === undefined
        ? reviewWithoutFinding(stored, previous, findings, state, context)
        : reviewWithFinding(stored, previous, finding, state, context);
    edits.push(...result.edits);
    if (result.present !== undefined) present.push(result.present);
  }
  edits.push(...correctLogEntries(state, present, context));
  const newProblems = [...unmatched.values()]
    .map((finding) => openProblem(finding, state, context))
    .sort(compareWorstFirst);
  const opened = newProblems
    .slice(0, Math.max(0, OPEN_MAX - state.open.length))
    .map((problem) => ({ ...problem, conditions: trackConditions(undefined, problem, context) }));
  edits.push(...opened.map((problem) => ({ kind: 'put', problem }) as const));
  return {
    edits,
    present: [...present, ...opened],
    omitted: newProblems.slice(opened.length).map(removeTrackingFields),
  };
}

function reviewWithFinding(
  stored: TrackedProblem,
  previous: TrackedProblem | undefined,
  finding: Finding,
  state: ProblemState,
  context: ReviewContext,
): ProblemReview {
  const { nowUnixMs } = context;
  const wasOver = stored.closedAtUnixMs !== undefined;
  // Each restart of Muster is a problem of its own, because each has its own time in which nothing was watched.
  if (stored.key === RESTART_KEY && stored.openedAtUnixMs < finding.openedAtUnixMs)
    return { edits: [{ kind: 'close', problem: { closedAtUnixMs: finding.openedAtUnixMs - 1, ...stored } }] };
  // If the new finding is unrelated to the problem that has just ended, that problem closes at once. The next review
  // then opens a new problem for the finding.
  if (wasOver && isUnrelatedFinding(stored, finding, state, context))
    return { edits: [{ kind: 'close', problem: stored }] };
  const updated = recordFinding(wasOver ? resumeProblem(stored, finding, nowUnixMs) : stored, finding, nowUnixMs);
  const forms = { stored, previous, toStore: updated, current: buildCurrentForm(updated, finding) };
  const { toStore, current, hasTrackingChanged } = trackProblem(forms, context);
  if (updated !== stored) return { edits: [{ kind: 'put', problem: toStore }], present: current };
  if (hasTrackingChanged) return { edits: [{ kind: 'put', problem: toStore, isOnlyTracking: true }], present: current };
  return { edits: [], present: current };
}

function reviewWithoutFinding(
  stored: TrackedProblem,
  previous: TrackedProblem | undefined,
  { found, covering, unknown, accepted }: Findings,
  state: ProblemState,
  context: ReviewContext,
): ProblemReview {
  const partOf = covering.get(stored.key);
  const whole = found.find(({ key }) => key === partOf);
  const wasRepaired = whole !== undefined && wasRepairedBefore(stored, whole);
  if (partOf !== undefined && !wasRepaired) return { edits: mergeProblem(stored, partOf, context.nowUnixMs) };
  if (unknown.has(stored.key)) return { edits: [], present: previous ?? stored };
  return { edits: endProblem(stored, state, context, accepted?.has(stored.key) ? ACCEPTED : OVER) };
}

/**
 * Builds the problem as it is now. It is the latest finding, plus the opening time and history of the stored problem.
 */
function buildCurrentForm(stored: Problem, finding: Finding): TrackedProblem {
  const { kind, title, openedAtUnixMs, timeline, returns, symptoms = [] } = stored;
  const isRecovering = finding.kind === 'back' && kind !== 'back';
  return {
    ...finding,
    ...(finding.symptoms && { symptoms: finding.symptoms.map((symptom) => addRoutes(symptom, symptoms)) }),
    openedAtUnixMs,
    causeSinceUnixMs: finding.openedAtUnixMs,
    ...(timeline && { timeline }),
    ...(returns && { returns }),
    ...(isRecovering && { earlier: title }),
  };
}

const removeExpiredMutes = (state: ProblemState, { nowUnixMs }: ReviewContext): ProblemEdit[] =>
  state.mutes.filter(({ untilUnixMs }) => untilUnixMs <= nowUnixMs).map(({ key }) => ({ kind: 'unmute', key }));

/**
 * Returns edits that remove each log entry whose receiver is no longer configured, or whose problem is no longer kept.
 */
function removeStaleLogEntries({ told, open, closed }: ProblemState, { receivers }: ReviewContext): ProblemEdit[] {
  const allProblems = [...open, ...closed];
  const recentProblems = allProblems.slice(0, open.length + UNCONFIRMED_CLOSED_MAX);
  const isStale = (entry: NotificationLogEntry): boolean => {
    if (!receivers.includes(readConfirmedName(entry))) return true;
    const problems = isUnconfirmed(entry) ? recentProblems : allProblems;
    return !problems.some((problem) => isSameProblem(problem, entry));
  };
  return told.filter(isStale).map((entry) => ({ kind: 'settled', told: entry }));
}

const correctLogEntries = (
  state: ProblemState,
  present: readonly TrackedProblem[],
  context: ReviewContext,
): ProblemEdit[] =>
  state.told
    .filter((entry) => !isUnconfirmed(entry))
    .flatMap((entry) => {
      const problem = present.find((candidate) => isSameProblem(candidate, entry));
      const corrected = problem && correctEntry(entry, problem, context);
      return corrected === undefined ? [] : { kind: 'told', told: corrected };
    });

/** Sorts problems by severity, highest first. Within one severity, known causes come first, and then newer problems. */
export function compareWorstFirst(first: Problem, second: Problem): number {
  const bySeverity = rankSeverity(second.severity) - rankSeverity(first.severity);
  const byKnownCause = Number(first.cause?.kind === 'unknown') - Number(second.cause?.kind === 'unknown');
  const byAge = second.openedAtUnixMs - first.openedAtUnixMs;
  return bySeverity || byKnownCause || byAge || (first.key < second.key ? -1 : 1);
}

/** Returns the state with each active problem in its current form, instead of the worst form that is stored. */
export const withPresent = (state: ProblemState, present: readonly TrackedProblem[]): ProblemState => ({
  ...state,
  open: state.open.map((stored) => chooseCurrentForm(stored, present)),
});

function chooseCurrentForm(stored: TrackedProblem, present: readonly TrackedProblem[]): TrackedProblem {
  if (stored.closedAtUnixMs !== undefined) return stored;
  const current = present.find((problem) => isSameProblem(problem, stored)) ?? stored;
  // The stored timeline is used if it is longer, because the end of a silence adds an entry to it after the review.
  const hasLongerTimeline = (stored.timeline?.length ?? 0) > (current.timeline?.length ?? 0);
  return hasLongerTimeline ? { ...current, timeline: stored.timeline } : current;
}

/**
 * Lists the problems and mutes for display. A problem is listed as closed as soon as it is over, although the state
 * keeps it open for a while in case it returns.
 */
export function listed(state: ProblemState, nowUnixMs: number): Pick<ClusterProblems, 'problems' | 'closed' | 'mutes'> {
  const problems = [...state.open, ...state.closed].map(removeTrackingFields);
  return {
    problems: problems.filter(({ closedAtUnixMs }) => closedAtUnixMs === undefined).sort(compareWorstFirst),
    closed: problems
      .filter(({ closedAtUnixMs }) => closedAtUnixMs !== undefined)
      .sort((a, b) => (b.closedAtUnixMs ?? 0) - (a.closedAtUnixMs ?? 0))
      .slice(0, CLOSED_MAX),
    mutes: state.mutes.filter(({ untilUnixMs }) => untilUnixMs > nowUnixMs),
  };
}
