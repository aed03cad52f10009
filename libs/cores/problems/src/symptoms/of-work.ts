/** Requests, messages and jobs that fail or hang. Each route is judged by itself, over all members of its service. */
import type { RouteReport } from '@muster/contracts';
import {
  classOf,
  failingAmong,
  failureCountOf,
  FAILURES_MIN,
  type Figures,
  hasStopped,
  isAwaitedHandler,
  isHandler,
  isInTotals,
  isJob,
  isOfQueue,
  isOfRollout,
  isRequest,
  MANY_FAILURES,
  MINOR_SHARE,
  ORDINARY_SHARE,
  QUIET_STREAK,
  sinceMsOf,
  sumOf,
  type Tally,
  worstOf,
} from '@muster/reports';
import { isBug } from '../input/errors.js';
import { type Facts, freshReportOf, groupKey, timeOf, type Watched } from '../input/facts.js';
import { isAnswering, isPeer } from '../topology/members.js';
import type { Context, Service } from '../topology/topology.js';
import { ANY_ROUTE, type HandlerSymptom, type WorkSymptom } from './symptom.js';
import { comparedWithUsual } from './usual-failures.js';
import { sharedRolloutOf } from '../topology/rollouts.js';

type Reported = Pick<RouteReport, 'route' | 'n' | 'failures' | 'isStuck'> & { readonly member: Watched };

export const failedOf = (all: readonly Pick<Reported, 'failures'>[]): number =>
  sumOf(all, ({ failures }) => failureCountOf(failures));
export const countOf = ({ n, failures }: Pick<Reported, 'n' | 'failures'>): number => Math.max(n, failures.streak);
const shareOf = (one: Reported): number => failedOf([one]) / Math.max(1, countOf(one));
const highestShareOf = (all: readonly Reported[]): number => all.reduce((most, one) => Math.max(most, shareOf(one)), 0);
/** The last seconds come first, because the streak of a chronic route grows for days. */
const mostFailedFirst = ({ failures: a }: Reported, { failures: b }: Reported): number =>
  b.failed - a.failed || b.streak - a.streak;
const isMarked = ({ failing, status }: Watched): boolean => failing?.cause === 'errors' && status !== 'JOINING';

/** The members' requests of about the last 10 s, or of a shorter time. */
export function requestsOf(members: readonly Watched[], facts: Facts, withinMs = Infinity): Tally {
  const all = members.map((member) => freshReportOf(member, facts)?.requestsWithin(withinMs));
  return { count: sumOf(all, (one) => one?.count), failed: sumOf(all, (one) => one?.failed) };
}

export function ofWork(service: Service, context: Context): WorkSymptom[] {
  const { facts, past } = context;
  const { key, expected } = service;
  const serving = expected.filter(isAnswering);
  const byMember = serving.map((member) => routesOf(member, facts).map((route): Reported => ({ ...route, member })));
  if (byMember.every(({ length }) => length === 0)) return [];
  // A record that always fails is a symptom of its group.
  const isStuck = isInStuckGroup(service, context);
  const isOwn = ({ route }: Reported): boolean => !isStuck || (route !== ANY_ROUTE && !isAwaitedHandler(route));
  // Callers avoid a member that is marked for its errors, so it has few figures. Its worst route counts anyway.
  const marked = new Set(
    byMember.flatMap((own) => own.filter((one) => isMarked(one.member) && isOwn(one)).sort(mostFailedFirst)[0] ?? []),
  );
  return [...Map.groupBy(byMember.flat(), ({ route }) => route)].flatMap(([route, reports]) => {
    const elsewhere = idleAndWell(reports, serving, facts);
    const total = sumOf(reports, countOf) * (1 + sumOf(elsewhere, (times) => times) / reports.length);
    const reported = sumOf(reports, ({ n }) => n);
    const figures = [...reports, ...elsewhere.map((times) => ({ n: Math.floor((times * reported) / reports.length) }))];
    const { isUsual, isOnTop } = comparedWithUsual(service, reports, figures, context);
    const failing = (isOpen: boolean): Reported[] =>
      route === ANY_ROUTE || isUsual ? [] : failingOf(reports, figures, isOpen);
    const some = failing(true);
    // Too few for one window may be many over several.
    const isLasting =
      failedOf(some) >= MANY_FAILURES.from.share * total && past.lastedMs(`${key} ${route}`) >= QUIET_STREAK.lastingMs;
    const established = new Set(isLasting ? some : failing(false));
    const continuing = !isUsual && past.isReported(key, route) ? findContinuing(reports) : [];
    const judged = new Set([...established, ...(past.open.has(key) ? some : []), ...continuing]);
    const material = new Set(
      withSameVersion(
        reports.filter((one) => judged.has(one) || (marked.has(one) && (!isUsual || one.member.failing?.isTotal))),
        reports,
        service,
        context,
      ),
    );
    return Array.from(new Set([...reports, ...material]), (one): WorkSymptom => {
      const markedUnixMs = marked.has(one) ? one.member.failing?.sinceUnixMs : undefined;
      const { count, failed } = requestsOf([one.member], facts);
      return {
        kind: 'work',
        key,
        service,
        ...one,
        total,
        isStuck: one.isStuck === true,
        isMaterial: material.has(one) && isOwn(one),
        isOnTop,
        isMarked: marked.has(one),
        isEstablished: established.has(one),
        isLeftOver:
          !judged.has(one) && Math.min(failed, one.failures.failed) < Math.max(FAILURES_MIN, ORDINARY_SHARE * count),
        sinceUnixMs: Math.min(timeOf(sinceMsOf([one]), facts), markedUnixMs ?? Infinity),
      };
    });
  });
}

