/** Requests that fail: on a route, also where other routes work or requests are few, or on members that name no route. */
import type { Failures, RouteReport } from '@muster/contracts';
import { asSentence, plain, formatCount, formatNames, formatNumber, formatShare } from '@muster/explain';
import {
  classOf,
  CLEAR_SHARE,
  failingAmong,
  failureCountOf,
  FAILURES_MIN,
  type Figures,
  formatFailure,
  formatWork,
  isAwaitedHandler,
  isHandler,
  isJob,
  isOfQueue,
  MINOR_SHARE,
  OUTLIER_TIMES,
  REAL_TRAFFIC_MIN,
  sinceMsOf,
  sumOf,
  type Tally,
  targetNameOf,
  worstOf,
} from '@muster/reports';
import { hangAdviceOf, isBug, isOfConnection, isPassedOn, ownAdviceOf } from './errors.js';
import { earliest, type Facts, freshReportOf, type Watched } from './facts.js';
import { recentRollout, withRollout } from './of-versions.js';
import { isPeer, isServing } from './member-status.js';
import { ofOne, type Service, titleOf, type Trouble } from './trouble.js';

type Reported = RouteReport & { readonly member: Watched };

export const nounOf = (route: string): string => (isHandler(route) ? 'message' : isJob(route) ? 'run' : 'request');
const failedOf = (reports: readonly Reported[]): number => sumOf(reports, ({ failures }) => failureCountOf(failures));
const shareOf = (one: Reported): number => failedOf([one]) / Math.max(1, one.n, one.failures.streak);
const highestShareOf = (reports: readonly Reported[]): number =>
  reports.reduce((most, one) => Math.max(most, shareOf(one)), 0);

/** A scheduled job fails until its next run, and must hide nothing meanwhile. */
const isOfJob = ([first]: readonly Reported[]): boolean => isJob(first?.route ?? '');

/** The members' requests of about the last 10 s, or of a shorter time. */
export function requestsOf(members: readonly Watched[], facts: Facts, withinMs = Infinity): Tally {
  const all = members.map((member) => freshReportOf(member, facts)?.requestsWithin(withinMs));
  return { count: sumOf(all, (one) => one?.count), failed: sumOf(all, (one) => one?.failed) };
}

/** The reports of each route, the worst route first. */
function routesOf(members: readonly Watched[], facts: Facts): Reported[][] {
  const all = members.flatMap(
    (member) =>
      freshReportOf(member, facts)?.routes.map(({ route, n, failures, isStuck }) => ({
        member,
        route,
        n,
        failures,
        isStuck,
      })) ?? [],
  );
  return [...Map.groupBy(all, ({ route }) => route).values()].sort(
    (a, b) => Number(isOfJob(a)) - Number(isOfJob(b)) || failedOf(b) - failedOf(a),
  );
}

export function failingRequests(service: Service, facts: Facts): Trouble | null {
  const { name, own, isOpen, isSuspected, isStuck } = service;
  // A record that always fails is a problem of its group.
  const isOfGroup = (member: Watched): boolean =>
    isStuck && freshReportOf(member, facts)?.routes.every(({ route }) => isHandler(route)) === true;
  const marked = own
    .filter(({ failing, status }) => failing?.cause === 'errors' && status !== 'JOINING' && status !== 'DOWN')
    .filter((member) => !isOfGroup(member));
  const serving = own.filter((member) => isServing(member) || member.failing?.cause === 'errors');
  const all = routesOf(serving, facts).filter(([first]) => !(isStuck && first && isAwaitedHandler(first.route)));
  const routes = all.map((reports) => failingOf(reports, serving.length, isOpen)).filter(({ length }) => length > 0);
  const [noticed = routesOf(marked, facts)[0] ?? (isSuspected ? all[0] : undefined), ...others] = routes;
  const version = recentRollout(name, facts)?.version;
  const worst =
    noticed && version !== undefined
      ? withSameVersion(noticed, [...all.flat(), ...earlierOf(serving, facts)], version)
      : noticed;
  const failure = worstOf(worst ?? []);
  if (worst?.[0] === undefined || failure === undefined) return withoutRoutes(service, marked, facts);
  const members = [...new Set([...[worst, ...others].flat().map(({ member }) => member), ...marked])];
  const more =
    others.length === 0 ? '' : ` Failing too: ${formatNames(others.map(([first]) => plain(first?.route ?? '')))}.`;
  const trouble: Trouble = {
    kind: 'failing',
    title: `${members.length === 1 && own.length > 1 ? worst[0].member.nodeId : name} ${standsStill(worst, failure) ? 'stands still in' : 'fails'} ${formatWork(worst[0].route)}`,
    reason: `${sentenceOf(worst, failure)}${callSentenceOf(failure)}${more}`,
    isTotal: [worst, ...others].some((reports) =>
      isTotal(
        reports,
        serving.filter((one) => isPeer(one, members)),
      ),
    ),
    isOfConnection: isOfConnection(failure),
    ...verdictOf(service, members, failure, facts, worst[0].route),
    ...(isOfJob(worst) && { fault: 'job' }),
    members,
    openedAtUnixMs: earliest([
      Math.round(facts.nowUnixMs - sinceMsOf(worst)),
      ...marked.flatMap(({ failing }) => failing?.sinceUnixMs ?? []),
    ]),
  };
  return withRollout(trouble, name, facts);
}

