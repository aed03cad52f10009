/**
 * Finds requests, messages and jobs that fail or hang. Each route is judged separately, over all members of its
 * service. Every member that reports failures of the route gets a symptom. The symptom's `isMaterial` is true if the
 * failures are enough to open a problem, or to keep an open problem open.
 */
import type { RouteReport } from '@muster/contracts';
import {
  buildDependencyKey,
  classifyFailure,
  selectOutageReports,
  countFailuresOrStreak,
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
  type Judging,
  LAST_FAILURE_MS,
  MINOR_SHARE,
  ORDINARY_SHARE,
  OUTAGE_SHARE,
  computeTallyShare,
  haveOtherShares,
  isMostBeyondChance,
  type Clients,
  measureTroubleMs,
  STOPPED,
  sumBy,
  type Tally,
  findCommonestFailure,
  WINDOW_MS,
} from '@muster/reports';
import { hasWaited, isBug } from '../input/errors.js';
import { type Facts, getFreshReport, buildConsumerGroupKey, convertToUnixMs, type Watched } from '../input/facts.js';
import { isUnseenHang } from '../input/prose.js';
import { isAnswering, isPeer } from '../topology/members.js';
import { findSharedRollout } from '../topology/rollouts.js';
import type { Context, Service } from '../topology/topology.js';
import { findGradualFailures, readSinceOnset } from './of-gradual-failures.js';
import { failsForSenders, hasLastedInWindows } from './of-replies.js';
import { ANY_ROUTE, type WorkSymptom } from './loss.js';
import type { HandlerSymptom } from './symptom.js';
import { compareWithUsual } from './usual-failures.js';

/** The figures that one member reports about one failing route. */
type MemberRoute = Pick<RouteReport, 'route' | 'n' | 'failures' | 'isStuck'> & { readonly member: Watched };

interface RouteJudgement {
  /** The estimated number of requests to the route on all members. */
  readonly total: number;
  readonly isUsual: boolean;
  readonly isOnTop: boolean;
  readonly clients: Clients | undefined;
  /** The reports whose failures are enough to open a new problem. */
  readonly established: ReadonlySet<MemberRoute>;
  /** The reports whose failures are enough to open a new problem, or to keep the service's open problem open. */
  readonly failing: ReadonlySet<MemberRoute>;
}

const NOT_IMPLEMENTED = '501';
const NO_FAILURES = { failed: 0, streak: 0, streakMs: 0 };

export const countRouteFailures = (reports: readonly Pick<MemberRoute, 'failures'>[]): number =>
  sumBy(reports, ({ failures }) => countFailuresOrStreak(failures));

/** Returns the number of requests that a report covers. A streak of failures may be longer than the report's window. */
export const countRouteRequests = ({ n, failures }: Pick<MemberRoute, 'n' | 'failures'>): number =>
  Math.max(n, failures.streak);

const computeFailedShare = (report: MemberRoute): number =>
  countRouteFailures([report]) / Math.max(1, countRouteRequests(report));

const findHighestShare = (reports: readonly MemberRoute[]): number =>
  reports.reduce((highest, report) => Math.max(highest, computeFailedShare(report)), 0);

/**
 * Sorts routes by their number of recent failures. The number of consecutive failures only breaks ties, because that
 * number is huge for a route that has long been broken.
 */
const compareByFailures = ({ failures: a }: MemberRoute, { failures: b }: MemberRoute): number =>
  b.failed - a.failed || b.streak - a.streak;

/** A mark for refusals does not count, because the member fails no route. It has a symptom of its own. */
const isMarkedForErrors = (member: Watched): boolean =>
  member.failing?.cause === 'errors' && member.status !== 'JOINING' && member.failing.refusedStatus === undefined;

/** Counts the requests and the failed requests of the members in about the last 10 s, or in a shorter given time. */
export function tallyRequests(members: readonly Watched[], facts: Facts, withinMs = Infinity): Tally {
  const tallies = members.map((member) => getFreshReport(member, facts)?.countRequestsWithin(withinMs));
  return { count: sumBy(tallies, (tally) => tally?.count), failed: sumBy(tallies, (tally) => tally?.failed) };
}

