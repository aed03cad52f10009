/**
 * Finds calls that fail or wait. Each calling service gets one symptom for each troubled target, and each troubled
 * dependency gets one symptom for all its callers. Calls that fail before they leave the process get a client symptom.
 */
import type { CallReport, Waiting } from '@muster/contracts';
import {
  type Calls,
  countFailuresOrStreak,
  FAILURES_MIN,
  findCommonestFailure,
  GROWN_TIMES,
  hasLostCalls,
  IDLE_AFTER_MS,
  isAwaitedHandler,
  isDestination,
  measureTroubleMs,
  ORDINARY_SHARE,
  PERIOD,
  selectOutageReports,
  SERVER_FINE_BELOW_TIMES,
  sumBy,
  type Target,
  WINDOW_MS,
} from '@muster/reports';
import { hasWaited } from '../input/errors.js';
import { type Facts, getFreshReport, convertToUnixMs } from '../input/facts.js';
import type { Context, Service } from '../topology/topology.js';
import { findMissingReplies } from './of-replies.js';
import type { CallsSymptom, ClientSymptom, DependencySymptom, Symptom } from './symptom.js';

/**
 * At most this many dependencies can open a problem at once, so that a service which calls very many servers does not
 * crowd out other problems.
 */
const DEPENDENCIES_MAX = 20;
const UNCONNECTED_CODE = /^E(?:CONNREFUSED|NOTFOUND|AI_AGAIN|(?:HOST|NET)UNREACH)$|CERT/;

/** Returns the number of failures in a report, or 0 if the last failure is too old to explain anything. */
export const countRecentFailures = ({ failures }: Pick<Calls, 'failures'>): number =>
  (failures?.lastMs ?? 0) > IDLE_AFTER_MS ? 0 : countFailuresOrStreak(failures);
export const countSlowCalls = ({ slow = 0, overdue = 0 }: Calls): number => Math.max(slow, overdue);
export const countFailedOrSlowCalls = (calls: Calls): number => countRecentFailures(calls) + countSlowCalls(calls);
export const countCalls = (calls: Calls): number => Math.max(calls.n, countFailedOrSlowCalls(calls));

export function findCallSymptoms(
  context: Context,
  otherSymptoms: readonly Symptom[],
): (CallsSymptom | DependencySymptom)[] {
  if (!isAnalysisNeeded(context, otherSymptoms)) return [];
  const callSymptoms = context.topology.targets.flatMap((target) => findCallerSymptoms(target, context));
  return [...callSymptoms, ...findDependencySymptoms(callSymptoms, context)];
}

/**
 * False while the cluster has only isolated errors. The calls are not analysed then, which saves a
 * large cluster much work.
 */
function isAnalysisNeeded({ facts, past }: Context, otherSymptoms: readonly Symptom[]): boolean {
  if ([...past.open].some((key) => key.startsWith('dependency/'))) return true;
  if (facts.reports !== undefined && hasLostCalls(facts.reports)) return true;
  const mayComeFromCalls = (symptom: Symptom): boolean => symptom.kind !== 'member' || Boolean(symptom.member.failing);
  if (otherSymptoms.some((symptom) => symptom.isMaterial && mayComeFromCalls(symptom))) return true;
  return facts.members.some((member) => facts.reports?.findReport(member)?.calls.some(hasMoreThanIsolatedErrors));
}

function hasMoreThanIsolatedErrors({ n, failures, overdue, slow = 0 }: CallReport): boolean {
  if (overdue || failures?.streak) return true;
  return slow + (failures?.failed ?? 0) > Math.min(FAILURES_MIN - 1, ORDINARY_SHARE * n);
}

/** True if a dependency fails and may have a problem of its own. An external host never has its own problem. */
const canHaveProblem = ({ failing, isExternal }: Target): boolean => failing.length > 0 && !isExternal;

function findDependencySymptoms(callSymptoms: readonly CallsSymptom[], { facts, past }: Context): DependencySymptom[] {
  // Dependencies are ranked by three criteria in this order: failing first, non-HTTP first, and open problems first.
  const rank = (target: Target): number =>
    (canHaveProblem(target) ? 4 : 0) + (target.scheme.startsWith('http') ? 0 : 2) + (past.open.has(target.key) ? 1 : 0);
  return [...new Set(callSymptoms.map(({ target }) => target))]
    .filter(({ service, place }) => service === null && !isDestination(place))
    .sort((a, b) => rank(b) - rank(a))
    .map((target, position): DependencySymptom => {
      const { key, failing } = target;
      const isMaterial = canHaveProblem(target) && (position < DEPENDENCIES_MAX || past.open.has(key));
      return {
        kind: 'dependency',
        key,
        target,
        isMaterial,
        sinceUnixMs: convertToUnixMs(measureTroubleMs(failing), facts),
      };
    });
}

/**
 * Returns one symptom for each service whose calls to the target fail or wait. A service's calls to itself are ignored.
 */
