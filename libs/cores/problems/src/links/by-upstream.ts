/**
 * Links failing calls to a server without an agent, such as a proxy, to a troubled service behind that server.
 * Such a service is called an upstream. A link is made only if the calls and the upstream began to fail
 * together, and in similar numbers.
 */
import {
  findCommonestFailure,
  HANDFUL,
  MINOR_SHARE,
  SETTLING_MS,
  sumBy,
  type Target,
  TOGETHER_MS,
  WINDOW_MS,
} from '@muster/reports';
import { isGatewayStatus } from '../input/errors.js';
import { getFreshReport, findLatest, type Watched } from '../input/facts.js';
import { listConcernedKeys } from '../input/past.js';
import { type CallsSymptom, filterByKind, type Symptom } from '../symptoms/symptom.js';
import { isAnswering } from '../topology/members.js';
import type { Context, Service } from '../topology/topology.js';
import type { UpstreamEvidence } from '../topology/upstreams.js';
import { findCalleeTrouble } from './by-callee.js';
import { groupNotableCalls } from './by-calls.js';
import type { Graph } from './graph.js';

/**
 * A path is one possible explanation: calls to a server such as a proxy fail because of a service behind that server.
 */
interface Path {
  readonly target: Target;
  readonly callers: readonly CallsSymptom[];
  readonly service: Service;
  readonly knownBy: UpstreamEvidence;
  /** The symptoms of the upstream service that could explain the failing calls. */
  readonly trouble: readonly Symptom[];
}

/**
 * Counts the failed and missed requests of a service that its direct callers do not account for. These requests may
 * have come through a proxy.
 */
interface Unaccounted {
  /** The number of requests that the service fails or keeps waiting. */
  readonly failed: number;
  /** The number of requests that the service's lost members used to receive. */
  readonly missed: number;
}

const REFUSAL_CODE = /^(?:4\d\d|throttled)$/;

export function explainByUpstream(graph: Graph, context: Context): void {
  for (const [target, allCallers] of groupNotableCalls(graph)) {
    // The callers are tried together and then one by one, because they may use different upstreams of the same proxy.
    const attempts = allCallers.length > 1 ? [allCallers, ...allCallers.map((caller) => [caller])] : [allCallers];
    for (const callers of attempts) {
      if (!callers.every(graph.isUnlinked)) continue;
      const paths = findPaths(target, callers, graph, context);
      const wellKnownPaths = paths.filter(({ knownBy }) => knownBy !== 'stranger');
      for (const path of wellKnownPaths.length > 0 ? wellKnownPaths : paths) linkPath(path, graph);
    }
  }
}

function findPaths(target: Target, callers: readonly CallsSymptom[], graph: Graph, context: Context): Path[] {
  const candidates = listCandidates(target, callers, graph, context);
  const sufficient = candidates.filter((path) => doFiguresAgree([path], graph, context));
  // One proxy may spread the calls over several services, none of which accounts for the failures alone.
  const areSufficientTogether = candidates.length > 1 && doFiguresAgree(candidates, graph, context);
  return sufficient.length === 0 && areSufficientTogether ? candidates : sufficient;
}

/** Lists the services behind the target whose trouble fits the callers' errors, and began with those errors. */
function listCandidates(target: Target, callers: readonly CallsSymptom[], graph: Graph, context: Context): Path[] {
  const { topology } = context;
  return [...topology.listUpstreams(target)].flatMap(([name, knownBy]): Path | [] => {
    const service = topology.getService(name);
    if (callers.some(({ key }) => key === service.key)) return [];
    const trouble = [
      ...new Set(callers.flatMap((caller) => findCalleeTrouble(caller, callers, service, graph, context))),
    ];
    if (trouble.length === 0 && !isGone(service)) return [];
    // A service whose trouble is a result of these failing calls cannot also be their cause.
    const effects = graph.collectExplained(callers);
    if (trouble.some((symptom) => effects.has(symptom))) return [];
    const path = { target, callers, service, knownBy, trouble };
    return isPlausible(path) && (isInOpenProblem(path, context) || didBeginTogether(path, context)) ? path : [];
  });
}

const isGone = ({ expected }: Service): boolean => !expected.some(isAnswering);

function linkPath({ target, callers, service, trouble }: Path, graph: Graph): void {
  for (const caller of callers) graph.link(caller, trouble, 'upstream');
  if (trouble.length > 0) return;
  const failingTarget = { ...target, failing: callers.flatMap(({ calls }) => calls) };
  graph.blame({ kind: 'unanswered', key: service.key, service, symptoms: callers, target: failingTarget }, 'upstream');
}

/** True if the callers' errors are of a kind that the upstream service could have caused. */
function isPlausible({ callers, service, knownBy, trouble }: Path): boolean {
  // Refused connections mean that the proxy itself is down. The exception is another address of the service, such as its
  // virtual IP or a second port, which refuses connections when the service has no member left.
  const isEmptyAddress = (knownBy === 'name' || knownBy === 'host') && isGone(service);
  if (callers.every(({ isUnconnected }) => isUnconnected)) return isEmptyAddress;
  // A 4xx status or throttling is the server's own refusal, and not a failure that the server passes on.
  if (REFUSAL_CODE.test(findCommonestFailure(callers.flatMap(({ calls }) => calls))?.code ?? '')) return false;
  // A service that is only guessed to be behind the server must have symptoms. Having no members is not enough, because
  // the service may have been shut down on purpose.
  return knownBy !== 'stranger' || trouble.length > 0;
}