export function findWorkSymptoms(service: Service, context: Context): WorkSymptom[] {
  const answering = service.expected.filter((member) => isAnswering(member) || hangsBehindCheck(member, context.facts));
  const inWindow = findInWindow(service, answering, context);
  // A small share of own errors may go on through an outage, so only its account can say that it has ended.
  const gradual = findGradualFailures(service, inWindow, context).filter(({ route, failures, loss }) =>
    mayLoseWork(
      { route, failures: { ...failures, lastMs: failures.via ? (loss.toll?.agoMs ?? 0) : -Infinity } },
      service,
      context,
    ),
  );
  return [...inWindow, ...gradual, ...findOfRetiringMembers(service, context)];
}

/**
 * Callers that do not ask Muster keep their connections to a member that is leaving or drained. Its failures open no
 * problem, but they explain those of such callers, which would otherwise be blamed themselves.
 */
function findOfRetiringMembers(service: Service, context: Context): WorkSymptom[] {
  if (service.all.length === service.expected.length) return [];
  const expected = new Set(service.expected);
  const retiring = service.all.filter((member) => !expected.has(member) && member.excluded === undefined);
  return findInWindow(service, retiring, context).map((symptom) => ({ ...symptom, isMaterial: false }));
}

/**
 * False for failures that say nothing about the present. A route keeps its streak until its next request, which may come
 * long after the repair. And a 501 for a path that no route has ever served says what a 404 says.
 */
function mayLoseWork(
  { route, failures, isStuck }: Omit<MemberRoute, 'member' | 'n'>,
  { key, name }: Service,
  { facts, past }: Context,
): boolean {
  if (failures.code === NOT_IMPLEMENTED && isUnrouted(route, name, facts)) return false;
  return isStuck === true || !past.isRepaired(key, route, failures.lastMs);
}

const hasSucceeded = (route: string, service: string, { reports }: Facts): boolean =>
  (reports?.baselines.get(service)?.series.get(route)?.ledger.goodWork?.goodTotal ?? 0) > 0;

/** Requests that end before routing are counted under a name that never succeeds. */
const isUnrouted = (route: string, service: string, facts: Facts): boolean =>
  route.endsWith('*') && !hasSucceeded(route, service, facts);

/** A server whose requests hang also fails its checks once its queue is full, which must not hide the hang. */
const hangsBehindCheck = (member: Watched, facts: Facts): boolean =>
  member.status === 'DEGRADED' && getFreshReport(member, facts)?.routes.some(isUnseenHang) === true;

function findInWindow(service: Service, answering: readonly Watched[], context: Context): WorkSymptom[] {
  const { facts } = context;
  const reportsByMember = answering.map((member) =>
    listFailingRoutes(member, facts)
      .filter((route) => mayLoseWork(route, service, context))
      .map((route): MemberRoute => ({ ...route, member })),
  );
  if (reportsByMember.every(({ length }) => length === 0)) return [];

  // While a consumer group is stuck, the failures of its handler count against the group, and not against the service.
  const isGroupStuck = isInStuckGroup(service, context);
  const countsForService = ({ route }: MemberRoute): boolean =>
    !isGroupStuck || (route !== ANY_ROUTE && !isAwaitedHandler(route));
  // If a member is marked as failing because of errors, its worst route counts even with few failures. Callers avoid
  // such a member, so it gets few requests that could fail.
  const findMarkedRoute = (reports: readonly MemberRoute[]): MemberRoute | undefined =>
    reports.filter((report) => isMarkedForErrors(report.member) && countsForService(report)).sort(compareByFailures)[0];
  const marked = new Set(reportsByMember.flatMap((reports) => findMarkedRoute(reports) ?? []));

  return [...Map.groupBy(reportsByMember.flat(), ({ route }) => route)].flatMap(([route, reports]) => {
    const { total, isUsual, isOnTop, clients, established, failing } = judgeRoute(
      route,
      reports,
      answering,
      service,
      context,
    );
    const ledger = facts.reports?.baselines.get(service.name)?.series.get(route)?.ledger;
    const [sinceChange, sinceOnset] = [ledger?.failures.sinceChange, readSinceOnset(ledger)];
    const failed = Math.max(1, sumBy(reports, countLost));
    const share = estimateRouteShare({ failed, count: Math.max(failed, total) }, sinceChange);
    const countsByMark = (report: MemberRoute): boolean =>
      marked.has(report) && (!isUsual || report.member.failing?.isTotal === true);
    const noticed = reports.filter((report) => failing.has(report) || countsByMark(report));
    const material = new Set(addSameVersion(noticed, reports, service, context));
    return Array.from(new Set([...reports, ...material]), (report): WorkSymptom => {
      const markedUnixMs = marked.has(report) ? report.member.failing?.sinceUnixMs : undefined;
      const [lost, sinceMs, isEstablished] = [
        countLost(report),
        measureSinceMs(report, sinceOnset, sinceChange),
        established.has(report),
      ];
      const good = Math.max(0, report.n - lost);
      const isWidespread = sinceOnset?.isWidespread === true;
      return {
        kind: 'loss',
        form: 'failed',
        loss: { sinceMs, good, lost, share: (share * lost) / failed, isLasting: isEstablished, isWidespread, clients },
        key: service.key,
        service,
        ...report,
        total,
        sinceChange,
        sinceOnset,
        isGradual: false,
        isInDoubt: false,
        isStuck: report.isStuck === true,
        isMaterial: material.has(report) && countsForService(report),
        isOnTop,
        isOld:
          ledger?.failures.isKnown(report.failures) === true ||
          (report.failures.streakMs > LAST_FAILURE_MS.until && !hasSucceeded(route, service.name, facts)),
        isMarked: marked.has(report),
        isEstablished,
        isLeftOver: !failing.has(report) && hasFewRecentFailures(report, facts),
        sinceUnixMs: Math.min(convertToUnixMs(sinceMs, facts), markedUnixMs ?? Infinity),
      };
    });
  });
}