function findCallerSymptoms(target: Target, context: Context): CallsSymptom[] {
  const { facts, topology } = context;
  const reports = target.calls.concat(target.excused);
  const failing = new Set(target.failing);
  const isTroubled = (report: Calls): boolean =>
    failing.has(report) || isTroubledByTarget(report, facts) || blocksHandler(report, facts);
  const troubledByService = Map.groupBy(reports.filter(isTroubled), ({ from }) => from.service);
  troubledByService.delete(target.service ?? '');
  if (troubledByService.size === 0) return [];

  const excused = new Set(target.excused);
  const reportsByService = Map.groupBy(reports, ({ from }) => from.service);
  return Array.from(troubledByService, ([name, calls]): CallsSymptom => {
    const service = topology.getService(name);
    const failed = sumBy(calls, ({ failures }) => countFailuresOrStreak(failures));
    const slow = sumBy(calls, countSlowCalls);
    const count = Math.max(failed, sumBy(reportsByService.get(name) ?? [], countCalls));
    const waitedCount = slow + sumBy(calls, countTimedOutCalls);
    const isBlocking = calls.some((report) => blocksHandler(report, facts));
    const answerable = (reportsByService.get(name) ?? []).filter((report) => !excused.has(report));
    const missingReplies = findMissingReplies(answerable, target, context);
    const missesReplies = missingReplies.some((missing) => missing.isFailing);
    const isFailing = missesReplies || calls.some((report) => failing.has(report));
    // Only recent failures can open a problem, because callers may have stopped calling a service that
    // was removed on purpose.
    const hasRecentTrouble = sumBy(calls, countRecentFailures) + slow > 0;
    return {
      kind: 'calls',
      key: service.key,
      service,
      target,
      calls,
      count,
      failed,
      slow,
      isFailing,
      isBlocking,
      missingReplies,
      isWaiting: isBlocking || missesReplies || waitedCount >= Math.max(FAILURES_MIN, ORDINARY_SHARE * count),
      isUnconnected: failed > slow && UNCONNECTED_CODE.test(findCommonestFailure(calls)?.code ?? ''),
      isMaterial: isFailing && (target.service !== null || missesReplies) && hasRecentTrouble,
      sinceUnixMs: convertToUnixMs(measureTroubleMs(calls), facts),
    };
  });
}

const countTimedOutCalls = (calls: Calls): number =>
  calls.failures && hasWaited(calls.failures) ? countRecentFailures(calls) : 0;

/**
 * True if some of the calls fail or are slow, unless the calls are slow only because they queue in the caller's pool.
 */
const isTroubledByTarget = (calls: Calls, facts: Facts): boolean =>
  countFailedOrSlowCalls(calls) > 0 && (Boolean(calls.overdue) || !isQueuedInOwnPool(calls, facts));

/**
 * True if a route of the calling member is stuck on these calls, or if a message handler waits or times out on them.
 */
function blocksHandler({ from, to, n, old, overdue, slow, failures }: Calls, facts: Facts): boolean {
  const hasRecentAnswers = n > 0 && !old;
  const isStalled = Boolean(slow ?? overdue) && !hasRecentAnswers;
  if (!failures?.streak && !isStalled) return false;
  const { waiting = [], routes = [] } = getFreshReport(from, facts) ?? {};
  // If the agent cannot tell which call a request or handler waits for, any overdue call is assumed to be that call.
  const isOnTheseCalls = ({ via }: Pick<Waiting, 'via'>): boolean =>
    via === undefined ? Boolean(overdue) : via === to;
  const failingRoutes = routes.filter((route) => route.failures.streak > 0 && isOnTheseCalls(route.failures));
  if (failingRoutes.some(({ isStuck }) => isStuck)) return true;
  const timedOutRoutes = failingRoutes.filter(
    (route) => route.failures.via && route.failures.failed > 0 && hasWaited(route.failures),
  );
  return [...waiting.filter(isOnTheseCalls), ...timedOutRoutes].some(({ route }) => isAwaitedHandler(route));
}

/**
 * True if the calls spend most of their time waiting for the caller's own connection pool, while the server is fine.
 * The server is fine if it answers clearly more calls than usual, or the usual number without being much slower.
 */
function isQueuedInOwnPool({ from, to, n, ms, old, poolMs = 0, failures }: Calls, { reports }: Facts): boolean {
  if (reports === undefined || old || failures || poolMs <= ms) return false;
  const usualLoad = reports.baselines.get(from.service)?.load.sumUsualBefore(reports.nowMs - PERIOD.ms);
  const usualCalls = usualLoad?.uses?.find((use) => use.to === to);
  if (usualLoad === undefined || !usualCalls?.n) return false;
  const rateGrowth = n / WINDOW_MS / (usualCalls.n / usualLoad.spanMs);
  const isAboutAsQuick = ms < (SERVER_FINE_BELOW_TIMES * usualCalls.ms) / usualCalls.n;
  return rateGrowth >= GROWN_TIMES || (rateGrowth >= 1 && isAboutAsQuick);
}

const isMostlySlow = ({ slow = 0, n }: CallReport): boolean => slow >= Math.max(FAILURES_MIN, n / 2);

export function findClientSymptoms(service: Service, { facts, past }: Context): ClientSymptom[] {
  const { key, expected } = service;
  const symptoms: ClientSymptom[] = [];
  for (const member of expected) {
    const calls = getFreshReport(member, facts)?.calls ?? [];
    for (const { to, n, local } of calls) {
      if (local === undefined) continue;
      // An exhausted pool is not blamed while any target of the member is slow. Requests may hold their pooled
      // connections while they wait for that slow target.
      if (classifyClientFault(local) === 'pool' && calls.some(isMostlySlow)) continue;
      const { overdue = 0, failures } = local;
      const figures = { ...local, n: n + (failures?.failed ?? 0) };
      if (selectOutageReports([figures], { isOpen: past.open.has(key) }).length === 0) continue;
      const sinceUnixMs = convertToUnixMs(measureTroubleMs([figures]), facts);
      symptoms.push({ kind: 'client', key, service, member, to, overdue, failures, isMaterial: true, sinceUnixMs });
    }
  }
  return symptoms;
}

/**
 * Returns why calls do not leave the process. An exhausted pool is assumed unless the failure's class says otherwise.
 */
export const classifyClientFault = ({ failures }: Pick<Calls, 'failures'>): 'pool' | 'local' | 'starved' =>
  failures?.class === 'local' || failures?.class === 'starved' ? failures.class : 'pool';
