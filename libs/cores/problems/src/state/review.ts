/** Compares the findings with the problem state: what opens, changes, is over, or closes. */
import type { ClusterProblems, Problem } from '@muster/contracts';
import { WINDOW_MS } from '@muster/reports';
import type { Outlook } from '../incidents/recovery.js';
import { rankOf } from '../severity/severity.js';
import type { Finding } from '../text/description.js';
import { ACCEPTED, affectedEntries, mergedInto, outlasting, OVER, RETURNED } from '../text/timeline.js';
import { repairOf } from '../verdict/fault.js';
import {
  dampedCalmMsOf,
  repairConditionId,
  returnWindowMsOf,
  type TrackedProblem,
  trackConditions,
  withoutTracking,
} from './conditions.js';
import { isOtherFault, recorded, withEntries } from './history.js';
import { confirmedName, isUnconfirmed } from './log-name.js';
import { correctEntry, type UpkeepContext } from './log-upkeep.js';
import { type ProblemState, type ProblemEdit, CLOSED_MAX, isSame, OPEN_MAX, plainMutes } from './problem-state.js';
import { isSameSymptom, withRoutesOf } from './symptom-ids.js';
import { track } from './tracking.js';

export interface Findings extends Pick<Outlook, 'unknown' | 'covering'>, Partial<Pick<Outlook, 'accepted'>> {
  readonly found: readonly Finding[];
}

export interface Review {
  readonly edits: readonly ProblemEdit[];
  /** The open problems with their current text. A changed figure alone is not written to the log. */
  readonly present: readonly TrackedProblem[];
  /** Problems that found no room in the state. */
  readonly omitted: readonly Problem[];
}

export interface Reviewing extends UpkeepContext {
  /** The names in the notification log that are still configured: those of receivers, and of their recipients. */
  readonly receivers: readonly string[];
}

export const openKeys = ({ open }: ProblemState): Set<string> =>
  new Set(open.filter(({ closedAtUnixMs }) => closedAtUnixMs === undefined).map(({ key }) => key));

/** `last`: `present` of the review before. */
export function review(
  state: ProblemState,
  findings: Findings,
  last: readonly TrackedProblem[],
  reviewing: Reviewing,
): Review {
  const { nowUnixMs } = reviewing;
  const found = new Map(findings.found.map((finding) => [finding.key, finding]));
  const edits = upkeep(state, reviewing);
  const present: TrackedProblem[] = [];
  for (const written of state.open) {
    const finding = found.get(written.key);
    found.delete(written.key);
    const isOver = written.closedAtUnixMs !== undefined;
    const partOf = findings.covering.get(written.key);
    // Another fault is no return. It opens its own problem at the next review.
    if (finding !== undefined && isOver && isUnrelated(written, finding, state, reviewing))
      edits.push({ kind: 'close', problem: written });
    else if (finding !== undefined) {
      const problem = recorded(isOver ? resumed(written, nowUnixMs) : written, finding, nowUnixMs);
      const previous = last.find((other) => isSame(other, written));
      const tracked = track({ written, previous, toStore: problem, current: continued(problem, finding) }, reviewing);
      if (problem !== written) edits.push({ kind: 'put', problem: tracked.toStore });
      else if (tracked.hasChanged) edits.push({ kind: 'put', problem: tracked.toStore, isOnlyTracking: true });
      present.push(tracked.current);
    } else if (partOf !== undefined) edits.push(...merging(written, partOf, nowUnixMs));
    else if (findings.unknown.has(written.key)) present.push(last.find((one) => isSame(one, written)) ?? written);
    else edits.push(...ending(written, state, reviewing, findings.accepted?.has(written.key) ? ACCEPTED : OVER));
  }
  for (const entry of state.told.filter((told) => !isUnconfirmed(told))) {
    const problem = present.find((candidate) => isSame(candidate, entry));
    const corrected = problem && correctEntry(entry, problem, reviewing);
    if (corrected !== undefined) edits.push({ kind: 'told', told: corrected });
  }
  const fresh = [...found.values()].map((finding) => opened(finding, state, reviewing)).sort(worstFirst);
  const taken = fresh
    .slice(0, Math.max(0, OPEN_MAX - state.open.length))
    .map((problem) => ({ ...problem, conditions: trackConditions(undefined, problem, reviewing) }));
  edits.push(...taken.map((problem) => ({ kind: 'put', problem }) as const));
  return { edits, present: [...present, ...taken], omitted: fresh.slice(taken.length).map(withoutTracking) };
}

/**
 * Whether the finding has nothing to do with the problem that has just ended under its key. Faults that take turns are
 * one trouble that comes and goes, so the finding is compared with the recently closed problems of that key too.
 */
