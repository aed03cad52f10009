/** Turns the losses in the ledgers of a service into symptoms. `of-work.ts` does that for work that fails. */
import { isOwnMember } from '@muster/membership';
import {
  type BaselinesView,
  CLEAR_SHARE,
  computeTallyShare,
  HANDFUL,
  isOverflow,
  isRequest,
  isUncountedWork,
  type Loss,
  sumBy,
} from '@muster/reports';
import { getFreshReport, convertToUnixMs, type Facts } from '../input/facts.js';
import { isHiddenFault } from '../input/fault.js';
import { identifyRoute } from '../input/past.js';
import { findSuspectRelease } from '../topology/rollouts.js';
import type { Context, Service } from '../topology/topology.js';
import { ANY_ROUTE, computeLostRate, type Found, losesWrites, type LossSymptom } from './loss.js';
import { findRejections } from './of-rejections.js';

type Finder = (baselines: BaselinesView, service: Service, context: Context) => Found[];

/** A few series of one form are enough to find the cause. A caught error counts once on each member. */
const SERIES_MAX = 8;
const CAUGHT_MAX = 64;
const FINDERS: readonly Finder[] = [findRejections, findAbsence, findUnused, findCaught, findDry, findDeadLetters];

export function findLossSymptoms(service: Service, context: Context): LossSymptom[] {
  const { facts } = context;
  const baselines = facts.reports?.baselines.get(service.name);
  // Other rules report a service that has no member which serves.
  if (baselines === undefined || service.servingCount === 0) return [];
  return FINDERS.flatMap((find) =>
    find(baselines, service, context).slice(0, find === findCaught ? CAUGHT_MAX : SERIES_MAX),
  ).map((found) => ({
    ...found,
    kind: 'loss',
    key: service.key,
    service,
    sinceUnixMs: convertToUnixMs(found.loss.sinceMs, facts),
  }));
}

const sortByLoss = (found: Found[]): Found[] => found.sort((a, b) => computeLostRate(b.loss) - computeLostRate(a.loss));
const readNowMs = ({ reports }: Facts): number => reports?.nowMs ?? 0;

/** Work is counted when it ends, so work that hangs looks absent. */
const isHanging = (service: Service, isOfRoute: (route: string) => boolean, facts: Facts): boolean =>
  service.expected.some((member) => getFreshReport(member, facts)?.waiting.some(({ route }) => isOfRoute(route)));

/** A route may have been retired. One that has just failed is left out, because clients who have given up return late. */
function findUnused({ ledger }: BaselinesView, service: Service, { facts, past }: Context): Found[] {
  return sortByLoss(
    ledger.unusual.flatMap(({ name: route, ledger: { goodWork } }): Found | [] => {
      const loss = past.explained.has(identifyRoute({ key: service.key, route })) ? undefined : goodWork?.unused;
      if (loss === undefined || isOverflow(route) || isHanging(service, (waiting) => waiting === route, facts))
        return [];
      return { form: 'unused', route, loss, isMaterial: true, isInDoubt: true };
    }),
  );
}

/** A service may have stopped sending on purpose. */
function findDry({ flows }: BaselinesView, _service: Service, { facts }: Context): Found[] {
  const losses = flows.listDry(readNowMs(facts));
  return sortByLoss(
    losses.map((loss) => ({ form: 'dry', route: loss.topic, loss, isMaterial: true, isInDoubt: true })),
  );
}

