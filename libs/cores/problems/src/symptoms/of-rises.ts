/** Finds a small but lasting rise of failures, which shows only in comparison with a service's usual outcomes. */
import {
  ALL_ROUTES,
  computeTallyShare,
  FAILURES_MIN,
  isInTotals,
  isRequest,
  isTarget,
  type Outcomes,
  LAST_FAILURE_MS,
  type Rise,
  VANISHED,
} from '@muster/reports';
import { convertToUnixMs } from '../input/facts.js';
import type { Context, Service } from '../topology/topology.js';
import { findVersionSymptoms } from './of-members.js';
import type { RiseSymptom } from './symptom.js';

/**
 * At most this many routes of a service get a symptom of one kind, because a few routes are enough to find the cause.
 */
const ROUTES_MAX = 8;

export function findRiseSymptoms(service: Service, context: Context): RiseSymptom[] {
  const { facts, past } = context;
  const baselines = facts.reports?.baselines.get(service.name);
  if (baselines === undefined || service.servingCount === 0) return [];
  const { key } = service;
  const serviceOutcomes = baselines.outcomes.all;
  const serviceRise = serviceOutcomes.failures.rise;
  const blamedRoutes = findVersionSymptoms(service, context).map(({ rollout }) => rollout.blame.route);
  const isBlamed = (route: string): boolean => blamedRoutes.some((blamed) => blamed === route || blamed === ALL_ROUTES);

  const findRise = (route: string, outcomes: Outcomes): Rise | undefined => {
    const { rise } = outcomes.failures;
    if (rise?.isLasting) return rise;
    const isFollowed = isRequest(route) && (past.isReported(key, route) || isBlamed(route));
    const ongoing = isFollowed ? findOngoingFailures(route, outcomes, serviceOutcomes) : undefined;
    const ofLoss = isRequest(route) && outcomes.failedWork?.isLasting ? outcomes.failures.ongoing : undefined;
    return ongoing ?? ofLoss ?? findPartOfServiceRise(route, outcomes, serviceRise) ?? rise;
  };
  const mustCheckAllRoutes = serviceRise !== undefined || past.open.has(key) || blamedRoutes.length > 0;
  const candidates = mustCheckAllRoutes ? [...baselines.series.values()] : baselines.outcomes.unusual;
  return candidates
    .flatMap(({ name: route, outcomes }): RiseSymptom | [] => {
      const rise = isTarget(route) ? undefined : findRise(route, outcomes);
      const failures = outcomes.failures.leading;
      if (rise === undefined || failures === undefined || isNowRejected(outcomes, serviceOutcomes)) return [];
      // A route on which most requests fail gets no symptom here. `of-work.ts` judges that route by the figures of the
      // last seconds, which show its recovery sooner.
      if (computeTallyShare(rise) > 1 / 2) return [];
      const sinceUnixMs = convertToUnixMs(Math.min(rise.ms, serviceRise?.ms ?? Infinity), facts);
      return { kind: 'rise', key, service, route, rise, failures, isMaterial: rise.isLasting, sinceUnixMs };
    })
    .sort((a, b) => b.rise.failed - a.rise.failed)
    .slice(0, ROUTES_MAX);
}

/** Rejections that replace nearly all work leave no successes to show that its failures have ended, so time must show it. */
function isNowRejected(ofRoute: Outcomes, ofService: Outcomes): boolean {
  const isRejected = [ofRoute, ofService].some(
    ({ goodWork }) => (goodWork?.rejection?.share ?? 0) >= 1 - VANISHED.share,
  );
  return isRejected && !ofRoute.failures.isFailingWithin(LAST_FAILURE_MS.from);
}

/**
 * Returns the continuing failures of a route that has already been reported as failing. These failures keep the problem
 * open during the pauses between single errors. Only the route's own errors count, and not the errors of its calls.
 */
function findOngoingFailures(route: string, { failures }: Outcomes, serviceOutcomes: Outcomes): Rise | undefined {
  const isOwnError = !failures.latestError?.via && !failures.leading?.via;
  // The route's failures are over once the whole service has stopped failing. The requests of all routes together show
  // a recovery sooner than the few requests of one quiet route.
  const isOver = isInTotals(route) && serviceOutcomes.failures.isCalm;
  return isOwnError && !isOver ? failures.ongoing : undefined;
}

/**
 * Returns a rise for a route that clearly contributes to a rise of failures in the whole service. When requests are
 * spread over many routes, no single route has enough requests to show a rise by itself.
 */
function findPartOfServiceRise(route: string, { failures }: Outcomes, serviceRise: Rise | undefined): Rise | undefined {
  if (serviceRise === undefined || !isInTotals(route)) return undefined;
  const { recent, usualShare } = failures;
  const isContributing =
    failures.isFailingWithin(serviceRise.ms) &&
    recent.failed >= FAILURES_MIN &&
    computeTallyShare(recent) >= usualShare + computeTallyShare(serviceRise) / 2;
  return isContributing ? { ...serviceRise, ...recent, usualShare } : undefined;
}
