/** Decides how much is known about failing routes that no call explains, and whether the service itself is to blame. */
import type { Failures } from '@muster/contracts';
import {
  classifyFailure,
  CLEAR_SHARE,
  isHandler,
  isJob,
  OUTLIER_TIMES,
  sumBy,
  type Tally,
  findCommonestFailure,
} from '@muster/reports';
import { isPassedOn } from '../input/errors.js';
import { type Facts, getFreshReport, type Watched } from '../input/facts.js';
import { FAILING_OR_SLOW_CALL, isAnyBlindTo, lookFor } from '../input/observation.js';
import { countRouteFailures, tallyRequests } from '../symptoms/of-work.js';
import { ANY_ROUTE, type WorkSymptom } from '../symptoms/loss.js';
import { listMembersWithSymptoms, filterByKind } from '../symptoms/symptom.js';
import { isPeer } from '../topology/members.js';
import type { Context, Service } from '../topology/topology.js';
import type { Blame, WorkCause } from './cause.js';
import type { Graph } from './graph.js';

/** A failure of one of these classes says by itself what is wrong in the service. */
const SELF_EXPLAINING_CLASSES = ['schema', 'pool', 'local', 'starved', 'disk'];

/**
 * Groups symptoms by route, with the route that has the most failures first. Scheduled jobs and unnamed routes come
 * last. A failed job counts as failing until its next run, and must not outrank the routes that fail now. Nor must an
 * error that has always been there outrank a new one that is bad enough for a problem.
 */
export function groupByRoute(symptoms: readonly WorkSymptom[]): WorkSymptom[][] {
  const comesLast = ([first]: readonly WorkSymptom[]): boolean =>
    isJob(first?.route ?? '') || first?.route === ANY_ROUTE;
  const isNews = (ofRoute: readonly WorkSymptom[]): boolean =>
    ofRoute.some(({ isMaterial, isOld }) => isMaterial && !isOld);
  return [...Map.groupBy(symptoms, ({ route }) => route).values()].sort((a, b) => {
    if (comesLast(a) !== comesLast(b)) return comesLast(a) ? 1 : -1;
    if (isNews(a) !== isNews(b)) return isNews(a) ? -1 : 1;
    return countRouteFailures(b) - countRouteFailures(a);
  });
}

export function buildWorkCause(
  service: Service,
  symptoms: readonly WorkSymptom[],
  graph: Graph,
  { facts }: Context,
): WorkCause {
  const allRoutes = groupByRoute(symptoms);
  const routes = symptoms.some(({ isMaterial }) => isMaterial) ? allRoutes : allRoutes.slice(0, 1);
  const worstRoute = routes[0]?.[0]?.route ?? ANY_ROUTE;
  const failure = worstRoute === ANY_ROUTE ? undefined : findCommonestFailure(routes[0] ?? []);
  const members = listMembersWithSymptoms(routes.flat());
  const unexplained = filterByKind('failed', graph.listSymptomsAt(service.key)).filter(graph.isUnlinked);
  const blame =
    (failure && findBlame(failure, worstRoute, members, facts)) ??
    (!symptoms.every(({ isGradual }) => isGradual) &&
    areOutliers(members, service, unexplained, failure?.streakMs ?? 0, facts)
      ? 'outlier'
      : 'unknown');
  // The cause counts as unknown if all failing routes are already linked to calls. The links suggest that the fault
  // lies elsewhere, but they have led to no cause.
  const isAllLinked = !symptoms.some(graph.isUnlinked);
  const isUnknown = isAllLinked || blame === 'call' || blame === 'unknown';
  return { kind: 'work', key: service.key, service, symptoms, routes, blame, isUnknown };
}

