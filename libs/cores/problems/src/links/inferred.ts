/**
 * Guesses from figures which calls a route has failed on, where its agent has seen no link: agents up to 1.1, swallowed
 * errors before Node 24, and work behind a circuit breaker. It is frozen: a wrong link is mended in the agent.
 */
import { type Calls, CLEAR_SHARE, failureCountOf, ORDINARY_SHARE, sumOf, WINDOW_MS } from '@muster/reports';
import { hasWaited, isBug, isErrorStatus, isPassedOn } from '../input/errors.js';
import { repeatsError, unclassifiedErrorOf } from '../input/prose.js';
import { callCountOf, failedCallsOf, slowCallsOf } from '../symptoms/of-calls.js';
import type { WorkSymptom } from '../symptoms/symptom.js';
import type { MemberCalls } from './graph.js';

/** The calls must fail at least half as often as the route, or all of them must: a circuit breaker lets few through. */
export function inferredFor(
  route: WorkSymptom,
  all: readonly WorkSymptom[],
  own: readonly MemberCalls[],
  isTroubled: (key: string) => boolean,
): MemberCalls[] {
  const { failures } = route;
  const [isWait, isCall] = [hasWaited(failures), hasWaited(failures) || isPassedOn(failures)];
  const failed = failures.failed || failureCountOf(failures);
  const mayHaveWaited =
    isWait || failures.error === undefined || (failures.class === 'other' && failures.via === undefined);
  const badOf = ({ calls }: MemberCalls): number => failedCallsOf(calls) + (mayHaveWaited ? slowCallsOf(calls) : 0);
  const fitting = own.filter((one) => {
    const { symptom, calls } = one;
    if (badOf(one) === 0) return false;
    const isConfirmed = isTroubled(symptom.target.key) || symptom.isFailing || (calls.failures?.streak ?? 0) >= 3;
    const share = isConfirmed ? 1 : badOf(one) / callCountOf(calls);
    if (repeatsError(failures, calls.failures)) return share >= ORDINARY_SHARE;
    // A call that fails at once keeps nobody waiting.
    if (isWait && slowCallsOf(calls) === 0 && calls.ms < 100 && !(calls.failures && hasWaited(calls.failures)))
      return false;
    if (isCall) return share >= ORDINARY_SHARE || (symptom.target.service !== null && badOf(one) >= failed);
    const isEnough =
      share >= 1 / 2 || (badOf(one) >= 0.8 * failed && (share >= ORDINARY_SHARE || symptom.target.service !== null));
    return isEnough && beganTogether(route, calls) && (!isBug(failures) || isUncheckedAnswer(route, calls));
  });
  const quoted = fitting.filter(({ calls }) => repeatsError(failures, calls.failures));
  const best = quoted.length > 0 ? quoted : fitting;
  const bad = sumOf(best, badOf);
  // An application's own error message needs a failed call for nearly every request that ends with it.
  const isOwnError = !isCall && quoted.length === 0 && failures.error !== undefined;
  if (isOwnError && bad < 0.8 * sumOf(all, (one) => (isAlike(one, route) ? one.failures.failed : 0)) - 2) return [];
  if (bad < failed / 2) return best.filter(({ symptom, calls }) => symptom.isFailing && isTotal(calls));
  return best.filter((one) => badOf(one) >= Math.min(CLEAR_SHARE * failed, bad / best.length));
}

const isAlike = ({ failures: a }: WorkSymptom, { failures: b }: WorkSymptom): boolean =>
  a.class === undefined
    ? unclassifiedErrorOf(a) === unclassifiedErrorOf(b)
    : a.class === b.class && a.code === b.code && a.at === b.at;

const isTotal = ({ n, failures }: Pick<Calls, 'n' | 'failures'>): boolean => (failures?.streak ?? 0) >= Math.max(3, n);

/**
 * Whether route and calls began to fail at about the same time. Only a streak has a known start, and a rarely used
 * route shows its failures late.
 */
function beganTogether(route: WorkSymptom, calls: Calls): boolean {
  const { streak, streakMs, failed } = route.failures;
  if (calls.failures === undefined || streak < Math.max(3, failed) || calls.failures.streak < calls.failures.failed)
    return true;
  return Math.abs(streakMs - calls.failures.streakMs) <= WINDOW_MS + (5 * streakMs) / streak;
}

/** `fetch` does not throw for an error status, so a program that reads the body anyway fails once for each such answer. */
const isUncheckedAnswer = ({ failures }: WorkSymptom, calls: Calls): boolean =>
  isErrorStatus(calls.failures) && Math.abs(failures.failed - (calls.failures?.failed ?? 0)) <= failures.failed / 20;
