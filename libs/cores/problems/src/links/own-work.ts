/** Whether a service is to blame for work that fails on none of its calls. */
import type { Failures } from '@muster/contracts';
import { classOf, CLEAR_SHARE, isHandler, isJob, OUTLIER_TIMES, sumOf, type Tally, worstOf } from '@muster/reports';
import { isPassedOn } from '../input/errors.js';
import { type Facts, freshReportOf, type Watched } from '../input/facts.js';
import { failedOf, requestsOf } from '../symptoms/of-work.js';
import { ANY_ROUTE, membersOf, only, type WorkSymptom } from '../symptoms/symptom.js';
import { isPeer } from '../topology/members.js';
import type { Context, Service } from '../topology/topology.js';
import type { Blame, WorkCause } from './cause.js';
import type { Graph } from './graph.js';

/** The worst route first. A scheduled job fails until its next run, and must not lead meanwhile. */
export function byRoute(symptoms: readonly WorkSymptom[]): WorkSymptom[][] {
  const rankOf = ([first]: readonly WorkSymptom[]): number =>
    Number(isJob(first?.route ?? '') || first?.route === ANY_ROUTE);
  return [...Map.groupBy(symptoms, ({ route }) => route).values()].sort(
    (a, b) => rankOf(a) - rankOf(b) || failedOf(b) - failedOf(a),
  );
}

export function workCauseOf(
  service: Service,
  symptoms: readonly WorkSymptom[],
  graph: Graph,
  { facts }: Context,
): WorkCause {
  const all = byRoute(symptoms);
  const routes = symptoms.some(({ isMaterial }) => isMaterial) ? all : all.slice(0, 1);
  const route = routes[0]?.[0]?.route ?? ANY_ROUTE;
  const failure = route === ANY_ROUTE ? undefined : worstOf(routes[0] ?? []);
  const members = membersOf(routes.flat());
  const unexplained = only('work', graph.on(service.key)).filter(graph.isUnlinked);
  const blame =
    blameOf(members, route, failure, facts) ??
    (areOutliers(members, service, unexplained, failure?.streakMs ?? 0, facts) ? 'outlier' : 'unknown');
  // Work that is linked fails on calls which lead to no cause.
  const isUnknown = !symptoms.some(graph.isUnlinked) || blame === 'call' || blame === 'unknown';
  return { kind: 'work', key: service.key, service, symptoms, routes, blame, isUnknown };
}

function blameOf(
  members: readonly Watched[],
  route: string,
  failure: Failures | undefined,
  facts: Facts,
): Blame | undefined {
  if (failure?.code === 'unsubscribed') return 'unsubscribed';
  if (failure && ['schema', 'pool', 'local', 'starved', 'disk'].includes(classOf(failure))) return 'class';
  if (failure?.via) return 'call';
  const calls = members.flatMap((one) => freshReportOf(one, facts)?.calls ?? []);
  // An error that the service's own code has not thrown may be that of a driver whose calls are not observed.
  const mayBeOfDriver =
    failure?.class === 'other' && failure.at === undefined && calls.some(({ to }) => to.startsWith('tcp:'));
  if (failure?.error !== undefined && !isPassedOn(failure) && !mayBeOfDriver) return 'error';
  const isAllSeen =
    members.every((one) => freshReportOf(one, facts)) &&
    calls.every(
      ({ to, slow, failures, isBackground }) =>
        !isUntimed(to, failure) && (isBackground || !(slow || failures?.streak)),
    );
  if (isAllSeen && (failure?.code === 'hung' || failure?.code === 'abandoned')) return 'hang';
  // A consumer's connection to its broker is often unobserved, and its agent would have named a silent server.
  return failure?.code === 'hung' && (isHandler(route) || isJob(route)) ? 'silence' : undefined;
}

/** Of a driver that is not observed only the connections are seen. Older agents do not see the wait for a reply either. */
const isUntimed = (to: string, failure: Failures | undefined): boolean =>
  failure?.class === undefined ? !/^(?:https?|postgres|redis):/.test(to) : to.startsWith('tcp:');

/** Whether the other members of the service answer what these fail. One that gets no requests proves nothing. */
function areOutliers(
  members: readonly Watched[],
  { expected }: Service,
  unexplained: readonly WorkSymptom[],
  streakMs: number,
  facts: Facts,
): boolean {
  const tallyOf = (some: readonly Watched[], withinMs?: number): Tally => {
    const { count, failed } = requestsOf(some, facts, withinMs);
    const own = new Set(some);
    return {
      count,
      failed: Math.min(
        failed,
        sumOf(unexplained, (one) => (own.has(one.member) ? one.failures.failed : 0)),
      ),
    };
  };
  const others = expected.filter((one) => !members.includes(one));
  const elsewhere = tallyOf(others);
  if (!others.some((one) => isPeer(one, members))) return false;
  // Callers pause a member that fails, so it may have no figures now.
  const isIdle = elsewhere.count === 0 && requestsOf(members, facts).count > 0;
  if (elsewhere.failed === 0 && !isIdle && members.every(({ failing }) => failing?.isTotal)) return true;
  // While they avoid it, most of its figures are successes from before its streak.
  return [Infinity, streakMs].some((withinMs) => {
    const { count, failed } = tallyOf(members, withinMs);
    const expectedThere = (requestsOf(others, facts, withinMs).count * failed) / Math.max(1, count);
    return failed >= CLEAR_SHARE * count && expectedThere >= OUTLIER_TIMES * (1 + elsewhere.failed);
  });
}
