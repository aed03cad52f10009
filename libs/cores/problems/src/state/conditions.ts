/**
 * Tracks what is lately true of a problem, so that notifications follow lasting changes and ignore flicker.
 *
 * A condition is one such statement: that the problem is critical, needs a certain repair, has a certain culprit, or
 * has a certain symptom. It begins when it is first seen. It stands until it has not been seen for its calm time, and
 * then it has ended. If it is seen again after that, it begins anew, and its next calm time is twice the pause. So a
 * condition that flaps soon stands for good, and causes no more messages.
 */
import type { Problem, ProblemSymptom } from '@muster/contracts';
import { CALM_TIMES_MAX, FAULT_LASTS_MS, FLAPS_FROM_RETURNS } from '@muster/reports';
import { isPage } from '../severity/severity.js';
import { type Repair, repairOf } from '../verdict/fault.js';
import type { Culprit, Faults } from '../verdict/of-causes.js';
import type { ShareSample, Size } from './growth.js';
import { idsOfSymptom, isSymptomAmong } from './symptom-ids.js';

export interface Condition {
  readonly id: string;
  /** When it began. A condition that begins anew has a later time, by which a receiver's log tells the two apart. */
  readonly sinceUnixMs: number;
  /** When it was first missed. It is absent while the condition is seen, and is stored only once that has ended. */
  readonly goneAtUnixMs?: number;
  readonly hasEnded?: true;
  /** Its longest recent pause. It is absent if the condition has never ended and begun anew. */
  readonly pauseMs?: number;
  /**
   * How often the problem has become critical again while its good news was held back, and when it last did. Only the
   * condition `paging` has it, and the count stops once the problem is known to flap.
   */
  readonly dampedReturns?: { readonly count: number; readonly atUnixMs: number };
  /** For a symptom, all ids that it has had. They change with its routes and with the line of its error. */
  readonly symptomIds?: readonly string[];
}

/** A problem with the fields that only coordinators read. Releases up to 1.3 neither write nor read those. */
export interface TrackedProblem extends Problem, Partial<Omit<Faults, 'fault'>> {
  readonly conditions?: readonly Condition[];
  /** Its largest size in the current period of some minutes. Only the leader knows it, and does not store it. */
  readonly peak?: { readonly sinceUnixMs: number; readonly untilUnixMs: number; readonly size: Size };
  /** Its shares of failures in the last seconds. Only the leader knows them. */
  readonly recentShares?: readonly ShareSample[];
}

/** Only a share that has lasted counts as growth, because it jumps for a moment when members are replaced. */
export const lastingShareOf = ({ failedShare = 0, recentShares = [] }: TrackedProblem): number =>
  Math.min(failedShare, ...recentShares.map(({ share }) => share));

export const withoutTracking = ({
  conditions: _conditions,
  peak: _peak,
  recentShares: _recentShares,
  otherFaults: _otherFaults,
  culprit: _culprit,
  ...problem
}: TrackedProblem): Problem => problem;

/** The id of the condition that the problem is critical. */
export const PAGING = 'paging';
export const repairConditionId = (repair: Repair): string => `repair/${repair}`;
export const isRepairCondition = (id: string): boolean => id.startsWith('repair/');
export const culpritConditionId = (culprit: Culprit): string => `culprit/${culprit}`;

export const findSymptomCondition = (
  symptom: ProblemSymptom,
  conditions: readonly Condition[],
): Condition | undefined =>
  conditions.find(({ symptomIds }) => symptomIds !== undefined && isSymptomAmong(symptom, symptomIds));

export const symptomConditionId = (symptom: ProblemSymptom, conditions: readonly Condition[]): string =>
  findSymptomCondition(symptom, conditions)?.id ?? `symptom/${symptom.id}`;

/** The leading fault comes first. */
export const repairsOf = ({ faultKind, otherFaults = [] }: TrackedProblem): Repair[] =>
  [faultKind, ...otherFaults].flatMap((fault) => repairOf(fault) ?? []);