/** The start must match more closely the weaker the evidence is that the service stands behind the server. */
function didBeginTogether(path: Path, context: Context): boolean {
  const gapMs = measureStartGapMs(path, context);
  if (path.knownBy === 'host') return gapMs <= WINDOW_MS;
  if (path.knownBy !== 'stranger' || path.callers.some(({ isWaiting }) => isWaiting)) return gapMs <= TOGETHER_MS;
  return gapMs <= (isSameStatus(path, context) ? WINDOW_MS : SETTLING_MS);
}

/** True if the service answers with the very status that the callers get from the server. */
function isSameStatus({ callers, service }: Path, { facts }: Context): boolean {
  const code = findCommonestFailure(callers.flatMap(({ calls }) => calls))?.code;
  return service.expected.some((member) => {
    const { status, failed = 0 } = getFreshReport(member, facts)?.requests ?? {};
    return failed > 0 && String(status) === code;
  });
}

/** True if the services on these paths together fail about as many requests as the callers see fail. */
function doFiguresAgree(paths: readonly Path[], graph: Graph, context: Context): boolean {
  const { callers = [] } = paths[0] ?? {};
  const counts = paths.map(({ service }) => countUnaccounted(service, graph, context));
  const unaccounted = { failed: sumBy(counts, ({ failed }) => failed), missed: sumBy(counts, ({ missed }) => missed) };
  const coversHalf = unaccounted.failed + unaccounted.missed >= countBadCalls(callers) / 2;
  if (paths.every((path) => isInOpenProblem(path, context)))
    return coversHalf || paths.every(({ service }) => isGone(service));
  // A service that sends the same status may fail more requests than the callers see, because a proxy has other clients.
  const needsExactCount = paths.some((path) => path.knownBy === 'stranger' && !isSameStatus(path, context));
  return coversHalf && (!needsExactCount || doCountsMatch(callers, unaccounted));
}

/** True if an open problem already joins the server, its callers and the upstream service. */
function isInOpenProblem({ target, callers, service }: Path, { past }: Context): boolean {
  return past.problems.some(
    (problem) =>
      problem.dependencies?.includes(target.key) &&
      [service, ...callers].every(({ key }) => listConcernedKeys(problem).includes(key)),
  );
}

/**
 * True if the callers and the upstream service count nearly the same number of failed requests. This stricter test
 * applies to a service that is only guessed to be behind the server.
 */
function doCountsMatch(callers: readonly CallsSymptom[], { failed, missed }: Unaccounted): boolean {
  const badCount = countBadCalls(callers);
  const callCount = sumBy(callers, ({ count }) => count);
  const isSame = (a: number, b: number): boolean => Math.abs(a - b) <= MINOR_SHARE * Math.max(callCount, HANDFUL);
  if (missed > failed)
    return isGatewayStatus(findCommonestFailure(callers.flatMap(({ calls }) => calls))) || isSame(missed, callCount);
  // Counts of waiting calls may differ by a factor of two, because the caller and the upstream service wait for
  // different times before they count a request as slow.
  return callers.some(({ isWaiting }) => isWaiting) ? failed <= 2 * badCount : isSame(failed, badCount);
}

/** Counts the calls that are slow, or that have failed in the last report window. */
const countBadCalls = (callers: readonly CallsSymptom[]): number =>
  sumBy(callers, ({ slow, calls }) => slow + sumBy(calls, ({ failures }) => failures?.failed));

function countUnaccounted(service: Service, graph: Graph, { facts }: Context): Unaccounted {
  const symptoms = graph.listSymptomsAt(service.key);
  const waitingWork = service.expected.flatMap((member) => getFreshReport(member, facts)?.waiting ?? []);
  const badWorkCount =
    sumBy(filterByKind('failed', symptoms), ({ failures }) => failures.failed) + sumBy(waitingWork, ({ n }) => n);
  const waitingCallCount = countBadCalls(filterByKind('calls', symptoms).filter(({ isWaiting }) => isWaiting));

  const lastChangeUnixMs = findLastChange(service);
  const isRecentlyLost = (member: Watched): boolean =>
    !isAnswering(member) && lastChangeUnixMs - member.changedAtUnixMs < TOGETHER_MS;
  const missedCount = sumBy(service.all.filter(isRecentlyLost), (member) =>
    isGone(service) || member.status !== 'LEFT' ? facts.reports?.findReport(member)?.requests.count : 0,
  );

  const directCallers = filterByKind('calls', graph.symptoms).filter(({ target }) => target.key === service.key);
  return {
    failed: Math.max(0, Math.max(badWorkCount, waitingCallCount) - countBadCalls(directCallers)),
    missed: Math.max(0, missedCount - sumBy(directCallers, ({ count }) => count)),
  };
}

const findLastChange = (service: Service): number =>
  findLatest([0, ...service.all.map(({ changedAtUnixMs }) => changedAtUnixMs)]);

/**
 * Returns the time between the start of the callers' failures and the nearest start of trouble in the upstream service.
 */
function measureStartGapMs({ target, callers, service, trouble }: Path, { past }: Context): number {
  // The opening time of a problem also counts as a start, because intermittent failures do not show when they began.
  const findOpenedAt = (key: string): number =>
    past.problems.find((problem) => listConcernedKeys(problem).includes(key))?.openedAtUnixMs ?? Infinity;
  const callersStart = Math.min(...callers.map(({ sinceUnixMs }) => sinceUnixMs), findOpenedAt(target.key));
  const troubleStarts = trouble.map((symptom) => {
    const isIntermittent = symptom.form === 'failed' && symptom.failures.streak < HANDFUL;
    return isIntermittent ? Math.min(symptom.sinceUnixMs, findOpenedAt(service.key)) : symptom.sinceUnixMs;
  });
  const upstreamStarts = troubleStarts.length > 0 ? troubleStarts : [findLastChange(service)];
  return Math.min(...upstreamStarts.map((start) => Math.abs(start - callersStart)));
}