function findCaught({ errors }: BaselinesView, service: Service, { facts, past }: Context): Found[] {
  const found = errors.listCaught(readNowMs(facts)).flatMap((caught): Found | [] => {
    const { of: route, to, counted, tally } = caught;
    const member = service.expected.find(({ nodeId }) => nodeId === caught.nodeId);
    // If a server fails, only the route that has gone on without the write shows a loss, because a timer tries again.
    const isRetried = to !== undefined && counted.isCallFailure;
    if (tally.failed < HANDFUL || isRetried || !member || !getFreshReport(member, facts)) return [];
    // Muster's own services log what other rules report.
    if (isUncountedWork(route) && isOwnMember(member)) return [];
    // While such a problem is open, a member that has just replaced another need not prove the error again.
    const isReported = caught.isKnownFault && isHiddenFault(past.findProblem(service.key)?.faultKind);
    // If a server fails, that server is the problem, and the caught error only shows the harm.
    const isMaterial = !counted.isCallFailure && (caught.isEstablished || isReported);
    const sinceMs = readNowMs(facts) - caught.sinceMs;
    // Work that meets a new error has probably not ended as it should if a write has failed, or since a release.
    const isInDoubt = !losesWrites({ caught, isMaterial });
    const trouble = { members: [member], sinceUnixMs: convertToUnixMs(sinceMs, facts) };
    const isSinceRelease = !isUncountedWork(route) && findSuspectRelease(service, trouble, facts) !== undefined;
    const isLost = !isInDoubt || isSinceRelease;
    const lost = isLost ? tally.failed : 0;
    const loss: Loss = {
      sinceMs,
      good: tally.count - lost,
      lost,
      share: computeTallyShare(tally),
      isLasting: isMaterial,
    };
    return { form: 'caught', route, loss, member, caught, isMaterial, isInDoubt };
  });
  return sortByLoss(found).sort((a, b) => Number(b.isMaterial) - Number(a.isMaterial));
}

/** A handler of retries may wait before its first record, so the assignments count as well as the finished work. */
function readsTopic(service: Service, topic: string, facts: Facts): boolean {
  if (service.servingCount > 0 && facts.reports?.baselines.get(service.name)?.flows.reads(topic)) return true;
  const groups = service.expected.flatMap((member) => [
    ...(getFreshReport(member, facts)?.seats?.byGroup.values() ?? []),
  ]);
  return groups.some(({ topics }) => topics.has(topic));
}

function findDeadLetters({ flows }: BaselinesView, _service: Service, { facts, topology }: Context): Found[] {
  return sortByLoss(
    flows.listDeadLetters(readNowMs(facts)).map((loss) => {
      const { handler: route, to, latest, share, isLasting: isMaterial } = loss;
      const readers = topology.services.filter((reader) => readsTopic(reader, to, facts));
      const isRetried = readers.some(({ name }) => facts.reports?.baselines.get(name)?.flows.failsOn(to) !== true);
      const shareOfService = (share * latest.count) / Math.max(latest.count, flows.expectWork(latest.ms));
      // A share that has been there from the start may be how the application always works.
      const isInDoubt = isRetried || !isMaterial || loss.usualShare === undefined;
      return { form: 'dead-letters', route, loss, readers, isRetried, shareOfService, isMaterial, isInDoubt };
    }),
  );
}

/**
 * Finds a service whose traffic has stopped. The symptom can open a problem only for a service that is called from
 * outside the cluster, because members that call an internal service would report their failing calls themselves.
 */
function findAbsence({ ledger }: BaselinesView, service: Service, context: Context): Found[] {
  const { loss } = ledger.traffic;
  if (loss === undefined || isHanging(service, isRequest, context.facts)) return [];
  const outsideCount = countOutsideRequests(service, context);
  const isEntry = outsideCount > ledger.all.failures.usual.count / 2;
  const allCount = sumBy(context.topology.services, (other) => (isEntry ? countOutsideRequests(other, context) : 0));
  const share = isEntry ? outsideCount / allCount : 0;
  // A service with a small share of the outside traffic may have been retired, and its traffic may stop every evening.
  const isInDoubt = share < CLEAR_SHARE;
  const isMaterial = isEntry && loss.isLasting && (loss.isDayKnown || !isInDoubt);
  return [{ form: 'absent', route: ANY_ROUTE, loss, isEntry, share, isMaterial, isInDoubt: isInDoubt || !isMaterial }];
}

/** Estimates how many requests the service receives from outside the cluster in about one day. */
function countOutsideRequests(service: Service, { facts, topology }: Context): number {
  const series = [...(facts.reports?.baselines.get(service.name)?.series.values() ?? [])];
  const requestCount = sumBy(series, ({ name, ledger }) => (isRequest(name) ? ledger.failures.usual.count : 0));
  const fromMembersCount = sumBy([...topology.listUsualCallers(service).values()], (count) => count);
  return Math.max(0, requestCount - fromMembersCount);
}
