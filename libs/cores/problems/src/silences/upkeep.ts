/**
 * Updates the stored silences at each tick. A silence is removed when it has expired, or when its problem has become
 * clearly worse than it was at the start of the silence. A repeated maintenance moves on to its next period.
 */
import type { Problem } from '@muster/contracts';
import { RISING_MS } from '@muster/reports';
import { AFTER_EXPECTED, AFTER_MAINTENANCE } from '../notify/text.js';
import {
  isSameProblem,
  type ProblemEdit,
  type ProblemState,
  putSilence,
  removeSilence,
  type StoredSilence,
} from '../state/problem-state.js';
import { addToTimeline } from '../state/timeline.js';
import { hasOutgrown, hasSpread } from './baseline.js';
import { isOnHosts } from './host-pattern.js';
import {
  computeNotes,
  hasExpired,
  isCausedBy,
  listMaintenances,
  listSilencesIfAllCovered,
  MAINTENANCE_GRACE_MS,
  replaceNotes,
} from './matching.js';
import { shareKey } from './other-names.js';
import { findNextWindow } from './schedule.js';

/**
 * A silence for a pattern of hosts ends when the number of failing hosts has grown in two ways since the silence
 * began. It must have been multiplied by at least `times`, and must have risen by at least `more`. A smaller
 * increase can happen by chance.
 */
const MORE_HOSTS = { times: 2, more: 5 };

/** The problems and silences at one tick. */
export interface Moment {
  readonly state: ProblemState;
  /** The open problems in their current form, as opposed to the worst form that the state holds. */
  readonly present: readonly Problem[];
  readonly nowUnixMs: number;
}

/**
 * Changes the edits so that a problem which ends keeps the marks `acknowledged` and `silenced` that it had at the
 * previous tick. The argument `before` describes that tick. Without the marks, a problem that ended during a silence
 * would be sent as soon as the silence ends.
 */
export const keepLastNotes = (edits: readonly ProblemEdit[], before: Moment): ProblemEdit[] =>
  edits.map((edit) => {
    if (edit.kind !== 'put') return edit;
    const { problem } = edit;
    const previous = before.present.find((candidate) => isSameProblem(candidate, problem)) ?? problem;
    const notes = problem.closedAtUnixMs === undefined ? {} : computeNotes(previous, before.state, before.nowUnixMs);
    return { ...edit, problem: replaceNotes(problem, notes) };
  });

/** Returns the edits that bring all stored silences up to date. */
export const updateSilences = (moment: Moment): ProblemEdit[] =>
  moment.state.silences.flatMap((silence) =>
    silence.kind === 'maintenance' ? updateMaintenance(silence, moment) : updateSilence(silence, moment),
  );

/**
 * Once a maintenance and its grace period have passed, moves it to its next period, or removes it
 * if it does not repeat.
 */
function updateMaintenance(silence: StoredSilence, { state, nowUnixMs }: Moment): ProblemEdit[] {
  const { window, schedule } = silence;
  if (window === undefined || nowUnixMs < window.untilUnixMs + MAINTENANCE_GRACE_MS) return [];
  const nextWindow = schedule && findNextWindow(schedule, window.untilUnixMs - window.fromUnixMs, nowUnixMs);
  const isStillCovered = (problem: Problem): boolean => listMaintenances(problem, state, nowUnixMs).length > 0;
  const uncovered = state.open.filter((problem) => isCausedBy(problem, silence) && !isStillCovered(problem));
  return [
    nextWindow ? putSilence({ ...silence, window: nextWindow }) : removeSilence(silence),
    ...markAsOutlasting(uncovered, AFTER_MAINTENANCE, nowUnixMs),
  ];
}

function updateSilence(silence: StoredSilence, moment: Moment): ProblemEdit[] {
  const updated = raiseBaseline(silence, moment);
  if (!hasEnded(updated, moment)) return updated === silence ? [] : [putSilence(updated)];
  const { kind, hosts } = silence;
  if (kind !== 'expected') return [removeSilence(silence)];
  const uncovered = moment.state.open.filter((problem) =>
    hosts ? isOnHosts(hosts, problem) : shareKey(silence, problem),
  );
  return [removeSilence(silence), ...markAsOutlasting(uncovered, AFTER_EXPECTED, moment.nowUnixMs)];
}

