/**
 * Tracks what has lately been true of a problem, so that notifications follow lasting changes and ignore flicker.
 *
 * A condition begins when an evaluation first sees it. The condition stands until no evaluation has seen it for a
 * waiting period, the calm time, and then the condition has ended. If an ended condition is seen again, it begins anew,
 * and its next calm time is twice as long as the pause was. A condition that flaps therefore soon stops ending, and
 * causes no more messages.
 */
import type { Problem, ProblemSymptom } from '@muster/contracts';
import { CALM_TIMES_MAX, FLAPS_FROM_RETURNS, RISING_MS, UNFOLDING_MS, WINDOW_MS } from '@muster/reports';
import { isPage } from '../severity/severity.js';
import { type Repair, findRepair } from '../input/fault.js';
import type { Culprit, TrackingFields } from '../verdict/verdict.js';
import type { LossTrend, ShareSample, Size } from './growth.js';
import { isSymptomAmong, listSymptomIds } from './symptom-ids.js';

/**
 * A condition is one statement about a problem that is tracked over time: that the problem is critical, needs a certain
 * repair, has a certain culprit, came with a worse release, or shows a certain symptom.
 */
export interface Condition {
  readonly id: string;
  /** The time at which the condition began. If the condition ends and begins again, it gets a later time. */
  readonly sinceUnixMs: number;
  /** The time at which evaluations stopped seeing the condition. The field is absent while the condition is seen. */
  readonly goneAtUnixMs?: number;
  readonly hasEnded?: true;
  /**
   * The longest recent time for which the condition was gone before it began again. The field is absent until the
   * condition has ended and begun again.
   */
  readonly pauseMs?: number;
  /**
   * Counts how often the problem became critical again before its improvement had been announced, and holds
   * the time of the latest such return. Only the condition `paging` has this field. Counting stops once the
   * problem is known to flap.
   */
  readonly dampedReturns?: { readonly count: number; readonly atUnixMs: number };
  /**
   * All ids that the tracked symptom has had. A symptom gets new ids when its routes or the line of its error change.
   */
  readonly symptomIds?: readonly string[];
}

/** The largest size that a problem has had during one measuring period of several minutes. */
export interface Peak {
  readonly sinceUnixMs: number;
  readonly untilUnixMs: number;
  readonly size: Size;
}

/** A problem with additional fields that only coordinators read. */
export interface TrackedProblem extends Problem, TrackingFields {
  readonly conditions?: readonly Condition[];
  /** The largest recent size of the problem. The leader keeps this value in memory, and never stores it. */
  readonly peak?: Peak;
  /**
   * The problem's share of failed requests at each of the latest evaluations. The leader keeps these only in memory.
   */
  readonly recentShares?: readonly ShareSample[];
  /** Says whether the loss has lately grown. The leader keeps this value only in memory. */
  readonly lossTrend?: LossTrend;
  /** The onset of the leading cause. The leader keeps this value only in memory. */
  readonly causeSinceUnixMs?: number;
  /** `lostWork` and `lastedMs` hold only while the problem has this closing time, because it may have resumed since. */
  readonly totalsAtUnixMs?: number | undefined;
  /** How much work suffered when the stored figures were taken. See `peaks.ts`. */
  readonly peakVolume?: number;
}

export interface TrackingContext {
  readonly nowUnixMs: number;
  readonly closeAfterMs: number;
  /** The time from which a newly missing condition counts as gone. The default is the current time. */
  readonly unseenSinceUnixMs?: number | undefined;
  /** While this is true, the problem does not stop being critical, because it may be critical again in a moment. */
  readonly isLossGrowing?: boolean;
}

/** The id of the condition which states that a problem is critical. */
export const PAGING = 'paging';
/** This condition names no version, because a further release with the same fault is no news. */
export const WORSE_RELEASE = 'worse-release';

/** The maximum number of conditions kept for one problem. A problem shows at most about 20 at the same time. */
const CONDITIONS_MAX = 50;
/**
 * The maximum number of ids kept for one symptom. It suffices for a dozen deployments that move the line of an error.
 */
const SYMPTOM_IDS_MAX = 50;

