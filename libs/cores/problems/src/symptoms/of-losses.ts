/**
 * Finds the symptoms of good work that is lost without a failure: work that is rejected instead, a route that is no
 * longer used, a topic to which nothing is sent any more, dead letters, and a service whose traffic has stopped.
 */
import {
  type BaselinesView,
  CLEAR_SHARE,
  isHandler,
  isInTotals,
  isOverflow,
  isRequest,
  isUnplanned,
  type Loss,
  OUTAGE_SHARE,
  type Outcomes,
  sumBy,
} from '@muster/reports';
import { getFreshReport, convertToUnixMs, type Facts } from '../input/facts.js';
import type { Context, Service } from '../topology/topology.js';
import {
  type AbsentSymptom,
  ANY_ROUTE,
  type DeadLettersSymptom,
  type DrySymptom,
  type RejectedSymptom,
  type UnusedSymptom,
} from './symptom.js';

/**
 * At most this many routes of a service get a symptom of one kind, because a few routes are enough to find the cause.
 */
const ROUTES_MAX = 8;

const computeLostRate = ({ expected, share, sinceMs }: Loss): number => (share * expected) / sinceMs;

/** Returns the baselines of a service that has a member which serves. Other rules report a service without one. */
const findBaselines = ({ name, servingCount }: Service, { reports }: Facts): BaselinesView | undefined =>
  servingCount === 0 ? undefined : reports?.baselines.get(name);

/** Work is counted when it ends, so work that hangs looks absent. */
const isHanging = (service: Service, isOfRoute: (route: string) => boolean, facts: Facts): boolean =>
  service.expected.some((member) => getFreshReport(member, facts)?.waiting.some(({ route }) => isOfRoute(route)));

export function findRejectionSymptoms(service: Service, { facts }: Context): RejectedSymptom[] {
  const baselines = findBaselines(service, facts);
  if (baselines === undefined) return [];
  const { outcomes: ofService, errors } = baselines;
  const buildSymptom = (route: string, outcomes: Outcomes): RejectedSymptom | [] => {
    const rejection = outcomes.goodWork?.rejection;
    const status = rejection && ofService.findRejectionStatus(outcomes, rejection);
    if (rejection === undefined || status === undefined) return [];
    const refusingRoute = route === ANY_ROUTE || rejection.isStray ? undefined : route;
    const behind = errors.findRefusalError(refusingRoute, status, rejection, facts.reports?.nowMs ?? 0);
    return {
      kind: 'rejected',
      key: service.key,
      service,
      route,
      status,
      isOfMessages: route === ANY_ROUTE ? isMostlyMessages(baselines) : isHandler(route),
      rejection,
      shareOfService: rejection.share,
      routeCount: 0,
      error: behind,
      hasUnplannedError: behind !== undefined && isUnplanned(behind),
      isMaterial: rejection.isLasting,
      sinceUnixMs: convertToUnixMs(rejection.sinceMs, facts),
    };
  };
  const ofRoutes = ofService.unusual
    .flatMap(({ name, outcomes }) => buildSymptom(name, outcomes))
    .sort((a, b) => computeLostRate(b.rejection) - computeLostRate(a.rejection));
  const ofAll = buildSymptom(ANY_ROUTE, ofService.all);
  return combineRejections([ofAll].flat()[0], ofRoutes, ofService.all.goodWork?.expectGood(1) ?? 0).slice(
    0,
    ROUTES_MAX,
  );
}

/** `ofRoutes` has the largest loss first. `usualRate` is the good work that the service does in each millisecond. */
function combineRejections(
  ofAll: RejectedSymptom | undefined,
  ofRoutes: readonly RejectedSymptom[],
  usualRate: number,
): RejectedSymptom[] {
  const lostRate = sumBy(ofRoutes, ({ route, rejection }) => (isInTotals(route) ? computeLostRate(rejection) : 0));
  const largestShare = Math.max(0, ...ofRoutes.map(({ rejection }) => rejection.share));
  const shareOfService = ofAll?.rejection.share ?? (usualRate === 0 ? 0 : Math.min(largestShare, lostRate / usualRate));
  const explainsAll = ofAll === undefined || lostRate >= computeLostRate(ofAll.rejection) / 3;
  const routeCount = explainsAll ? ofRoutes.length : 0;
  const symptoms = ofRoutes.map((symptom) => ({
    ...symptom,
    routeCount: ofRoutes.length,
    shareOfService: explainsAll ? shareOfService : 0,
  }));
  // If one route has the loss of a part of the service, that route says it better.
  const isOfOneRoute = routeCount === 1 && shareOfService < OUTAGE_SHARE;
  return ofAll === undefined || isOfOneRoute ? symptoms : [{ ...ofAll, routeCount }, ...symptoms];
}