/**
 * Adds a timeline entry to each active problem to say that it has outlasted its silence. If the problem was sent before
 * the silence began, this entry causes a reminder.
 */
const markAsOutlasting = (problems: readonly Problem[], text: string, atUnixMs: number): ProblemEdit[] =>
  problems
    .filter(({ closedAtUnixMs }) => closedAtUnixMs === undefined)
    .map((problem) => ({ kind: 'put', problem: addToTimeline(problem, [{ atUnixMs, kind: 'outlasting', text }]) }));

/**
 * During the first seconds of a problem, raises the size that its silence has recorded to the problem's current size.
 * The measurements of a new problem keep rising although nothing gets worse, and that rise must not end the silence.
 */
function raiseBaseline(silence: StoredSilence, { present, nowUnixMs }: Moment): StoredSilence {
  const { baseline } = silence;
  if (baseline?.extent === undefined || nowUnixMs - baseline.openedAtUnixMs > RISING_MS.until) return silence;
  const { extent } = baseline;
  const problem = present.find((candidate) => isSameProblem(candidate, baseline));
  if (problem === undefined) return silence;
  const failedShare = Math.max(problem.failedShare ?? 0, extent.failedShare);
  const memberCount = Math.max(problem.downCount ? 0 : problem.memberCount, extent.memberCount);
  if (failedShare === extent.failedShare && memberCount === extent.memberCount) return silence;
  return { ...silence, baseline: { ...baseline, extent: { ...extent, failedShare, memberCount } } };
}

function hasEnded(silence: StoredSilence, moment: Moment): boolean {
  if (hasExpired(silence, moment.nowUnixMs)) return true;
  if (silence.hosts !== undefined) return doManyMoreHostsFail(silence.hosts, silence, moment);
  if (silence.kind === 'acknowledged') return hasAcknowledgementEnded(silence, moment);
  return silence.kind === 'expected' && hasExpectationEnded(silence, moment);
}

function doManyMoreHostsFail(pattern: string, { hostCount = 0 }: StoredSilence, { present }: Moment): boolean {
  const failingCount = present.filter((problem) => isOnHosts(pattern, problem)).length;
  return failingCount >= Math.max(MORE_HOSTS.times * hostCount, hostCount + MORE_HOSTS.more);
}

const findCurrentProblem = (silence: StoredSilence, { present }: Moment): Problem | undefined =>
  present.find(({ key }) => key === silence.key) ?? present.find((problem) => shareKey(silence, problem));

/** True if the acknowledged problem has closed, or has become clearly worse since it was acknowledged. */
function hasAcknowledgementEnded(silence: StoredSilence, moment: Moment): boolean {
  const { baseline } = silence;
  const stored = moment.state.open.find(({ key }) => key === silence.key);
  if (stored === undefined || baseline === undefined || !isSameProblem(stored, baseline)) return true;
  const problem = findCurrentProblem(silence, moment);
  return problem !== undefined && hasOutgrown(problem, silence, moment.nowUnixMs);
}

/** True if a symptom that was marked as expected has spread to another route, or has become clearly worse. */
function hasExpectationEnded(silence: StoredSilence, moment: Moment): boolean {
  const { state, nowUnixMs } = moment;
  const problem = findCurrentProblem(silence, moment);
  if (problem === undefined) return false;
  if (hasSpread(problem, silence)) return true;
  const stored = state.open.find(({ key }) => key === problem.key);
  if (stored === undefined || !hasOutgrown(problem, silence, nowUnixMs)) return false;
  // Growth ends the silence only if every symptom that the problem has ever had is expected. Otherwise the growth may
  // be due to an unexpected symptom.
  const expectations = state.silences.filter((other) => other.kind === 'expected' && shareKey(other, problem));
  const covering = listSilencesIfAllCovered(stored, expectations);
  const isAmongCovering = covering.some(({ id }) => id === silence.id);
  return isAmongCovering && covering.every((other) => hasOutgrown(problem, other, nowUnixMs));
}
