/** Finds the failing routes of a service that only the later rows of the table show, because their share is small. */
import {
  ALL_ROUTES,
  FAILURES_MIN,
  isInTotals,
  isRequest,
  isTarget,
  LAST_FAILURE_MS,
  type Ledger,
  type Loss,
  MANY_FAILURES,
  NEARLY_ALL,
  OUTAGE_SHARE,
  PERIOD,
  WINDOW_MS,
} from '@muster/reports';
import { convertToUnixMs } from '../input/facts.js';
import type { Context, Service } from '../topology/topology.js';
import { computeLostRate, type WorkSymptom } from './loss.js';
import { findVersionSymptoms } from './of-members.js';

/** A few routes are enough to find the cause. */
const ROUTES_MAX = 8;

export function readSinceOnset(ledger: Ledger | undefined): WorkSymptom['sinceOnset'] {
  const { loss, leading } = ledger?.failures ?? {};
  return loss && leading && { ...loss, failures: leading.failures };
}

/** `inWindow` holds the symptoms of the last seconds. A route that has a material one needs no other. */
export function findGradualFailures(
  service: Service,
  inWindow: readonly WorkSymptom[],
  context: Context,
): WorkSymptom[] {
  const { facts, past } = context;
  const ofService = facts.reports?.baselines.get(service.name)?.ledger;
  if (ofService === undefined || ofService.unusual.length === 0 || service.servingCount === 0) return [];
  const { key } = service;
  const { all } = ofService;
  const ofAll = all.failures.loss;
  // Work may be spread over so many routes that only the whole service has enough of it to show the loss.
  const spreadShare = ofAll?.isLasting && ofAll.latest.ms >= PERIOD.ms ? ofAll.share : Infinity;
  const blamedRoutes = findVersionSymptoms(service, context).map(({ rollout }) => rollout.blame.route);
  // The own errors of a route that has been reported keep its problem open during the pauses between them. All routes
  // together show a repair sooner than the few requests of a quiet route.
  const isFollowed = (route: string, { failures }: Ledger): boolean =>
    (past.isReported(key, route) || blamedRoutes.some((blamed) => blamed === route || blamed === ALL_ROUTES)) &&
    isRequest(route) &&
    failures.hasOwnError &&
    !all.failures.isCalm;
  const symptoms = ofService.unusual.flatMap(({ name: route, ledger }): WorkSymptom | [] => {
    const loss = isTarget(route) ? undefined : readSinceOnset(ledger);
    const member =
      service.expected.find(({ nodeId }) => nodeId === ledger.failures.leading?.nodeId) ?? service.expected[0];
    const ofRoute = inWindow.filter((symptom) => symptom.route === route);
    if (!loss || !member || ofRoute.some(({ isMaterial }) => isMaterial) || isNowRejected(ledger, all)) return [];
    // Members report in turns, so the first seconds after a change mix the work from before and after it.
    if (loss.latest.ms < WINDOW_MS) return [];
    if (showsRepairInWindow(loss) && !ofRoute.some(({ failures }) => failures.streak > 0)) return [];
    const isPartOfAll = isInTotals(route) && loss.share >= spreadShare / 2;
    const isMaterial = loss.isLasting || isPartOfAll || isFollowed(route, ledger);
    if (!isMaterial && (loss.isDoubtful || loss.sinceMs < FAILURES_MIN * PERIOD.ms)) return [];
    const { latest } = all.failures;
    const ofWork = isInTotals(route) ? computeLostRate(loss) / (latest.count / latest.ms || Infinity) : 0;
    return {
      kind: 'loss',
      form: 'failed',
      key,
      service,
      member,
      route,
      loss,
      sinceOnset: loss,
      failures: { ...loss.failures, streak: 0, streakMs: 0 },
      n: Math.round(loss.failures.failed / loss.share),
      total: loss.latest.count,
      sinceChange: loss.latest,
      shareOfService: Math.min(ofWork, loss.share, ofAll?.share ?? 0),
      isMaterial,
      isGradual: true,
      isEstablished: isMaterial,
      // A share that rests on few failures is too high by chance, because its time begins with a failure.
      isInDoubt: loss.lost < MANY_FAILURES.count,
      isOnTop: isOfOneClient(loss, ofRoute),
      isStuck: false,
      isMarked: false,
      sinceUnixMs: convertToUnixMs(loss.sinceMs, facts),
    };
  });
  return symptoms.sort((a, b) => b.loss.lost - a.loss.lost).slice(0, ROUTES_MAX);
}

/** If most of the work of a busy route has failed, or nearly all of any, one success shows the repair sooner than the ledger. */
const showsRepairInWindow = (loss: Loss): boolean =>
  loss.share >= OUTAGE_SHARE || (loss.share > 1 / 2 && computeLostRate(loss) * WINDOW_MS >= FAILURES_MIN);

const isOfOneClient = ({ clients }: Loss, inWindow: readonly WorkSymptom[]): boolean =>
  clients?.ofMany === 1 || inWindow.some(({ isOnTop }) => isOnTop);

/** Rejections that replace nearly all work leave no successes to show that its failures have ended, so time must show it. */
function isNowRejected(ofRoute: Ledger, ofService: Ledger): boolean {
  const isRejected = [ofRoute, ofService].some(({ goodWork }) => (goodWork?.rejection?.share ?? 0) >= NEARLY_ALL);
  return isRejected && !ofRoute.failures.isFailingWithin(LAST_FAILURE_MS.from);
}
