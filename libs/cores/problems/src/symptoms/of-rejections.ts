/** Finds the routes and handlers of a service whose good work gets redirects, refusals or error replies instead. */
import {
  type BaselinesView,
  FAILURES_MIN,
  isGraphqlField,
  isHandler,
  isInTotals,
  isRequest,
  isUnplanned,
  type Ledger,
  NEARLY_ALL,
  OUTAGE_SHARE,
  sumBy,
  WINDOW_MS,
} from '@muster/reports';
import { findSuspectRelease } from '../topology/rollouts.js';
import type { Context, Service } from '../topology/topology.js';
import { ANY_ROUTE, computeLostRate, type Found, type RejectedSymptom } from './loss.js';

type Rejected = Pick<RejectedSymptom, 'route' | 'loss' | 'status' | 'counted'>;

const UNAUTHORIZED = 401;
const isPermanentRedirect = (status: number): boolean => status === 301 || status === 308;
const computeRate = ({ loss }: Rejected): number => computeLostRate({ ...loss, lost: loss.expected - loss.good });

export function findRejections(baselines: BaselinesView, service: Service, context: Context): Found[] {
  const { ledger: ofService, errors } = baselines;
  const read = (route: string, ledger: Ledger): Rejected | [] => {
    const loss = ledger.goodWork?.rejection;
    const status = loss && ofService.findRejectionStatus(ledger, loss);
    if (loss === undefined || status === undefined) return [];
    const refusingRoute = route === ANY_ROUTE || loss.isStray ? undefined : route;
    const counted = errors.findRefusalError(refusingRoute, status, loss, context.facts.reports?.nowMs ?? 0);
    return { route, loss, status, counted };
  };
  const ofRoutes = ofService.unusual.flatMap(({ name, ledger }) => read(name, ledger));
  const [ofAll] = [read(ANY_ROUTE, ofService.all)].flat();
  if (ofAll === undefined && ofRoutes.length === 0) return [];

  const lostRate = sumBy(ofRoutes, (rejected) => (isInTotals(rejected.route) ? computeRate(rejected) : 0));
  const largestShare = Math.max(0, ...ofRoutes.map(({ loss }) => loss.share));
  const shareOfService = ofAll?.loss.share ?? Math.min(largestShare, lostRate / (ofService.all.goodPerMs || Infinity));
  const explainsAll = ofAll === undefined || lostRate >= computeRate(ofAll) / 3;
  // If one route has the loss of a part of the service, that route says it better.
  const isAsFar = ofRoutes[0]?.loss.isLasting === true || ofAll?.loss.isLasting !== true;
  const isOfOneRoute = isAsFar && explainsAll && ofRoutes.length === 1 && shareOfService < OUTAGE_SHARE;
  const shown = ofRoutes.sort((a, b) => computeRate(b) - computeRate(a));
  return (ofAll === undefined || isOfOneRoute ? shown : [ofAll, ...shown]).map((rejected) => {
    const isWhole = rejected === ofAll;
    const routeCount = explainsAll || !isWhole ? ofRoutes.length : 0;
    return {
      ...rejected,
      form: 'rejected',
      isOfMessages: isWhole ? isMostlyMessages(baselines) : isHandler(rejected.route),
      isOfFields: isWhole
        ? explainsAll && ofRoutes.some(({ route }) => isGraphqlField(route))
        : isGraphqlField(rejected.route),
      shareOfService: explainsAll || isWhole ? shareOfService : 0,
      isMaterial: isMaterial(rejected),
      isInDoubt: mayBeIntended(rejected, routeCount, service, context),
    };
  });
}

/** Neither a swarm nor a sell-out brings a failed call or a bug, so refusals with one need not have replaced good work. */
const isMaterial = ({ loss, counted }: Rejected): boolean =>
  loss.isLasting || (loss.isWidespread === true && counted !== undefined && isUnplanned(counted));

function mayBeIntended(rejected: Rejected, routeCount: number, service: Service, { facts }: Context): boolean {
  const { route, status, loss, counted } = rejected;
  // A route that redirects permanently may have moved to another host, where its users are still served.
  if (route !== ANY_ROUTE && isPermanentRedirect(status)) return true;
  if (!isMaterial(rejected) && loss.share < NEARLY_ALL) return true;
  // So few requests may all come from one browser tab whose session has ended.
  const isQuiet = loss.expected / loss.sinceMs < FAILURES_MIN / WINDOW_MS;
  const mayBeOneUser = status === UNAUTHORIZED && isQuiet && loss.clients === undefined;
  // If no route shows the loss of a part of the service, it may be a scanner beside a dip in the traffic.
  const isPartOfOneRoute = routeCount <= 1 && loss.share < NEARLY_ALL;
  if (!mayBeOneUser && !isPartOfOneRoute && !loss.isDoubtful) return false;
  // One route also refuses a part of its work when something is sold out, but then no error or release comes with it.
  const trouble = { work: { name: route, outcome: 'rejected' }, sinceUnixMs: facts.nowUnixMs - loss.sinceMs } as const;
  return !(counted && isUnplanned(counted)) && !(loss.isReplaced && findSuspectRelease(service, trouble, facts));
}

/** True if the service's good work is mostly that of handlers, and not that of routes. */
function isMostlyMessages({ series }: BaselinesView): boolean {
  const sumGood = (isOfKind: (name: string) => boolean): number =>
    sumBy([...series.values()], ({ name, ledger }) =>
      isOfKind(name) && isInTotals(name) ? ledger.goodWork?.expectGood(1) : 0,
    );
  return sumGood(isHandler) > sumGood(isRequest);
}
