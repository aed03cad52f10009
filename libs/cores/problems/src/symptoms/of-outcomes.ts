/**
 * Finds the symptoms that show only in comparison with a service's usual outcomes: a small but lasting rise of
 * failures, successes that turn into refusals, and traffic that stops.
 */
import {
  ALL_ROUTES,
  CLEAR_SHARE,
  computeTallyShare,
  FAILURES_MIN,
  isInTotals,
  isRequest,
  isTarget,
  type Outcomes,
  type Rise,
  sumBy,
} from '@muster/reports';
import { getFreshReport, convertToUnixMs, type Watched } from '../input/facts.js';
import type { Context, Service } from '../topology/topology.js';
import { findVersionSymptoms } from './of-members.js';
import { type AbsentSymptom, ANY_ROUTE, type RejectedSymptom, type RiseSymptom } from './symptom.js';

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
    return ongoing ?? findPartOfServiceRise(route, outcomes, serviceRise) ?? rise;
  };
  const mustCheckAllRoutes = serviceRise !== undefined || past.open.has(key) || blamedRoutes.length > 0;
  const candidates = mustCheckAllRoutes ? [...baselines.series.values()] : baselines.outcomes.unusual;
  return candidates
    .flatMap(({ name: route, outcomes }): RiseSymptom | [] => {
      const rise = isTarget(route) ? undefined : findRise(route, outcomes);
      const failures = outcomes.failures.leading;
      if (rise === undefined || failures === undefined) return [];
      // A route on which most requests fail gets no symptom here. `of-work.ts` judges that route by the figures of the
      // last seconds, which show its recovery sooner.
      if (computeTallyShare(rise) > 1 / 2) return [];
      const sinceUnixMs = convertToUnixMs(Math.min(rise.ms, serviceRise?.ms ?? Infinity), facts);
      return { kind: 'rise', key, service, route, rise, failures, isMaterial: rise.isLasting, sinceUnixMs };
    })
    .sort((a, b) => b.rise.failed - a.rise.failed)
    .slice(0, ROUTES_MAX);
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

export function findRejectionSymptoms(service: Service, { facts }: Context): RejectedSymptom[] {
  const { reports } = facts;
  const baselines = reports?.baselines.get(service.name);
  if (reports === undefined || baselines === undefined || service.servingCount === 0) return [];
  const serviceOutcomes = baselines.outcomes;
  return [{ name: ANY_ROUTE, outcomes: serviceOutcomes.all }, ...serviceOutcomes.unusual]
    .flatMap(({ name: route, outcomes }): RejectedSymptom | [] => {
      const rejection = outcomes.answers?.rejection;
      const status = rejection && serviceOutcomes.findRejectionStatus(outcomes, rejection);
      if (rejection === undefined || status === undefined) return [];
      const isMaterial = rejection.isLasting;
      const sinceUnixMs = convertToUnixMs(rejection.sinceMs, facts);
      const refusingRoute = route === ANY_ROUTE || rejection.isStray ? undefined : route;
      const error = baselines.errors.findRefusalError(refusingRoute, status, rejection, reports.nowMs);
      return { kind: 'rejected', key: service.key, service, route, status, rejection, error, isMaterial, sinceUnixMs };
    })
    .sort((a, b) => computeExpectedRate(b) - computeExpectedRate(a))
    .slice(0, ROUTES_MAX);
}

const computeExpectedRate = ({ rejection }: RejectedSymptom): number => rejection.expected / rejection.sinceMs;

/**
 * Finds a service whose traffic has stopped. The symptom can open a problem only for a service that is called from
 * outside the cluster, because members that call an internal service would report their failing calls themselves.
 */
export function findAbsenceSymptoms(service: Service, context: Context): AbsentSymptom[] {
  const { facts, topology } = context;
  const baselines = facts.reports?.baselines.get(service.name);
  const absence = baselines?.outcomes.traffic.absence;
  if (baselines === undefined || absence === undefined || service.servingCount === 0) return [];
  // Traffic has not stopped while requests hang. The figures only look empty, because a request is
  // counted when it ends.
  const hasHangingRequest = (member: Watched): boolean =>
    getFreshReport(member, facts)?.waiting.some(({ route }) => isRequest(route)) === true;
  if (service.expected.some(hasHangingRequest)) return [];

  const outsideCount = countOutsideRequests(service, context);
  const isEntry = outsideCount > countUsualRequests(baselines.outcomes.all) / 2;
  const share = isEntry ? outsideCount / sumBy(topology.services, (other) => countOutsideRequests(other, context)) : 0;
  // A service that gets only a small share of the cluster's outside traffic counts only once it has been watched for a
  // whole day, because its traffic may stop every evening.
  const isUnexpected = absence.isDayKnown || share >= CLEAR_SHARE;
  const isMaterial = isEntry && absence.isLasting && isUnexpected;
  const sinceUnixMs = convertToUnixMs(absence.sinceMs, facts);
  return [{ kind: 'absent', key: service.key, service, absence, isEntry, share, isMaterial, sinceUnixMs }];
}

const countUsualRequests = ({ failures }: Outcomes): number => failures.state.usual.count;

/** Estimates how many requests the service receives from outside the cluster in about one day. */
function countOutsideRequests(service: Service, { facts, topology }: Context): number {
  const series = [...(facts.reports?.baselines.get(service.name)?.series.values() ?? [])];
  const requestCount = sumBy(series, ({ name, outcomes }) => (isRequest(name) ? countUsualRequests(outcomes) : 0));
  const fromMembersCount = sumBy([...topology.listUsualCallers(service).values()], (count) => count);
  return Math.max(0, requestCount - fromMembersCount);
}
