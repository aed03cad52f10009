/**
 * Which failing requests a member's own failing calls account for. Each member speaks only for itself, so one that lies
 * about its calls cannot explain away the failures of another.
 */
import type { RouteReport } from '@muster/contracts';
import { type Calls, failureCountOf, FAILURES_MIN, quotes, sumOf } from '@muster/reports';
import { hasWaited, isBug, isOwnFault, isPassedOn } from '../find/errors.js';
import { type Facts, freshReportOf, serviceKey, type Watched } from '../find/facts.js';
import { countOf, type Edge, failedOf, slowOf } from './edges.js';
import { type Link, MINOR_SHARE } from './graph.js';

export interface MemberEdge {
  readonly edge: Edge;
  readonly calls: Calls;
}

export interface Explained {
  readonly links: readonly Link[];
  /** By node id: the names of its routes that are accounted for. */
  readonly routes: ReadonlyMap<string, ReadonlySet<string>>;
}

/** Stands for all requests of a member that names no route. */
export const ANY_ROUTE = '';
/** Shares of failing calls. Below `notable` they are ordinary errors. From `most` on they explain any error text. */
const SHARE = { notable: 0.1, most: 0.5 };
const TOGETHER_MS = 10_000;

export const edgesByMember = (edges: readonly Edge[]): Map<Watched, MemberEdge[]> =>
  Map.groupBy(
    edges.flatMap((edge) => edge.calls.map((calls) => ({ edge, calls }))),
    ({ calls }) => calls.from,
  );

/** `troubled`: the keys that have a finding. */
export function explainByCalls(
  edges: readonly Edge[],
  byMember: ReadonlyMap<Watched, readonly MemberEdge[]>,
  facts: Facts,
  troubled: ReadonlySet<string>,
): Explained {
  const routes = new Map<string, Set<string>>();
  const byEdge = new Map<Edge, RouteReport[]>();
  for (const [member, own] of byMember) {
    const symptoms = symptomsOf(member, facts);
    for (const route of symptoms)
      for (const { edge } of accountingFor(route, symptoms, own, troubled)) {
        routes.set(member.nodeId, (routes.get(member.nodeId) ?? new Set<string>()).add(route.route));
        if (byEdge.get(edge)?.push(route) === undefined) byEdge.set(edge, [route]);
      }
  }
  const largest = new Map<string, number>();
  for (const { service, failed, slow } of byEdge.keys())
    largest.set(service, Math.max(largest.get(service) ?? 0, failed + slow));
  const links = edges.flatMap((edge): Link | [] => {
    const isMinor =
      !edge.isFailing &&
      !troubled.has(edge.target.key) &&
      edge.failed + edge.slow < MINOR_SHARE * (largest.get(edge.service) ?? 0);
    const isOrdinary =
      !troubled.has(serviceKey(edge.service)) && sumOf([...new Set(byEdge.get(edge))], failedOf) < FAILURES_MIN;
    const own = isMinor || isOrdinary ? undefined : byEdge.get(edge);
    const effect = own !== undefined ? 'fails' : edge.isWaiting ? 'waits' : 'none';
    if (effect === 'none' && !edge.isFailing) return [];
    return { from: serviceKey(edge.service), to: edge.target.key, effect, edge, routes: own ?? [] };
  });
  return { links, routes };
}

function symptomsOf(member: Watched, facts: Facts): readonly RouteReport[] {
  const report = freshReportOf(member, facts);
  if (report === undefined || report.routes.length > 0) return report?.routes ?? [];
  const { count, failed, status } = report.requests;
  const isSlow = member.failing?.cause === 'slow';
  const failures = {
    failed: isSlow ? count : failed,
    streak: 0,
    streakMs: 0,
    lastMs: 0,
    code: isSlow ? 'hung' : String(status),
  };
  return failures.failed === 0 ? [] : [{ route: ANY_ROUTE, n: count, failures }];
}

/** What the agent has observed overrules what the figures suggest. */
function accountingFor(
  route: RouteReport,
  all: readonly RouteReport[],
  own: readonly MemberEdge[],
  troubled: ReadonlySet<string>,
): MemberEdge[] {
  const { failures } = route;
  if (isOwnFault(failures)) return [];
  if (failures.via && failures.class !== 'pool') return own.filter(({ calls }) => calls.to === failures.via);
  // It may still wait for a call of other work, or fail at a circuit breaker.
  const shared = failures.via === undefined ? own : own.filter(({ calls }) => !calls.isBackground);
  return inferredFor(route, all, shared, troubled);
}

/** The calls must fail at least half as often as the route, or all of them must: a circuit breaker lets few through. */
function inferredFor(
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