/** A problem that release 1.3 has stored says only whether its cause is known. */
export const culpritOf = ({ culprit, cause }: TrackedProblem): Culprit =>
  culprit ?? (cause?.kind === 'unknown' ? 'unknown' : 'source');

/** Beyond this number, the conditions that were gone first are forgotten. A problem shows about 20 at a time at most. */
const CONDITIONS_MAX = 50;
/** This holds the ids of a symptom on all its routes, through a dozen releases that move its line. */
const SYMPTOM_IDS_MAX = 50;

export interface Tracking {
  readonly nowUnixMs: number;
  readonly closeAfterMs: number;
  /** When a condition that is missed for the first time was last possible to see. Default: now. */
  readonly unseenSinceUnixMs?: number | undefined;
}

/**
 * Returns the conditions after this evaluation. `before` is absent for a new problem, and for one that an older release
 * has stored. Its conditions then count from its opening.
 */
export function trackConditions(
  before: readonly Condition[] | undefined,
  problem: TrackedProblem,
  tracking: Tracking,
): Condition[] {
  const seen = listSeen(problem, before ?? []);
  const continued = (before ?? []).flatMap((condition) => {
    const symptomIds = seen.get(condition.id);
    return symptomIds === undefined
      ? missCondition(condition, tracking)
      : seeCondition(countDampedReturn(condition, problem, tracking), symptomIds, tracking);
  });
  const sinceUnixMs = before === undefined ? problem.openedAtUnixMs : tracking.nowUnixMs;
  const begun = [...seen]
    .filter(([id]) => continued.every((condition) => condition.id !== id))
    .map(([id, symptomIds]) => withSymptomIds({ id, sinceUnixMs }, symptomIds));
  return withinLimit([...continued, ...begun]);
}

/** Maps the id of each condition that the problem shows now to its symptom ids, which are empty for the other kinds. */
function listSeen(problem: TrackedProblem, conditions: readonly Condition[]): Map<string, readonly string[]> {
  const ids = [
    ...(isPage(problem.severity) ? [PAGING] : []),
    ...repairsOf(problem).map(repairConditionId),
    culpritConditionId(culpritOf(problem)),
  ];
  const seen = new Map<string, readonly string[]>(ids.map((id) => [id, []]));
  for (const symptom of problem.symptoms ?? []) {
    const id = symptomConditionId(symptom, conditions);
    seen.set(id, [...(seen.get(id) ?? []), ...idsOfSymptom(symptom)]);
  }
  return seen;
}

/** A return that is damped begins no condition anew. It is counted, because it must still end an acknowledgement. */
function countDampedReturn(condition: Condition, problem: TrackedProblem, tracking: Tracking): Condition {
  const { nowUnixMs, closeAfterMs, unseenSinceUnixMs = nowUnixMs } = tracking;
  const { id, hasEnded, dampedReturns, goneAtUnixMs = unseenSinceUnixMs } = condition;
  const goneMs = nowUnixMs - goneAtUnixMs;
  const isDampedReturn = id === PAGING && !hasEnded && goneMs > 0 && goneMs >= closeAfterMs;
  // The problem's own returns include this one, and those from before it opened.
  const count = Math.max((dampedReturns?.count ?? 0) + 1, problem.returns?.count ?? 0);
  if (!isDampedReturn || count > FLAPS_FROM_RETURNS) return condition;
  return { ...condition, dampedReturns: { count, atUnixMs: nowUnixMs } };
}

function seeCondition(condition: Condition, symptomIds: readonly string[], tracking: Tracking): Condition {
  const { goneAtUnixMs, hasEnded, ...standing } = condition;
  if (goneAtUnixMs === undefined) return withSymptomIds(condition, symptomIds);
  if (!hasEnded) return withSymptomIds(standing, symptomIds);
  const { nowUnixMs, closeAfterMs } = tracking;
  const pauseMs = Math.round(Math.abs(nowUnixMs - goneAtUnixMs));
  const isFlapping = pauseMs < returnWindowMsOf(closeAfterMs);
  const { dampedReturns: _dampedReturns, ...withoutReturns } = standing;
  const begunAnew = {
    ...(isFlapping ? standing : withoutReturns),
    // The clock may have been set back, and a later beginning must still have a later time.
    sinceUnixMs: Math.max(nowUnixMs, condition.sinceUnixMs + 1),
    pauseMs: isFlapping ? Math.max(pauseMs, condition.pauseMs ?? 0) : 0,
  };
  return withSymptomIds(begunAnew, symptomIds);
}

