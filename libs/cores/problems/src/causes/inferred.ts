/**
 * Guesses from figures which calls a route has failed on, where its agent has seen no link: agents up to 1.1, swallowed
 * errors before Node 24, and work behind a circuit breaker. It is frozen: a wrong link is mended in the agent.
 */
import type { RouteReport } from '@muster/contracts';
import { type Calls, failureCountOf, quotes, sumOf } from '@muster/reports';
import { hasWaited, isBug, isPassedOn } from '../find/errors.js';
import { countOf, failedOf, type MemberEdge, slowOf } from './edges.js';

/** Shares of failing calls. Below `notable` they are ordinary errors. From `most` on they explain any error text. */
const SHARE = { notable: 0.1, most: 0.5 };
const TOGETHER_MS = 10_000;

/** The calls must fail at least half as often as the route, or all of them must: a circuit breaker lets few through. */
export function inferredFor(
  route: RouteReport,
  all: readonly RouteReport[],
  own: readonly MemberEdge[],
  troubled: ReadonlySet<string>,
): MemberEdge[] {
  const { failures } = route;
  const [isWait, isCall] = [hasWaited(failures), hasWaited(failures) || isPassedOn(failures)];
  const text = failures.class === undefined ? failures.error : undefined;
  const failed = failures.failed || failureCountOf(failures);
  const mayHaveWaited =
    isWait || failures.error === undefined || (failures.class === 'other' && failures.via === undefined);
  const badOf = ({ calls }: MemberEdge): number => failedOf(calls) + (mayHaveWaited ? slowOf(calls) : 0);
  const fitting = own.filter((one) => {
    const { edge, calls } = one;
    if (badOf(one) === 0) return false;
    const isConfirmed = troubled.has(edge.target.key) || edge.isFailing || (calls.failures?.streak ?? 0) >= 3;
    const share = isConfirmed ? 1 : badOf(one) / countOf(calls);
    if (quotes(text, calls.failures)) return share >= SHARE.notable;
    // A call that fails at once keeps nobody waiting.
    if (isWait && slowOf(calls) === 0 && calls.ms < 100 && !(calls.failures && hasWaited(calls.failures))) return false;
    if (isCall) return share >= SHARE.notable || (edge.target.service !== null && badOf(one) >= failed);
    const isEnough =
      share >= SHARE.most || (badOf(one) >= 0.8 * failed && (share >= SHARE.notable || edge.target.service !== null));
    return isEnough && beganTogether(route, calls) && (!isBug(failures) || isUncheckedAnswer(route, calls));
  });
  const quoted = fitting.filter(({ calls }) => quotes(text, calls.failures));
  const best = quoted.length > 0 ? quoted : fitting;
  const bad = sumOf(best, badOf);
  // An application's own error message needs a failed call for nearly every request that ends with it.
  const isOwnError = !isCall && quoted.length === 0 && failures.error !== undefined;
  if (isOwnError && bad < 0.8 * sumOf(all, (one) => (isAlike(one, route) ? one.failures.failed : 0)) - 2) return [];
  if (bad < failed / 2) return best.filter(({ edge, calls }) => edge.isFailing && isTotal(calls));
  return best.filter((one) => badOf(one) >= Math.min(failed / 4, bad / best.length));
}

const isAlike = ({ failures: a }: RouteReport, { failures: b }: RouteReport): boolean =>
  a.class === undefined ? a.error === b.error : a.class === b.class && a.code === b.code && a.at === b.at;

const isTotal = ({ n, failures }: Pick<Calls, 'n' | 'failures'>): boolean => (failures?.streak ?? 0) >= Math.max(3, n);

/**
 * Whether route and calls began to fail at about the same time. Only a streak has a known start, and a rarely used
 * route shows its failures late.
 */
function beganTogether(route: RouteReport, calls: Calls): boolean {
  const { streak, streakMs, failed } = route.failures;
  if (calls.failures === undefined || streak < Math.max(3, failed) || calls.failures.streak < calls.failures.failed)
    return true;
  return Math.abs(streakMs - calls.failures.streakMs) <= TOGETHER_MS + (5 * streakMs) / streak;
}

/** `fetch` does not throw for an error status, so a program that reads the body anyway fails once for each such answer. */
const isUncheckedAnswer = ({ failures }: RouteReport, calls: Calls): boolean =>
  /^5\d\d$/.test(calls.failures?.code ?? '') &&
  Math.abs(failures.failed - (calls.failures?.failed ?? 0)) <= failures.failed / 20;