/** True if the service's good work is mostly that of handlers, and not that of routes. */
function isMostlyMessages({ series }: BaselinesView): boolean {
  const sumGood = (isOfKind: (name: string) => boolean): number =>
    sumBy([...series.values()], ({ name, outcomes }) =>
      isOfKind(name) && isInTotals(name) ? outcomes.goodWork?.expectGood(1) : 0,
    );
  return sumGood(isHandler) > sumGood(isRequest);
}

export function findUnusedSymptoms(service: Service, { facts }: Context): UnusedSymptom[] {
  const symptoms: UnusedSymptom[] = [];
  for (const { name: route, outcomes } of findBaselines(service, facts)?.outcomes.unusual ?? []) {
    const loss = outcomes.goodWork?.absent;
    if (loss === undefined || isOverflow(route) || isHanging(service, (waiting) => waiting === route, facts)) continue;
    const sinceUnixMs = convertToUnixMs(loss.sinceMs, facts);
    symptoms.push({ kind: 'unused', key: service.key, service, route, loss, isMaterial: true, sinceUnixMs });
  }
  return symptoms.sort((a, b) => computeLostRate(b.loss) - computeLostRate(a.loss)).slice(0, ROUTES_MAX);
}

export function findDrySymptoms(service: Service, { facts }: Context): DrySymptom[] {
  return (findBaselines(service, facts)?.flows.listDry(facts.reports?.nowMs ?? 0) ?? [])
    .map((dry): DrySymptom => {
      const sinceUnixMs = convertToUnixMs(dry.sinceMs, facts);
      return { kind: 'dry', key: service.key, service, dry, isMaterial: true, sinceUnixMs };
    })
    .sort((a, b) => b.dry.expected - a.dry.expected);
}

/** A handler of retries may wait before its first record, so the assignments count as well as the finished work. */
function readsTopic(service: Service, topic: string, facts: Facts): boolean {
  if (findBaselines(service, facts)?.flows.reads(topic)) return true;
  const seats = service.expected.flatMap((member) => [
    ...(getFreshReport(member, facts)?.seats?.byGroup.values() ?? []),
  ]);
  return seats.some(({ topics }) => topics.has(topic));
}

export function findDeadLetterSymptoms(service: Service, { facts, topology }: Context): DeadLettersSymptom[] {
  const losses = findBaselines(service, facts)?.flows.listDeadLetters(facts.reports?.nowMs ?? 0) ?? [];
  return losses
    .sort((a, b) => b.passedOn - a.passedOn)
    .slice(0, ROUTES_MAX)
    .map((loss) => {
      const readers = topology.services.filter((reader) => readsTopic(reader, loss.to, facts));
      const isRetried = readers.some((reader) => findBaselines(reader, facts)?.flows.failsOn(loss.to) !== true);
      const sinceUnixMs = convertToUnixMs(loss.sinceMs, facts);
      const isMaterial = loss.isLasting;
      return { kind: 'dead-letters', key: service.key, service, loss, readers, isRetried, isMaterial, sinceUnixMs };
    });
}

/**
 * Finds a service whose traffic has stopped. The symptom can open a problem only for a service that is called from
 * outside the cluster, because members that call an internal service would report their failing calls themselves.
 */
export function findAbsenceSymptoms(service: Service, context: Context): AbsentSymptom[] {
  const { facts, topology } = context;
  const baselines = findBaselines(service, facts);
  const absence = baselines?.outcomes.traffic.loss;
  if (baselines === undefined || absence === undefined || isHanging(service, isRequest, facts)) return [];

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