function isUnrelated(
  written: TrackedProblem,
  finding: Finding,
  { closed }: ProblemState,
  reviewing: Reviewing,
): boolean {
  if (written.partOf !== undefined) return false;
  const { nowUnixMs, closeAfterMs } = reviewing;
  const recent = closed.filter(
    ({ key, closedAtUnixMs = 0 }) => key === written.key && nowUnixMs - closedAtUnixMs < returnWindowMsOf(closeAfterMs),
  );
  return [written, ...recent].every((earlier) => isOtherTrouble(earlier, finding));
}

/** Whether the finding needs a repair that the earlier problem never needed, or shows only errors that it never had. */
function isOtherTrouble(earlier: TrackedProblem, finding: Finding): boolean {
  const repair = repairOf(finding.faultKind);
  const neededRepair = repair !== undefined && earlier.conditions?.some(({ id }) => id === repairConditionId(repair));
  if (isOtherFault(earlier, finding) && !neededRepair) return true;
  const [before, now] = [earlier.symptoms ?? [], finding.symptoms ?? []];
  const concernsRoutes = [...before, ...now].some(({ routeIds }) => routeIds !== undefined);
  const sharesSymptom = now.some((symptom) => before.some((known) => isSameSymptom(symptom, known)));
  // A slowdown without a known repair cannot be compared by its fault, so its symptoms decide.
  const wasUnexplained =
    earlier.faultKind !== undefined && earlier.faultKind !== 'recovering' && repairOf(earlier.faultKind) === undefined;
  const hasFirstRepair = wasUnexplained && repair !== undefined && !neededRepair;
  return (concernsRoutes || hasFirstRepair) && before.length > 0 && now.length > 0 && !sharesSymptom;
}

/** As many as can close at once. */
const UNCONFIRMED_CLOSED_MAX = OPEN_MAX;

function upkeep({ mutes, told, open, closed }: ProblemState, { nowUnixMs, receivers }: Reviewing): ProblemEdit[] {
  const known = [...open, ...closed];
  // A receiver that never answers may have got every opening, and would keep all closed problems for ever.
  const recent = known.slice(0, open.length + UNCONFIRMED_CLOSED_MAX);
  const stale = told.filter(
    (one) =>
      !receivers.includes(confirmedName(one)) || !(isUnconfirmed(one) ? recent : known).some((it) => isSame(it, one)),
  );
  return [
    ...plainMutes({ mutes })
      .filter(({ untilUnixMs }) => untilUnixMs <= nowUnixMs)
      .map(({ key }) => ({ kind: 'unmute', key }) as const),
    ...stale.map((one) => ({ kind: 'settled', told: one }) as const),
  ];
}

const continued = (
  { kind, title, openedAtUnixMs, timeline, returns, symptoms = [] }: Problem,
  finding: Finding,
): Problem => ({
  ...finding,
  ...(finding.symptoms && { symptoms: finding.symptoms.map((one) => withRoutesOf(one, symptoms)) }),
  openedAtUnixMs,
  ...(timeline && { timeline }),
  ...(returns && { returns }),
  ...(finding.kind === 'back' && kind !== 'back' ? { earlier: title } : {}),
});

const returnsAfter = ({ returns, closedAtUnixMs = 0 }: Problem, nowUnixMs: number): Problem['returns'] => ({
  count: (returns?.count ?? 0) + 1,
  pauseMs: Math.max(returns?.pauseMs ?? 0, Math.round(nowUnixMs - closedAtUnixMs)),
});

function resumed(written: Problem, atUnixMs: number): Problem {
  const { closedAtUnixMs = atUnixMs, partOf, ...problem } = written;
  if (partOf !== undefined) return withEntries(problem, [{ atUnixMs, ...outlasting(partOf) }]);
  // After so short a pause the figures still hold the earlier errors, so they cannot show that the same fault is back.
  const isReturn = Math.abs(atUnixMs - closedAtUnixMs) >= WINDOW_MS / 2;
  const returned = isReturn ? { ...problem, returns: returnsAfter(written, atUnixMs) } : problem;
  return withEntries(returned, [{ atUnixMs, ...RETURNED }]);
}

/** A merged problem stays in the state, so that no closing is sent while its trouble lasts. */
function merging(problem: Problem, partOf: string, atUnixMs: number): ProblemEdit[] {
  if (problem.partOf === partOf) return [];
  const merged = { ...problem, partOf, closedAtUnixMs: Math.max(atUnixMs, problem.openedAtUnixMs) };
  return [
    {
      kind: 'put',
      problem: withEntries(merged, [{ atUnixMs, ...mergedInto(partOf) }]),
    },
  ];
}