/** For a scheduled job only recent failures count, because its streak of failures can grow over days. */
const countLost = ({ route, failures }: MemberRoute): number =>
  isJob(route) ? failures.failed : countFailuresOrStreak(failures);

/** A long streak dates the onset exactly. If only a part of the work fails, its streaks are short, and the ledger dates it. */
function measureSinceMs(
  report: MemberRoute,
  sinceOnset: WorkSymptom['sinceOnset'],
  sinceChange: WorkSymptom['sinceChange'],
): number {
  const streakMs = measureTroubleMs([report]);
  const isPart = sinceChange !== undefined && computeTallyShare(sinceChange) < OUTAGE_SHARE;
  const ledgerMs = isPart && sinceOnset && !sinceOnset.isDoubtful ? Math.min(sinceOnset.sinceMs, sinceChange.ms) : 0;
  return streakMs < WINDOW_MS && ledgerMs > WINDOW_MS ? ledgerMs : streakMs;
}

/**
 * Returns the share of a route's work that fails. In a single window, chance can turn a third of a few requests into
 * most of them. So a longer count that shows less prevails, unless the window differs from it, or from a half, by more
 * than chance. A count that does not hold more failures than the window has not seen this trouble yet.
 */
function estimateRouteShare(inWindow: Tally, sinceChange: Tally | undefined): number {
  const ofWindow = computeTallyShare(inWindow);
  if (ofWindow <= 1 / 2 || sinceChange === undefined || sinceChange.failed <= inWindow.failed) return ofWindow;
  const isProven = isMostBeyondChance(inWindow) || haveOtherShares(inWindow, sinceChange);
  return isProven ? ofWindow : Math.min(ofWindow, computeTallyShare(sinceChange));
}

/** Decides on which members a route fails, by comparing its failures with its requests on all answering members. */
function judgeRoute(
  route: string,
  reports: readonly MemberRoute[],
  answering: readonly Watched[],
  service: Service,
  context: Context,
): RouteJudgement {
  const { facts, past } = context;
  const { key } = service;
  const peerLoads = estimatePeerLoads(reports, answering, facts);
  const total = sumBy(reports, countRouteRequests) * (1 + sumBy(peerLoads, (load) => load) / reports.length);
  const reportedCount = sumBy(reports, ({ n }) => n);
  const peerFigures = peerLoads.map((load) => ({ n: Math.floor((load * reportedCount) / reports.length) }));
  const figures = [...reports, ...peerFigures];
  const { isUsual, isOnTop, clients } = compareWithUsual(service, reports, figures, context);

  // A handler or job counts as failing only if it has failed without a success for a long time. The number of failures
  // is no guide, because a Kafka client retries at once and so inflates that number. A failure that reaches a waiting
  // sender is no such retry, so those failures count like those of requests.
  const mayBeRetried = isJob(route) || (isHandler(route) && !failsForSenders(reports, service, context));
  const only = mayBeRetried ? 'quiet' : undefined;
  const findFailing = (isOpen: boolean): MemberRoute[] =>
    route === ANY_ROUTE || isUsual ? [] : findFailingReports(reports, figures, { isOpen, only });
  const enoughToStayOpen = findFailing(true);
  const isLasting = hasLastedInWindows(
    { failed: countRouteFailures(enoughToStayOpen), count: total },
    `${key} ${route}`,
    past,
  );
  const established = new Set(isLasting ? enoughToStayOpen : findFailing(false));
  const continuing = !isUsual && past.isReported(key, route) ? findContinuing(reports) : [];
  const stillFailing = enoughToStayOpen.filter(
    (report) => past.open.has(key) || timesOutOnBlamedServer(report, context),
  );
  const failing = new Set([...established, ...stillFailing, ...continuing]);
  return { total, isUsual, isOnTop, clients, established, failing };
}