/**
 * Returns the lowest share of failed requests in the last seconds. Growth is judged by this value, because the current
 * share jumps for a moment when members are replaced.
 */
export const computeLastingShare = ({ failedShare = 0, recentShares = [] }: TrackedProblem): number =>
  Math.min(failedShare, ...recentShares.map(({ share }) => share));

/** Returns the largest share that the problem loses of a service's requests, or of one series' good work. */
export const measureLoss = ({ failedShare = 0, lostShare = 0 }: Problem & TrackingFields): number =>
  Math.max(failedShare, lostShare);

/** Returns the problem without the fields that only coordinators read, so that it can be shown or sent to others. */
export const removeTrackingFields = ({
  conditions: _conditions,
  peak: _peak,
  recentShares: _recentShares,
  otherFaults: _otherFaults,
  culprit: _culprit,
  isReleaseWorse: _isReleaseWorse,
  crashedKeys: _crashedKeys,
  lostShare: _lostShare,
  failureIds: _failureIds,
  isPaused: _isPaused,
  lossTrend: _lossTrend,
  causeSinceUnixMs: _causeSinceUnixMs,
  peakVolume: _peakVolume,
  totalsAtUnixMs = -1,
  lostWork,
  lastedMs,
  endedAtUnixMs,
  ...problem
}: TrackedProblem): Problem =>
  totalsAtUnixMs === problem.closedAtUnixMs
    ? {
        ...problem,
        ...(lostWork && { lostWork }),
        ...(lastedMs !== undefined && { lastedMs, ...(endedAtUnixMs && { endedAtUnixMs }) }),
      }
    : problem;

export const buildRepairConditionId = (repair: Repair): string => `repair/${repair}`;
export const isRepairCondition = (id: string): boolean => id.startsWith('repair/');
export const buildCulpritConditionId = (culprit: Culprit): string => `culprit/${culprit}`;

/** Returns the id of the condition that already tracks this symptom, or a new id if no condition tracks it yet. */
export function chooseSymptomConditionId(symptom: ProblemSymptom, conditions: readonly Condition[]): string {
  const condition = conditions.find(
    ({ symptomIds }) => symptomIds !== undefined && isSymptomAmong(symptom, symptomIds),
  );
  return condition?.id ?? `symptom/${symptom.id}`;
}

/** Returns when the leading trouble began. That is the problem's start, unless it has joined an older problem. */
export function findLeadingStart(problem: TrackedProblem): number {
  const { symptoms: [leading, other] = [], conditions = [], openedAtUnixMs, causeSinceUnixMs = 0 } = problem;
  const leadingId = leading && chooseSymptomConditionId(leading, conditions);
  const { sinceUnixMs = 0 } = conditions.find(({ id }) => id === leadingId) ?? {};
  if (sinceUnixMs - openedAtUnixMs < UNFOLDING_MS) return openedAtUnixMs;
  // The failing routes of a service are one cause, whose onset may be that of an older symptom.
  const isOnsetOfOther = other !== undefined && causeSinceUnixMs - openedAtUnixMs < WINDOW_MS;
  return isOnsetOfOther ? sinceUnixMs : Math.max(openedAtUnixMs, Math.min(causeSinceUnixMs, sinceUnixMs));
}

/** Lists the repairs that the problem's faults call for. The repair for the leading fault comes first. */
export const listRepairs = ({ faultKind, otherFaults = [] }: TrackedProblem): Repair[] =>
  [faultKind, ...otherFaults].flatMap((fault) => findRepair(fault) ?? []);

/** Returns the problem's culprit. If none was judged, it is derived from the cause. */
export const readCulprit = ({ culprit, cause }: TrackedProblem): Culprit =>
  culprit ?? (cause?.kind === 'unknown' ? 'unknown' : 'source');

/**
 * Returns the problem's conditions after the current evaluation. `previous` is undefined for a new
 * problem, and for a problem that is stored without conditions. In both cases, the conditions count as
 * having begun when the problem opened.
 */