/** With little traffic, a member that fails may have no failure in its window. These add nothing to the figures. */
const earlierOf = (members: readonly Watched[], facts: Facts): Reported[] =>
  members.flatMap(
    (member) =>
      freshReportOf(member, facts)?.earlierRoutes.map(({ route, failures }) => ({
        member,
        route,
        n: 0,
        failures: { ...failures, failed: 0, streak: 0, streakMs: 0 },
      })) ?? [],
  );

/**
 * Near a threshold, chance decides which member of a new version is noticed first. Adds the others that fail the route
 * with the same error. Unless that is a bug which older versions lack, their shares must be alike.
 */
function withSameVersion(noticed: Reported[], all: readonly Reported[], version: string): Reported[] {
  const isNew = ({ member }: Reported): boolean => member.tags['version'] === version;
  if (!noticed.every(isNew)) return noticed;
  const { code, error, at } = worstOf(noticed) ?? {};
  const members = new Set(noticed.map(({ member }) => member));
  const alike = all.filter(
    ({ route, member, failures }) =>
      route === noticed[0]?.route &&
      !members.has(member) &&
      failures.code === code &&
      failures.at === at &&
      (at !== undefined || failures.error === error),
  );
  const isOfVersion = alike.every((one) => isNew(one) && isBug(one.failures));
  const leastShare = isOfVersion ? 0 : MINOR_SHARE * highestShareOf(noticed);
  return [...noticed, ...alike.filter((one) => isNew(one) && shareOf(one) >= leastShare)];
}

/** Every member that could answer fails the route, and none has succeeded since that began. */
const isTotal = (reports: readonly Reported[], peers: readonly Watched[]): boolean =>
  (sumOf(reports, ({ failures }) => failures.failed) >= REAL_TRAFFIC_MIN ||
    reports.every(({ route, isStuck }) => isStuck && isHandler(route))) &&
  reports.length >= peers.length &&
  reports.every(({ failures }) => failures.streak >= Math.max(1, failures.failed));

function callSentenceOf(failure: Failures): string {
  if (!failure.via) return '';
  const target = plain(targetNameOf(failure.via));
  if (failure.class === 'pool') return ` It waited for its exhausted pool of connections to ${target}.`;
  return failure.class === 'timeout' ? ` It mostly waited for ${target}.` : ` It failed on a call to ${target}.`;
}

/** The service is the cause if its own code threw or hangs, or if other members of it answer the same requests. */
function verdictOf(
  { name, own }: Service,
  members: readonly Watched[],
  failure: Failures | undefined,
  facts: Facts,
  route = '',
): Pick<Trouble, 'cause' | 'advice' | 'fault'> {
  // Of a released agent's text, only a bug is certain enough to be news.
  const fault = failure && (failure.class !== undefined || isBug(failure)) ? classOf(failure) : undefined;
  if (failure?.code === 'unsubscribed')
    return {
      fault,
      advice: `Restart ${name}. Then make it subscribe again, or exit, when its channel or connection closes.`,
    };
  const advice = fault && ownAdviceOf(fault, name);
  if (advice !== undefined) return { fault, advice };
  if (failure?.via)
    return {
      cause: { kind: 'unknown', name },
      advice: `Look at ${targetNameOf(failure.via)}, and at what ${name} asks of it.`,
    };
  const calls = members.flatMap((one) => freshReportOf(one, facts)?.calls ?? []);
  // An error that the service's own code has not thrown may be that of a driver whose calls are not observed.
  const mayBeOfDriver =
    failure?.class === 'other' && failure.at === undefined && calls.some(({ to }) => to.startsWith('tcp:'));
  if (failure?.error !== undefined && !isPassedOn(failure) && !mayBeOfDriver)
    return {
      fault,
      advice:
        failure.at === undefined
          ? `Look for that error in the code and the settings of ${name}.`
          : `Fix that error in ${name}, where it is thrown.`,
    };
  const isAllSeen = members.every((one) =>
    freshReportOf(one, facts)?.calls.every(
      ({ to, slow, failures, isBackground }) =>
        !isUntimed(to, failure) && (isBackground || !(slow || failures?.streak)),
    ),
  );
  if (isAllSeen && (failure?.code === 'hung' || failure?.code === 'abandoned'))
    return {
      fault,
      advice: `It waits for none of its calls. Look for a lock, a queue or a promise that never settles in ${name}.`,
    };
  // A consumer's connection to its broker is often unobserved, and its agent would have named a silent server.
  if (failure?.code === 'hung' && (isHandler(route) || isJob(route))) return { fault, advice: hangAdviceOf(name) };
  return areOutliers(members, own, failure?.streakMs ?? 0, facts)
    ? {
        advice: `The other members answer. Replace ${formatNames(members.map(({ nodeId }) => nodeId))}, or look at what differs there.`,
      }
    : { cause: { kind: 'unknown', name }, advice: `Look at what ${name} waits for or calls, and at its last change.` };
}