/** Returns what the failure itself reveals about the fault, or undefined if the failure reveals nothing. */
function findBlame(failure: Failures, route: string, members: readonly Watched[], facts: Facts): Blame | undefined {
  if (failure.code === 'unsubscribed') return 'unsubscribed';
  if (SELF_EXPLAINING_CLASSES.includes(classifyFailure(failure))) return 'class';
  if (failure.via) return 'call';
  if (isThrownByService(failure, members, facts)) return 'error';
  const isHung = failure.code === 'hung';
  if ((isHung || failure.code === 'abandoned') && areAllCallsSeenWell(members, facts)) return 'hang';
  // A hung message handler or job is blamed even if the agent cannot observe some of the member's calls. The unobserved
  // calls are often just the consumer's connection to its broker. If an observed server gave no answer, the agent would
  // have named that server.
  return isHung && (isHandler(route) || isJob(route)) ? 'silence' : undefined;
}

/** The agent reports only TCP connections for a driver that it cannot observe. */
const hasUnobservedDriver = (member: Watched, facts: Facts): boolean =>
  getFreshReport(member, facts)?.calls.some(({ to }) => to.startsWith('tcp:')) === true ||
  isAnyBlindTo([member], ['calls'], facts);

function isThrownByService(failure: Failures, members: readonly Watched[], facts: Facts): boolean {
  if (failure.error === undefined || isPassedOn(failure)) return false;
  // An error whose stack does not point into the service's code may come from a driver that the agent cannot observe.
  const isUnplaced = failure.class === 'other' && failure.at === undefined;
  return !isUnplaced || !members.some((member) => hasUnobservedDriver(member, facts));
}

/** True if the agents time every call of the members, and no call that work could wait for is slow or failing. */
function areAllCallsSeenWell(members: readonly Watched[], facts: Facts): boolean {
  // The agent does not measure how long a plain TCP connection waits for a reply.
  const hasPlainConnection = members.some((member) => hasUnobservedDriver(member, facts));
  return !hasPlainConnection && lookFor(FAILING_OR_SLOW_CALL, members, facts) === 'absent';
}

/** True if the given members fail requests that the other members of their service answer successfully. */
function areOutliers(
  members: readonly Watched[],
  { expected }: Service,
  unexplained: readonly WorkSymptom[],
  streakMs: number,
  facts: Facts,
): boolean {
  const others = expected.filter((member) => !members.includes(member));
  if (!others.some((other) => isPeer(other, members))) return false;
  const elsewhere = countUnexplainedFailures(others, unexplained, facts);
  // The other members prove nothing by having no failures if they get no requests while the failing members do. If no
  // member gets requests, the failing members still stand out, because callers pause a member that fails.
  const areOnlyPeersIdle = elsewhere.count === 0 && tallyRequests(members, facts).count > 0;
  if (elsewhere.failed === 0 && !areOnlyPeersIdle && members.every(({ failing }) => failing?.isTotal)) return true;

  const standsOutWithin = (withinMs: number): boolean => {
    const { count, failed } = countUnexplainedFailures(members, unexplained, facts, withinMs);
    const expectedElsewhere = (tallyRequests(others, facts, withinMs).count * failed) / Math.max(1, count);
    return failed >= CLEAR_SHARE * count && expectedElsewhere >= OUTLIER_TIMES * (1 + elsewhere.failed);
  };
  // The time since the members began to fail every request is also judged by itself. Callers avoid a failing member, so
  // its figures for the whole window mostly hold old successes.
  return standsOutWithin(Infinity) || standsOutWithin(streakMs);
}

/** Counts the requests of the members, and those of their failures that no link explains. */
function countUnexplainedFailures(
  members: readonly Watched[],
  unexplained: readonly WorkSymptom[],
  facts: Facts,
  withinMs?: number,
): Tally {
  const { count, failed } = tallyRequests(members, facts, withinMs);
  const counted = new Set(members);
  const unexplainedCount = sumBy(unexplained, ({ member, failures }) => (counted.has(member) ? failures.failed : 0));
  return { count, failed: Math.min(failed, unexplainedCount) };
}