export function trackConditions(
  previous: readonly Condition[] | undefined,
  problem: TrackedProblem,
  context: TrackingContext,
): Condition[] {
  const seen = collectSeenConditions(problem, previous ?? []);
  const continued = (previous ?? []).flatMap((condition) => {
    const symptomIds = seen.get(condition.id);
    if (symptomIds === undefined) return markAsMissing(condition, context) ?? [];
    const counted = countDampedReturn(condition, problem, context);
    return addSymptomIds(markAsSeen(counted, context), symptomIds);
  });
  const sinceUnixMs = previous === undefined ? problem.openedAtUnixMs : context.nowUnixMs;
  const begun = [...seen]
    .filter(([id]) => continued.every((condition) => condition.id !== id))
    .map(([id, symptomIds]) => addSymptomIds({ id, sinceUnixMs }, symptomIds));
  return limitConditions([...continued, ...begun]);
}

/**
 * Returns the conditions that the problem shows now, as a map from condition id to symptom ids. The list of symptom ids
 * is empty for a condition that is not about a symptom.
 */
function collectSeenConditions(
  problem: TrackedProblem,
  conditions: readonly Condition[],
): Map<string, readonly string[]> {
  // An evaluation that names no fault has too little evidence, which is no sign that the known fault is repaired.
  const presumed = conditions.filter(
    ({ id, hasEnded }) => problem.faultKind === undefined && isRepairCondition(id) && !hasEnded,
  );
  const ids = [
    ...presumed.map(({ id }) => id),
    ...(isPage(problem.severity) ? [PAGING] : []),
    ...listRepairs(problem).map(buildRepairConditionId),
    buildCulpritConditionId(readCulprit(problem)),
    ...(problem.isReleaseWorse ? [WORSE_RELEASE] : []),
  ];
  const seen = new Map<string, readonly string[]>(ids.map((id) => [id, []]));
  for (const symptom of problem.symptoms ?? []) {
    const id = chooseSymptomConditionId(symptom, conditions);
    seen.set(id, [...(seen.get(id) ?? []), ...listSymptomIds(symptom)]);
  }
  return seen;
}

/**
 * Counts the case that a problem becomes critical again while the announcement of its improvement is still held back.
 * Such a return normally sends no new page, but it is counted because it must still end an acknowledgement.
 */
function countDampedReturn(condition: Condition, problem: TrackedProblem, context: TrackingContext): Condition {
  if (condition.id !== PAGING || condition.hasEnded) return condition;
  const { nowUnixMs, closeAfterMs, unseenSinceUnixMs = nowUnixMs } = context;
  const goneMs = nowUnixMs - (condition.goneAtUnixMs ?? unseenSinceUnixMs);
  const wasGoneLongEnough = goneMs > 0 && goneMs >= closeAfterMs;
  if (!wasGoneLongEnough) return condition;
  // The problem's own count of returns may be higher, because it includes returns from before the problem opened.
  const count = Math.max((condition.dampedReturns?.count ?? 0) + 1, problem.returns?.count ?? 0);
  if (count > FLAPS_FROM_RETURNS) return condition;
  return { ...condition, dampedReturns: { count, atUnixMs: nowUnixMs } };
}

/**
 * Updates a condition that the current evaluation sees. If the condition had ended, it begins anew with a later time.
 */
function markAsSeen(condition: Condition, { nowUnixMs, closeAfterMs }: TrackingContext): Condition {
  const { goneAtUnixMs, hasEnded, ...standing } = condition;
  if (goneAtUnixMs === undefined) return condition;
  if (!hasEnded) return standing;
  const pauseMs = Math.round(Math.abs(nowUnixMs - goneAtUnixMs));
  // The new beginning must be later than the old beginning, even if the clock has been set back.
  const sinceUnixMs = Math.max(nowUnixMs, condition.sinceUnixMs + 1);
  const isFlapping = pauseMs < computeReturnWindowMs(closeAfterMs);
  if (isFlapping) return { ...standing, sinceUnixMs, pauseMs: Math.max(pauseMs, condition.pauseMs ?? 0) };
  const { dampedReturns: _dampedReturns, ...withoutReturns } = standing;
  return { ...withoutReturns, sinceUnixMs, pauseMs: 0 };
}

/**
 * Updates a condition that the current evaluation does not see. Returns undefined if the condition has been gone so
 * long that it can be forgotten.
 */