/**
 * True if the route times out on a server that has lately had a problem. The calls to a server that stalls now and then
 * all succeed in the end, so only the route's timeouts can keep that problem open, or bring it back.
 */
function timesOutOnBlamedServer({ failures }: MemberRoute, { past }: Context): boolean {
  const serverKey = failures.via && hasWaited(failures) ? buildDependencyKey(failures.via) : undefined;
  return typeof serverKey === 'string' && past.openAt.has(serverKey);
}

function hasFewRecentFailures({ member, failures }: MemberRoute, facts: Facts): boolean {
  const { count, failed } = tallyRequests([member], facts);
  return Math.min(failed, failures.failed) < Math.max(FAILURES_MIN, ORDINARY_SHARE * count);
}

/**
 * Finds message handlers that have been running for long without waiting for a call. These symptoms can explain the
 * timeouts of senders, which give up before the member itself reports the handler as hung.
 */
export function findHandlerSymptoms(service: Service, { facts }: Context): HandlerSymptom[] {
  const { key, expected } = service;
  const symptoms: HandlerSymptom[] = [];
  for (const member of expected) {
    const { waiting = [], calls = [] } = getFreshReport(member, facts) ?? {};
    const handler = waiting.find(({ route, via }) => {
      if (!isAwaitedHandler(route)) return false;
      // If the agent cannot tell what the handler waits for, any slow call of the member may be the reason.
      return via === undefined ? !calls.some(({ slow }) => slow) : via === '';
    });
    if (handler === undefined) continue;
    const { route } = handler;
    symptoms.push({ kind: 'handler', key, service, member, route, isMaterial: false, sinceUnixMs: facts.nowUnixMs });
  }
  return symptoms;
}

/** Returns the failing routes of a member. A member that has failures but names no route gets one `ANY_ROUTE` entry. */
function listFailingRoutes(member: Watched, facts: Facts): readonly RouteReport[] {
  const { routes = [], calls = [], requests } = getFreshReport(member, facts) ?? {};
  const { count = 0, failed = 0, status = '' } = requests ?? {};
  // Ignore a route's old streak of connection errors once the server answers again. A rarely used route keeps its
  // streak until its next request, which may come long after the outage.
  const isOver = ({ isStuck, failures }: RouteReport): boolean => {
    const hasOnlyOldConnectErrors = !isStuck && failures.failed === 0 && failures.class === 'connect';
    return (
      hasOnlyOldConnectErrors && calls.some((call) => call.to === failures.via && call.n > 0 && !call.failures?.streak)
    );
  };
  // Only other routes can show the repair of requests that fail before routing.
  const isRoutedAgain = ({ route, failures: { lastMs } }: RouteReport): boolean =>
    lastMs >= STOPPED.leastMs &&
    isUnrouted(route, member.service, facts) &&
    facts.reports?.baselines.get(member.service)?.ledger.all.failures.hasStoppedFailing === true;
  const failsWithoutRoute = routes.length === 0 && (failed !== 0 || isMarkedForErrors(member));
  if (!failsWithoutRoute) return routes.filter((route) => !isOver(route) && !isRoutedAgain(route));
  const failures = { failed, streak: 0, streakMs: 0, lastMs: 0, code: String(status) };
  return [{ route: ANY_ROUTE, n: count, failures }];
}

/** True if a member of the service consumes for a group that is stuck, or that has recently had a problem. */
function isInStuckGroup({ all: members }: Service, { facts, past }: Context): boolean {
  if (members.some(({ failing }) => failing?.cause === 'stuck')) return true;
  return (facts.groups ?? []).some((group) => {
    const isTroubled = group.state === 'stuck' || past.openAt.has(buildConsumerGroupKey(group));
    return isTroubled && members.some(({ nodeId }) => group.members.includes(nodeId));
  });
}

/**
 * Estimates the traffic of a route on the members where the route does not fail, because those members do not report
 * the route. Returns one factor for each such member, where 1 means as much traffic as an average failing member has.
 */