function ending(
  problem: Problem,
  { open }: ProblemState,
  { nowUnixMs, closeAfterMs }: Reviewing,
  end: typeof OVER,
): ProblemEdit[] {
  const { closedAtUnixMs, partOf } = problem;
  if (closedAtUnixMs === undefined) {
    const atUnixMs = Math.max(nowUnixMs, problem.openedAtUnixMs);
    return [
      {
        kind: 'put',
        problem: withEntries({ ...problem, closedAtUnixMs: atUnixMs }, [{ atUnixMs, ...end }]),
      },
    ];
  }
  // A merged problem closes together with the problem that it is part of.
  const whole = open.find((one) => one.key === partOf && one.partOf === undefined) ?? problem;
  const isDue =
    whole.closedAtUnixMs !== undefined && Math.abs(nowUnixMs - whole.closedAtUnixMs) >= calmMsOf(whole, closeAfterMs);
  return isDue ? [{ kind: 'close', problem }] : [];
}

/** How long a problem must be over. Brief failures tend to return, and so does what has returned before. */
function calmMsOf(
  { returns, openedAtUnixMs, closedAtUnixMs = 0, downCount, kind }: Problem,
  closeAfterMs: number,
): number {
  const isBrief =
    (kind === 'failing' || kind === 'down') &&
    downCount === undefined &&
    closedAtUnixMs - openedAtUnixMs < closeAfterMs / 2;
  return Math.max((isBrief ? 2 : 1) * closeAfterMs, dampedCalmMsOf(returns?.pauseMs ?? 0, closeAfterMs));
}

/** The new problem opens after the last problem of that key has closed, so that the two can be told apart. */
function opened(finding: Finding, { closed }: ProblemState, { nowUnixMs, closeAfterMs }: Reviewing): Problem {
  const last = closed.find(({ key }) => key === finding.key);
  const before = last?.closedAtUnixMs ?? 0;
  const openedAtUnixMs = Math.max(Math.min(finding.openedAtUnixMs, nowUnixMs), before + 1);
  const isReturn =
    last !== undefined &&
    (last.symptoms?.some((symptom) => isSameSymptom(symptom, finding.symptoms?.[0])) ?? last.kind === finding.kind) &&
    (last.downCount === undefined || last.nodeIds.join() === finding.nodeIds.join()) &&
    !isOtherFault(last, finding) &&
    nowUnixMs - before < returnWindowMsOf(closeAfterMs);
  return withEntries({ ...finding, openedAtUnixMs, ...(isReturn && { returns: returnsAfter(last, nowUnixMs) }) }, [
    { atUnixMs: openedAtUnixMs, kind: 'opened', text: finding.title },
    ...affectedEntries(finding.affected ?? [], Math.max(nowUnixMs, openedAtUnixMs)),
  ]);
}

export const worstFirst = (a: Problem, b: Problem): number =>
  rankOf(b.severity) - rankOf(a.severity) ||
  Number(a.cause?.kind === 'unknown') - Number(b.cause?.kind === 'unknown') ||
  b.openedAtUnixMs - a.openedAtUnixMs ||
  (a.key < b.key ? -1 : 1);

/** The state with the current text of its open problems. */
export const withPresent = (state: ProblemState, present: readonly TrackedProblem[]): ProblemState => ({
  ...state,
  open: state.open.map((written) => {
    const { closedAtUnixMs, timeline } = written;
    const problem = closedAtUnixMs === undefined ? (present.find((one) => isSame(one, written)) ?? written) : written;
    // The end of a maintenance adds to the timeline after the review.
    return (timeline?.length ?? 0) > (problem.timeline?.length ?? 0) ? { ...problem, timeline } : problem;
  }),
});

/** To a reader, a problem is closed as soon as it is over. */
export function listed(state: ProblemState, nowUnixMs: number): Pick<ClusterProblems, 'problems' | 'closed' | 'mutes'> {
  const all = [...state.open, ...state.closed].map(withoutTracking);
  return {
    problems: all.filter(({ closedAtUnixMs }) => closedAtUnixMs === undefined).sort(worstFirst),
    closed: all
      .filter(({ closedAtUnixMs }) => closedAtUnixMs !== undefined)
      .sort((a, b) => (b.closedAtUnixMs ?? 0) - (a.closedAtUnixMs ?? 0))
      .slice(0, CLOSED_MAX),
    mutes: plainMutes(state).filter(({ untilUnixMs }) => untilUnixMs > nowUnixMs),
  };
}
