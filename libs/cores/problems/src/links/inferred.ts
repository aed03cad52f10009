/**
 * Guesses from the figures which calls a route has failed on, when the agent has not observed that. This is
 * needed for swallowed errors before Node 24, and for requests that a circuit
 * breaker fails without making the call.
 *
 * Do not extend these guesses. To correct a wrong link, make the agent report the right link.
 */
import type { Failures } from '@muster/contracts';
import { type Calls, CLEAR_SHARE, countFailuresOrStreak, ORDINARY_SHARE, sumBy, WINDOW_MS } from '@muster/reports';
import { hasWaited, isBug, isErrorStatus, isPassedOn } from '../input/errors.js';
import { countCalls, countRecentFailures, countSlowCalls } from '../symptoms/of-calls.js';
import type { WorkSymptom } from '../symptoms/loss.js';
import type { MemberCalls } from './graph.js';

/** This many failures in a row count as a streak, and no longer as chance. */
const STREAK_MIN = 3;
/**
 * Calls explain nearly all failures of a route if the number of failed or slow calls reaches this
 * share of the route's failures.
 */
const NEARLY_ALL_SHARE = 0.8;
/** Calls with a mean duration below this limit are too quick to have made a request time out. */
const QUICK_CALL_MS = 100;

const countWindowFailures = (failures: Failures): number => failures.failed || countFailuresOrStreak(failures);
const looksLikeCallFailure = (failures: Failures): boolean => hasWaited(failures) || isPassedOn(failures);

/**
 * Returns the calls of a member that probably make the route fail. `memberRoutes` holds all failing routes of the
 * member, and `hasTrouble` says whether a target is already known to be in trouble.
 */
export function inferFailedCalls(
  route: WorkSymptom,
  memberRoutes: readonly WorkSymptom[],
  memberCalls: readonly MemberCalls[],
  hasTrouble: (key: string) => boolean,
): MemberCalls[] {
  const { failures } = route;
  const fitting = memberCalls.filter((candidate) => couldExplain(candidate, route, hasTrouble));
  const badCount = sumBy(fitting, ({ calls }) => countBadCalls(calls, failures));
  // A route that fails with the application's own error message is linked to calls only if there are nearly as many
  // failed or slow calls as there are such errors.
  const isOwnError = !looksLikeCallFailure(failures) && failures.error !== undefined;
  if (isOwnError && badCount < NEARLY_ALL_SHARE * countSameErrors(route, memberRoutes) - 2) return [];
  // If the calls fail less than half as often as the route does, they explain the route only if every call fails. That
  // happens when a circuit breaker lets only a few calls through.
  const failedCount = countWindowFailures(failures);
  if (badCount < failedCount / 2) return fitting.filter(({ symptom, calls }) => symptom.isFailing && doAllFail(calls));
  const leastCount = Math.min(CLEAR_SHARE * failedCount, badCount / fitting.length);
  return fitting.filter(({ calls }) => countBadCalls(calls, failures) >= leastCount);
}

/**
 * Counts the calls that could have made the route fail. Slow calls count only if the route may have failed by waiting.
 */
function countBadCalls(calls: Calls, routeFailures: Failures): number {
  const isUnspecific =
    routeFailures.error === undefined || (routeFailures.class === 'other' && routeFailures.via === undefined);
  const mayHaveWaited = hasWaited(routeFailures) || isUnspecific;
  return countRecentFailures(calls) + (mayHaveWaited ? countSlowCalls(calls) : 0);
}

/** True if the calls fail often enough, and in the right way, to be a reason for the failures of the route. */
function couldExplain(
  { symptom, calls }: MemberCalls,
  route: WorkSymptom,
  hasTrouble: (key: string) => boolean,
): boolean {
  const { failures } = route;
  const badCount = countBadCalls(calls, failures);
  if (badCount === 0) return false;
  const isConfirmed =
    hasTrouble(symptom.target.key) || symptom.isFailing || (calls.failures?.streak ?? 0) >= STREAK_MIN;
  const badShare = isConfirmed ? 1 : badCount / countCalls(calls);
  const isAboveOrdinary = badShare >= ORDINARY_SHARE;
  // Calls that fail at once cannot explain a route that times out.
  if (hasWaited(failures) && doFailAtOnce(calls)) return false;

  const failedCount = countWindowFailures(failures);
  const isToService = symptom.target.service !== null;
  if (looksLikeCallFailure(failures)) return isAboveOrdinary || (isToService && badCount >= failedCount);
  const coversNearlyAll = badCount >= NEARLY_ALL_SHARE * failedCount;
  const isEnough = badShare >= 1 / 2 || (coversNearlyAll && (isAboveOrdinary || isToService));
  return isEnough && mayHaveBegunTogether(route, calls) && (!isBug(failures) || isUncheckedAnswer(route, calls));
}

function doFailAtOnce(calls: Calls): boolean {
  const haveTimedOut = calls.failures !== undefined && hasWaited(calls.failures);
  return countSlowCalls(calls) === 0 && calls.ms < QUICK_CALL_MS && !haveTimedOut;
}

const doAllFail = ({ n, failures }: Calls): boolean => (failures?.streak ?? 0) >= Math.max(STREAK_MIN, n);

const countSameErrors = (route: WorkSymptom, memberRoutes: readonly WorkSymptom[]): number =>
  sumBy(memberRoutes, ({ failures }) => (isSameError(failures, route.failures) ? failures.failed : 0));

function isSameError(a: Failures, b: Failures): boolean {
  return a.class === b.class && a.code === b.code && a.at === b.at;
}

/** False only if the route and the calls are known to have begun failing at clearly different times. */
function mayHaveBegunTogether(route: WorkSymptom, { failures: callFailures }: Calls): boolean {
  const { streak, streakMs, failed } = route.failures;
  // The start of the failures is known only if all failures are part of one unbroken streak.
  const isRouteStartKnown = streak >= Math.max(STREAK_MIN, failed);
  if (!isRouteStartKnown || callFailures === undefined || callFailures.streak < callFailures.failed) return true;
  // The tolerance grows by five times the gap between two requests, because a rarely used route shows failures late.
  const toleranceMs = WINDOW_MS + (5 * streakMs) / streak;
  return Math.abs(streakMs - callFailures.streakMs) <= toleranceMs;
}

/**
 * True if the route fails once for each error status that the calls receive. `fetch` does not throw for an error
 * status, so a program that reads the body without checking the status fails with what looks like its own bug.
 */
const isUncheckedAnswer = ({ failures }: WorkSymptom, calls: Calls): boolean =>
  isErrorStatus(calls.failures) && Math.abs(failures.failed - (calls.failures?.failed ?? 0)) <= failures.failed / 20;