/** Callers give up sooner than a member calls its own handler hung. */
export function ofHandlers(service: Service, { facts }: Context): HandlerSymptom[] {
  const all: HandlerSymptom[] = [];
  for (const member of service.expected) {
    const { waiting = [], calls = [] } = freshReportOf(member, facts) ?? {};
    const { route } =
      waiting.find(
        (one) =>
          isAwaitedHandler(one.route) && (one.via === undefined ? !calls.some(({ slow }) => slow) : one.via === ''),
      ) ?? {};
    if (route !== undefined)
      all.push({
        kind: 'handler',
        key: service.key,
        service,
        member,
        route,
        isMaterial: false,
        sinceUnixMs: facts.nowUnixMs,
      });
  }
  return all;
}

function routesOf(member: Watched, facts: Facts): readonly RouteReport[] {
  const { routes = [], calls = [], requests } = freshReportOf(member, facts) ?? {};
  const { count = 0, failed = 0, status = '' } = requests ?? {};
  // A quiet route keeps its streak until its next request, long after the server on which it failed is back.
  const isOver = ({ isStuck, failures }: RouteReport): boolean =>
    !isStuck &&
    failures.failed === 0 &&
    failures.class === 'connect' &&
    calls.some((one) => one.to === failures.via && one.n > 0 && !one.failures?.streak);
  if (routes.length > 0 || (failed === 0 && !isMarked(member))) return routes.filter((one) => !isOver(one));
  return [
    { route: ANY_ROUTE, n: count, failures: { failed, streak: 0, streakMs: 0, lastMs: 0, code: String(status) } },
  ];
}

const isInStuckGroup = ({ all }: Service, { facts, past }: Context): boolean =>
  all.some(({ failing }) => failing?.cause === 'stuck') ||
  (facts.groups ?? []).some(
    (group) =>
      (group.state === 'stuck' || past.openAt.has(groupKey(group))) &&
      all.some(({ nodeId }) => group.members.includes(nodeId)),
  );

/**
 * A member without failures does not report the route. Returns for each such member how many times as much of it it
 * gets as those that do. That is known only of requests, from their totals.
 */
function idleAndWell(reports: readonly Reported[], serving: readonly Watched[], facts: Facts): number[] {
  const members = reports.map(({ member }) => member);
  const reporting = new Set(members);
  const each = isInTotals(reports[0]?.route ?? '') ? requestsOf(members, facts).count / members.length : 0;
  return serving
    .filter((one) => !reporting.has(one) && isPeer(one, members))
    .map((one) => (each === 0 ? 1 : (freshReportOf(one, facts)?.requests.count ?? 0) / each));
}

function failingOf(reports: readonly Reported[], figures: readonly Figures[], isOpen: boolean): Reported[] {
  if (failedOf(reports) < FAILURES_MIN && !reports.some(({ isStuck }) => isStuck)) return [];
  // Nobody waits for the jobs of a queue, and some take long.
  if (reports.every(({ route, isStuck, failures }) => isOfQueue(route) && !isStuck && failures.code === 'hung'))
    return [];
  // Kafka clients repeat a failed record at once.
  const only = reports.some(({ route }) => isHandler(route) || isJob(route)) ? 'quiet' : undefined;
  const failing = new Set(failingAmong(figures, { isOpen, only }));
  const highest = highestShareOf(reports);
  // Leave out members that have only ordinary errors.
  return reports.filter((one) => failing.has(one) && (one.isStuck || shareOf(one) >= MINOR_SHARE * highest));
}

/** A route's own errors that were reported are over when they stop, and not when their share dips by chance. */
function findContinuing(reports: readonly Reported[]): Reported[] {
  const own = reports.filter(({ route, failures }) => isRequest(route) && failures.failed > 0 && !failures.via);
  const failed = sumOf(own, ({ failures }) => failures.failed);
  // Members that have just replaced the failing ones have had few requests.
  const hasNoSuccess = failed > 0 && own.every(({ n, failures }) => failures.failed === n);
  if (!hasNoSuccess && (failed < FAILURES_MIN || hasStopped(own, failed))) return [];
  const highest = highestShareOf(own);
  return own.filter((report) => shareOf(report) >= MINOR_SHARE * highest);
}

/**
 * Near a threshold, chance decides which member of a new version is noticed first. Adds the others that fail the route
 * with the same error, also those that have no failure in their window. Unless that is a bug which older versions
 * lack, their shares must be alike.
 */
function withSameVersion(noticed: Reported[], reports: Reported[], service: Service, context: Context): Reported[] {
  const failing = noticed.map(({ member }) => member);
  const rollout = noticed[0] && sharedRolloutOf(service.name, failing, context.facts);
  if (rollout === undefined) return noticed;
  const isNew = ({ member }: Reported): boolean => isOfRollout(member, rollout);
  const earlier = service.expected.flatMap((member) =>
    (freshReportOf(member, context.facts)?.earlierRoutes ?? [])
      .filter(({ route }) => route === noticed[0]?.route)
      .map(({ route, failures }) => ({ member, route, n: 0, failures: { ...failures, ...NO_FAILURES } })),
  );
  const errorOf = (some: readonly Reported[]): string => {
    const failure = worstOf(some);
    return failure ? [classOf(failure), failure.code, failure.at].join() : '';
  };
  const alike = [...reports, ...earlier].filter((one) => !noticed.includes(one) && errorOf([one]) === errorOf(noticed));
  const isOfVersion = alike.every((one) => isNew(one) && isBug(one.failures));
  const leastShare = isOfVersion ? 0 : MINOR_SHARE * highestShareOf(noticed);
  return [...noticed, ...alike.filter((one) => isNew(one) && shareOf(one) >= leastShare)];
}

const NO_FAILURES = { failed: 0, streak: 0, streakMs: 0 };