function estimatePeerLoads(reports: readonly MemberRoute[], answering: readonly Watched[], facts: Facts): number[] {
  const members = reports.map(({ member }) => member);
  const reporting = new Set(members);
  const meanCount = isInTotals(reports[0]?.route ?? '') ? tallyRequests(members, facts).count / members.length : 0;
  return answering
    .filter((member) => !reporting.has(member) && isPeer(member, members))
    .map((peer) => (meanCount === 0 ? 1 : (getFreshReport(peer, facts)?.requests.count ?? 0) / meanCount));
}

/** Returns the reports of the members on which the route fails. With `isOpen`, lower thresholds apply. */
function findFailingReports(
  reports: readonly MemberRoute[],
  figures: readonly Figures[],
  judging: Judging,
): MemberRoute[] {
  if (countRouteFailures(reports) < FAILURES_MIN && !reports.some(({ isStuck }) => isStuck)) return [];
  // A long-running job from a queue is not a failure, because nobody waits for the job and some jobs do take long.
  const isLongQueueJob = ({ route, isStuck, failures }: MemberRoute): boolean =>
    isOfQueue(route) && !isStuck && failures.code === 'hung';
  if (reports.every(isLongQueueJob)) return [];
  const failing = new Set(selectOutageReports(figures, judging));
  // A member with a far lower failure share than the worst member has only ordinary errors, and is left out.
  const leastShare = MINOR_SHARE * findHighestShare(reports);
  return reports.filter(
    (report) => failing.has(report) && (report.isStuck || computeFailedShare(report) >= leastShare),
  );
}

/**
 * Takes the reports of a route that an open problem lists. Returns those in which the route still fails by itself, and
 * not because of a call. Such a route recovers only when the errors stop, so that a random dip of the failure share
 * does not close the problem.
 */
function findContinuing(reports: readonly MemberRoute[]): MemberRoute[] {
  const withOwnErrors = reports.filter(
    ({ route, failures }) => isRequest(route) && failures.failed > 0 && !failures.via,
  );
  const failed = sumBy(withOwnErrors, ({ failures }) => failures.failed);
  // A single failure suffices if no request succeeded, because members that were just started have had few requests.
  const hasNoSuccess = failed > 0 && withOwnErrors.every(({ n, failures }) => failures.failed === n);
  if (!hasNoSuccess && (failed < FAILURES_MIN || hasStopped(withOwnErrors, failed))) return [];
  const leastShare = MINOR_SHARE * findHighestShare(withOwnErrors);
  return withOwnErrors.filter((report) => computeFailedShare(report) >= leastShare);
}

/**
 * `noticed` holds the reports of the members on which a route counts as failing. If all those members run a new
 * version, adds the other members of that version that have had the same error on the route. Near a threshold, chance
 * decides which member crosses it first, and that member must not be blamed alone.
 */
function addSameVersion(
  noticed: MemberRoute[],
  reports: readonly MemberRoute[],
  service: Service,
  { facts }: Context,
): MemberRoute[] {
  const [first] = noticed;
  const noticedMembers = noticed.map(({ member }) => member);
  const rollout = first && findSharedRollout(service.name, noticedMembers, facts);
  if (rollout === undefined) return noticed;
  const runsNewVersion = ({ member }: MemberRoute): boolean => isOfRollout(member, rollout);
  const earlierReports = service.expected.flatMap((member) =>
    (getFreshReport(member, facts)?.earlierRoutes ?? [])
      .filter(({ route }) => route === first?.route)
      .map(({ route, failures }) => ({ member, route, n: 0, failures: { ...failures, ...NO_FAILURES } })),
  );
  const noticedError = identifyWorstError(noticed);
  const withSameError = [...reports, ...earlierReports].filter(
    (report) => !noticed.includes(report) && identifyWorstError([report]) === noticedError,
  );
  // A bug that only the new version has counts at any failure share. With other errors, a member is added only if its
  // failure share is comparable to that of the worst failing member.
  const isNewBug = withSameError.every((report) => runsNewVersion(report) && isBug(report.failures));
  const leastShare = isNewBug ? 0 : MINOR_SHARE * findHighestShare(noticed);
  const added = withSameError.filter((report) => runsNewVersion(report) && computeFailedShare(report) >= leastShare);
  return [...noticed, ...added];
}

function identifyWorstError(reports: readonly MemberRoute[]): string {
  const failure = findCommonestFailure(reports);
  return failure ? [classifyFailure(failure), failure.code, failure.at].join() : '';
}