/** Whether the other members of the service answer what these fail. */
function areOutliers(members: readonly Watched[], own: readonly Watched[], streakMs: number, facts: Facts): boolean {
  const others = own.filter((one) => !members.includes(one));
  if (!others.some((one) => isPeer(one, members))) return false;
  const failedElsewhere = requestsOf(others, facts).failed;
  // Callers pause a member that fails, so it may have no figures now.
  if (failedElsewhere === 0 && members.every(({ failing }) => failing?.isTotal)) return true;
  // While they avoid it, most of its figures are successes from before its streak.
  return [Infinity, streakMs].some((withinMs) => {
    const { count, failed } = requestsOf(members, facts, withinMs);
    const expected = (requestsOf(others, facts, withinMs).count * failed) / Math.max(1, count);
    return failed >= CLEAR_SHARE * count && expected >= OUTLIER_TIMES * (1 + failedElsewhere);
  });
}

/** Of a driver that is not observed only the connections are seen. Older agents do not see the wait for a reply either. */
const isUntimed = (to: string, failure: Failures | undefined): boolean =>
  failure?.class === undefined ? !/^(?:https?|postgres|redis):/.test(to) : to.startsWith('tcp:');

function withoutRoutes(service: Service, members: readonly Watched[], facts: Facts): Trouble | null {
  const [first] = members;
  if (first?.failing === undefined) return null;
  const { count, failed } = requestsOf(members, facts);
  const status = freshReportOf(first, facts)?.requests.status;
  const share = formatShare(failed / count);
  const now =
    status === undefined
      ? `failed ${share} of ${formatCount(count, 'operation')}`
      : `answered ${share} of ${formatCount(count, 'request')} with ${status}`;
  // The mark has the figures of the time at which it was set, when the other members may still have been well.
  const then = first.failing.detail.replace(/ in the last \d+ s.*/, ' when that began');
  const trouble: Trouble = {
    kind: 'failing',
    title: titleOf(service.name, members, ['fails its requests', 'fail their requests']),
    reason:
      failed === 0
        ? ofOne(first, members, asSentence(then))
        : `${members.length === 1 ? 'It' : 'They'} ${now} in the last 10 s.`,
    ...verdictOf(service, members, undefined, facts),
    members,
    openedAtUnixMs: earliest(members.flatMap(({ failing }) => failing?.sinceUnixMs ?? [])),
  };
  return withRollout(trouble, service.name, facts);
}

/** A member without failures does not report the route. It is taken to get as many requests as those that do. */
function failingOf(reports: readonly Reported[], memberCount: number, isOpen: boolean): Reported[] {
  if (failedOf(reports) < FAILURES_MIN && !reports.some(({ isStuck }) => isStuck)) return [];
  // Nobody waits for the jobs of a queue, and some take long.
  if (reports.every(({ route, isStuck, failures }) => isOfQueue(route) && !isStuck && failures.code === 'hung'))
    return [];
  const n = Math.floor(sumOf(reports, (one) => one.n) / reports.length);
  const others = Array.from({ length: memberCount - reports.length }, (): Figures => ({ n }));
  // Kafka clients repeat a failed record at once.
  const only = reports.some(({ route }) => isHandler(route) || isJob(route)) ? 'quiet' : undefined;
  const failing = new Set(failingAmong([...reports, ...others], { isOpen, only }));
  const highest = highestShareOf(reports);
  // Leave out members that have only ordinary errors.
  return reports.filter((one) => failing.has(one) && (one.isStuck || shareOf(one) >= MINOR_SHARE * highest));
}

const standsStill = ([first]: readonly Reported[], { code }: Failures): boolean =>
  first?.isStuck === true && (code === 'hung' || code === 'unsubscribed');

function sentenceOf(reports: readonly Reported[], failure: Failures): string {
  const route = reports[0]?.route ?? '';
  const total = sumOf(reports, ({ n, failures }) => Math.max(n, failures.streak));
  const where = formatNames(reports.map(({ member }) => member.nodeId));
  if (standsStill(reports, failure))
    return asSentence(`${formatWork(route)} stands still on ${where}: ${formatFailure(failure)}`);
  const share = `${formatNumber(failedOf(reports))} of its last ${formatCount(total, nounOf(route))}`;
  return asSentence(`${formatWork(route)} failed ${share} on ${where}: ${formatFailure(failure)}`);
}