function markAsMissing(condition: Condition, context: TrackingContext): Condition | undefined {
  const { nowUnixMs, closeAfterMs, unseenSinceUnixMs = nowUnixMs } = context;
  const { goneAtUnixMs = unseenSinceUnixMs } = condition;
  const goneMs = Math.abs(nowUnixMs - goneAtUnixMs);
  if (!condition.hasEnded) {
    const mayReturn = condition.id === PAGING && context.isLossGrowing === true;
    const endsNow = !mayReturn && goneMs >= computeCalmMs(condition, closeAfterMs);
    return { ...condition, goneAtUnixMs, ...(endsNow && { hasEnded: true }) };
  }
  // The condition `paging` is never forgotten, because it is needed to give each later page an identity of its own.
  const isKept = condition.id === PAGING || goneMs < computeReturnWindowMs(closeAfterMs);
  return isKept ? condition : undefined;
}

/** Returns how long a condition must go unseen before it counts as ended. */
function computeCalmMs({ id, pauseMs = 0 }: Condition, closeAfterMs: number): number {
  // The condition that a repair is needed ends sooner than other conditions. If a fault gives way to another fault and
  // then returns, it thus counts as new soon enough to page again.
  const leastMs = isRepairCondition(id) ? RISING_MS.from : closeAfterMs;
  return Math.max(leastMs, computeDampedCalmMs(pauseMs, closeAfterMs));
}

/**
 * Returns how long trouble that has returned before must stay away to count as over. That time is twice the earlier
 * pause, up to a limit.
 */
export const computeDampedCalmMs = (pauseMs: number, closeAfterMs: number): number =>
  Math.min(2 * pauseMs, CALM_TIMES_MAX * closeAfterMs);

/** Returns the time within which returning trouble counts as flapping. Trouble that returns later counts as new. */
export const computeReturnWindowMs = (closeAfterMs: number): number => (CALM_TIMES_MAX * closeAfterMs) / 2;

function addSymptomIds(condition: Condition, symptomIds: readonly string[]): Condition {
  const knownIds = condition.symptomIds ?? [];
  if (symptomIds.every((id) => knownIds.includes(id))) return condition;
  const earlierIds = knownIds.filter((id) => !symptomIds.includes(id));
  return { ...condition, symptomIds: [...new Set([...earlierIds, ...symptomIds])].slice(-SYMPTOM_IDS_MAX) };
}

/**
 * If a problem has too many conditions, drops the conditions that have been gone longest. `paging` is never dropped.
 */
function limitConditions(conditions: Condition[]): Condition[] {
  const excess = conditions.length - CONDITIONS_MAX;
  if (excess <= 0) return conditions;
  const forgotten = conditions
    .filter(({ id, goneAtUnixMs }) => id !== PAGING && goneAtUnixMs !== undefined)
    .sort((a, b) => (a.goneAtUnixMs ?? 0) - (b.goneAtUnixMs ?? 0))
    .slice(0, excess);
  return conditions.filter((condition) => !forgotten.includes(condition));
}

/**
 * Returns the conditions in the form in which they are stored. A condition that is missing but has not ended is stored
 * as if it were still seen, so that flicker causes no writes to the Raft log.
 */
export const prepareConditionsForStorage = (conditions: readonly Condition[]): Condition[] =>
  conditions.map((condition) => {
    const { goneAtUnixMs: _goneAtUnixMs, ...standing } = condition;
    return condition.hasEnded ? condition : standing;
  });

/**
 * True if, compared with the stored conditions, a condition has begun, ended or returned, or a symptom has a new id.
 */
export const haveConditionsChanged = (
  stored: readonly Condition[] | undefined,
  current: readonly Condition[],
): boolean =>
  stored?.length !== current.length || current.some((condition, index) => !isUnchanged(stored[index], condition));

function isUnchanged(stored: Condition | undefined, current: Condition): boolean {
  if (stored?.id !== current.id) return false;
  return (
    stored.sinceUnixMs === current.sinceUnixMs &&
    stored.hasEnded === current.hasEnded &&
    stored.dampedReturns?.count === current.dampedReturns?.count &&
    stored.symptomIds?.join() === current.symptomIds?.join()
  );
}
