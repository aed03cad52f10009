/** Measures which share of a service's requests fails because of one incident. */
import {
  computeTallyShare,
  exceedsCount,
  HANDFUL,
  haveOtherShares,
  isInTotals,
  isMostBeyondChance,
  MANY_FAILURES,
  ORDINARY_SHARE,
  sumBy,
  type Tally,
} from '@muster/reports';
import { type Facts, getFreshReport } from '../input/facts.js';
import { tallyRequests } from '../symptoms/of-work.js';
import { filterByKind, type RiseSymptom, type Symptom, type WorkSymptom } from '../symptoms/symptom.js';
import type { Context, Service } from '../topology/topology.js';
import type { Harm } from './harm.js';

/** The share of failures is judged in steps, and the latest step has ended about this long ago. */
const ONSET_SLACK_MS = 1000;

type Shares = Pick<Harm, 'failedShare' | 'shareSinceOnset'>;

export function measureFailedShares(key: string, symptoms: readonly Symptom[], context: Context): Shares {
  const service = context.topology.findServiceByKey(key);
  if (service === undefined) return {};
  const usualWork = filterByKind('work', symptoms).filter(({ isOnTop }) => !isOnTop);
  const recent = measureRecentShare(service, usualWork, context);
  if (recent !== undefined) return recent.failedShare ? recent : {};
  const failedShare = measureRisenShare(filterByKind('rise', symptoms), context.facts);
  return failedShare ? { failedShare } : {};
}

/**
 * Returns the share of a route's work that fails. In a single window, chance can turn a third of a few requests into
 * most of them. So a longer count that shows less prevails, unless the window differs from it, or from a half, by more
 * than chance. A count that does not hold more failures than the window has not seen this trouble yet.
 */
export function estimateRouteShare(inWindow: Tally, sinceChange: Tally | undefined): number {
  const ofWindow = computeTallyShare(inWindow);
  if (ofWindow <= 1 / 2 || sinceChange === undefined || sinceChange.failed <= inWindow.failed) return ofWindow;
  const isProven = isMostBeyondChance(inWindow) || haveOtherShares(inWindow, sinceChange);
  return isProven ? ofWindow : Math.min(ofWindow, computeTallyShare(sinceChange));
}

const countFailedRequests = (routes: readonly Pick<WorkSymptom, 'route' | 'failures'>[]): number =>
  sumBy(routes, ({ route, failures }) => (isInTotals(route) ? failures.failed : 0));

/**
 * Returns the share of the service's requests that fail because of this incident. The share of requests that fail for
 * any reason is multiplied by this incident's part of the failures. The incident's failures cannot simply be divided by
 * the number of requests, because the two are counted in different windows.
 */
function measureRecentShare(service: Service, work: readonly WorkSymptom[], context: Context): Shares | undefined {
  const { facts, past } = context;
  const failedInIncident = countFailedRequests(work);
  if (failedInIncident < HANDFUL) return undefined;
  const { count, failed } = tallyRequests(service.expected, facts);
  if (failed < HANDFUL) return undefined;
  const failedOnRoutes = countFailedRequests(
    service.expected.flatMap((member) => getFreshReport(member, facts)?.routes ?? []),
  );
  // Just after an outage, the service's totals still include the requests that failed in the outage. Those failures
  // must not be attributed to the service's own errors.
  const isAfterOutage = past.harmed.has(service.key) && work.every(({ failures }) => failures.via === '');
  const incidentPart = failedInIncident / Math.max(failedInIncident, failedOnRoutes, isAfterOutage ? failed : 0);
  // The share that is estimated over a longer time is preferred. Measured in single windows, a steady share near the
  // limit for a critical problem would keep crossing that limit.
  const failures = facts.reports?.baselines.get(service.name)?.outcomes.all.failures;
  const estimate = failures?.estimateShare({ count, failed });
  const sinceOnset = tallyRequests(service.expected, facts, (failures?.sinceChangeMs ?? Infinity) + ONSET_SLACK_MS);
  const toIncidentShare = (share: number): number => Math.round(100 * share * incidentPart) / 100;
  return {
    failedShare: toIncidentShare(estimate ?? failed / count),
    shareSinceOnset: toIncidentShare(estimate ?? chooseShare({ count, failed }, sinceOnset)),
  };
}

/**
 * A window that reaches back beyond the onset understates the share, so the requests since the onset give it. Those are
 * few, so they alone make an outage only if chance cannot explain their failures.
 */
function chooseShare(inWindow: Tally, sinceOnset: Tally): number {
  const [ofWindow, ofOnset] = [computeTallyShare(inWindow), computeTallyShare(sinceOnset)];
  if (sinceOnset.failed < HANDFUL || sinceOnset.count < MANY_FAILURES.from.count) return ofWindow;
  const isChance = ofWindow < ORDINARY_SHARE && !exceedsCount(sinceOnset.failed, ORDINARY_SHARE * sinceOnset.count);
  return isChance && ofOnset >= ORDINARY_SHARE ? ofWindow : Math.max(ofWindow, ofOnset);
}

/**
 * Returns the share of failing requests as measured over minutes, for a rise in failures that is too small to
 * show in one report window.
 */
function measureRisenShare([first]: readonly RiseSymptom[], { reports }: Facts): number | undefined {
  if (first === undefined || !isInTotals(first.route)) return undefined;
  const failures = reports?.baselines.get(first.service.name)?.outcomes.all.failures;
  const rise = failures?.rise;
  const share = rise?.isLasting ? rise.steadyShare : failures?.ongoing && failures.estimateShare();
  return share === undefined ? undefined : Math.round(100 * share) / 100;
}