/** Returns no condition if this one is forgotten. */
function missCondition(condition: Condition, tracking: Tracking): Condition | [] {
  const { nowUnixMs, closeAfterMs, unseenSinceUnixMs = nowUnixMs } = tracking;
  const { goneAtUnixMs = unseenSinceUnixMs } = condition;
  const goneMs = Math.abs(nowUnixMs - goneAtUnixMs);
  if (!condition.hasEnded)
    return { ...condition, goneAtUnixMs, ...(goneMs >= calmMsOf(condition, closeAfterMs) && { hasEnded: true }) };
  // That the problem was critical is never forgotten, because each later page needs an identity of its own.
  return condition.id === PAGING || goneMs < returnWindowMsOf(closeAfterMs) ? condition : [];
}

function calmMsOf({ id, pauseMs = 0 }: Condition, closeAfterMs: number): number {
  // A fault ends sooner than the other conditions, so that its return after another fault pages in time.
  const leastMs = isRepairCondition(id) ? FAULT_LASTS_MS : closeAfterMs;
  return Math.max(leastMs, dampedCalmMsOf(pauseMs, closeAfterMs));
}

/** How long trouble must stay away after it has once returned from a pause of this length. */
export const dampedCalmMsOf = (pauseMs: number, closeAfterMs: number): number =>
  Math.min(2 * pauseMs, CALM_TIMES_MAX * closeAfterMs);

/** Trouble that returns within this time flaps. Trouble that returns later is new. */
export const returnWindowMsOf = (closeAfterMs: number): number => (CALM_TIMES_MAX * closeAfterMs) / 2;

function withSymptomIds(condition: Condition, symptomIds: readonly string[]): Condition {
  const known = condition.symptomIds ?? [];
  if (symptomIds.every((id) => known.includes(id))) return condition;
  const earlier = known.filter((id) => !symptomIds.includes(id));
  return { ...condition, symptomIds: [...new Set([...earlier, ...symptomIds])].slice(-SYMPTOM_IDS_MAX) };
}

function withinLimit(conditions: Condition[]): Condition[] {
  const excess = conditions.length - CONDITIONS_MAX;
  if (excess <= 0) return conditions;
  const forgotten = conditions
    .filter(({ id, goneAtUnixMs }) => id !== PAGING && goneAtUnixMs !== undefined)
    .sort((a, b) => (a.goneAtUnixMs ?? 0) - (b.goneAtUnixMs ?? 0))
    .slice(0, excess);
  return conditions.filter((condition) => !forgotten.includes(condition));
}

/** A condition that is only missed is stored as if it were seen, so that flicker writes nothing to the Raft log. */
export const storedConditions = (conditions: readonly Condition[]): Condition[] =>
  conditions.map((condition) => {
    const { goneAtUnixMs: _goneAtUnixMs, ...standing } = condition;
    return condition.hasEnded ? condition : standing;
  });

/** Whether a condition has begun, ended or returned, or a symptom has a further id. */
export const haveConditionsChanged = (stored: readonly Condition[] | undefined, now: readonly Condition[]): boolean =>
  stored?.length !== now.length ||
  now.some(({ id, sinceUnixMs, hasEnded, dampedReturns, symptomIds }, index) => {
    const before = stored[index];
    const isSame = before?.id === id && before.sinceUnixMs === sinceUnixMs && before.hasEnded === hasEnded;
    return (
      !isSame ||
      before.dampedReturns?.count !== dampedReturns?.count ||
      before.symptomIds?.join() !== symptomIds?.join()
    );
  });
