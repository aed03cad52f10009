/** This file decides how the calls to a target fail: with which error, at which step, and for which of the callers. */
import type { Failures } from '@muster/contracts';
import {
  findLargestGroup,
  countFailuresOrStreak,
  preferUnreachedCalls,
  sumBy,
  keepCallsToSameServers,
} from '../ledger/window.js';
import { MINOR_SHARE, ORDINARY_SHARE } from '../policy/index.js';
import type { Calls, Target } from './targets.js';

export interface TargetState {
  /**
   * True if other services, or most members, still get their answers, so that the target as a whole is not to blame.
   */
  readonly isPartial: boolean;
  /** True if the calls wait for an answer or for a pooled connection, rather than get an error from the target. */
  readonly isWaiting: boolean;
  /** True if the calls wait for a long time, but still complete. */
  readonly isSlow: boolean;
}

export const countCallingMembers = (calls: readonly Calls[]): number => new Set(calls.map(({ from }) => from)).size;

export const listCallingServices = (calls: readonly Calls[]): string[] =>
  [...new Set(calls.map(({ from }) => from.service))].sort();

/**
 * Returns the failure whose code is reported by the most members. Members are counted rather than failures, so that the
 * figures of a single member cannot decide the result.
 */
export function findCommonestFailure(calls: readonly Pick<Calls, 'failures'>[]): Failures | undefined {
  if (calls.length <= 1) return calls[0]?.failures;
  const mostFailedFirst = calls
    .map(({ failures }) => failures)
    .filter((failures) => failures !== undefined)
    .sort((a, b) => countFailuresOrStreak(b) - countFailuresOrStreak(a));
  return findLargestGroup(mostFailedFirst, ({ code }) => code)[0];
}

/**
 * Returns the step, such as `lookup` or `connect`, at which most of the calls fail or wait. The result is empty if the
 * calls get as far as waiting for the answer.
 */
export function findFailingStep(calls: readonly Calls[]): string {
  const steps = calls.map(({ step = '' }) => step);
  return findLargestGroup(steps, (step) => step)[0] ?? '';
}

/**
 * True if the report counts connections rather than calls. That is the case if the agent does not know the driver, or
 * if the member only consumes from Kafka.
 */
export function isConnections({ to, overdue, slow, failures }: Calls): boolean {
  if (to.startsWith('tcp:')) return true;
  const showsSends = (overdue ?? slow) !== undefined || failures?.topic !== undefined;
  return to.startsWith('kafka:') && !showsSends;
}

/**
 * Lists the services whose calls to the target currently succeed. Kafka clients are never listed, because the report of
 * a Kafka client may only mean that the client is connected.
 */
export function listSucceedingServices(target: Target): string[] {
  const calls = keepCallsToSameServers(target.calls, target.failing);
  const troubledServices = listCallingServices([...target.failing, ...calls.filter(showsTrouble)]);
  const activeServices = listCallingServices(
    calls.filter((call) => hasRecentCalls(call) && !call.to.startsWith('kafka:')),
  );
  return activeServices.filter((service) => !troubledServices.includes(service));
}

const hasRecentCalls = ({ n, old }: Calls): boolean => n > 0 && !old;

function showsTrouble({ n, overdue, slow, failures }: Calls): boolean {
  const failsOften = (failures?.failed ?? 0) > ORDINARY_SHARE * n;
  return Boolean(overdue || slow || failures?.streak) || failsOften;
}

/**
 * Returns the error to show for a target whose calls fail or wait. Returns undefined if the slow calls far outnumber
 * the calls that ended with an error, because those few errors are then everyday errors.
 */
export function findErrorToShow(failing: readonly Calls[]): Failures | undefined {
  const hasRelevantError = ({ failures, slow = 0 }: Calls): boolean =>
    failures?.failed === 0 || countFailuresOrStreak(failures) >= ORDINARY_SHARE * slow;
  return findCommonestFailure(preferUnreachedCalls(failing).filter(hasRelevantError));
}

/** True if calls still complete, and the overdue calls are no more than the calls that wait for a pooled connection. */
export const isAnswered = ({ n, old, overdue = 0, queued = 0 }: Calls): boolean =>
  n > 0 && overdue <= (old ? 0 : queued);

export function computeTargetState(target: Target): TargetState {
  const error = findErrorToShow(target.failing);
  return {
    isPartial: failsOnlyForSome(target),
    isWaiting: error === undefined || error.code === 'pool-timeout',
    isSlow: error === undefined && target.failing.every(isAnswered),
  };
}

function failsOnlyForSome(target: Target): boolean {
  const { failing } = target;
  // The last seconds hold too few of such calls to say whose succeed.
  if (failing.some(({ isGradual }) => isGradual)) return false;
  const calls = keepCallsToSameServers(target.calls, failing);
  const faultless = calls.filter((call) => hasRecentCalls(call) && !call.overdue && !call.slow && !call.failures);
  if (faultless.length > calls.length / 2) return true;
  const failsForSeveralServices = listCallingServices(failing).length > 1;
  return !failsForSeveralServices && listSucceedingServices(target).length > 0 && doOthersFailFarLess(calls, failing);
}

/** True if the other services fail much less often than the failing service, and are not just below the threshold. */
function doOthersFailFarLess(calls: readonly Calls[], failing: readonly Calls[]): boolean {
  const failingServices = listCallingServices(failing);
  const otherCalls = calls.filter(({ from }) => !failingServices.includes(from.service));
  return computeTroubledShare(otherCalls) < MINOR_SHARE * Math.min(1, computeTroubledShare(failing));
}

function computeTroubledShare(calls: readonly Calls[]): number {
  const troubledCount = sumBy(
    calls,
    ({ failures, overdue = 0, slow = overdue }) => slow + countFailuresOrStreak(failures),
  );
  const endedCount = sumBy(calls, ({ n }) => n);
  return troubledCount / Math.max(1, endedCount);
}
