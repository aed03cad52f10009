/** Measures which share of a service's requests fails because of one incident. */
import {
  computeTallyShare,
  exceedsCount,
  HANDFUL,
  isInTotals,
  MANY_FAILURES,
  ORDINARY_SHARE,
  sumBy,
  type Tally,
} from '@muster/reports';
import { getFreshReport } from '../input/facts.js';
import { tallyRequests } from '../symptoms/of-work.js';
import type { WorkSymptom } from '../symptoms/loss.js';
import { filterByKind, type Symptom } from '../symptoms/symptom.js';
import type { Context, Service } from '../topology/topology.js';
import type { Harm } from './harm.js';

/** The share of failures is judged in steps, and the latest step has ended about this long ago. */
const ONSET_SLACK_MS = 1000;

type Shares = Pick<Harm, 'failedShare' | 'shareSinceOnset'>;

export function measureFailedShares(key: string, symptoms: readonly Symptom[], context: Context): Shares {
  const service = context.topology.findServiceByKey(key);
  if (service === undefined) return {};
  const usualWork = filterByKind('failed', symptoms).filter(({ isOnTop }) => !isOnTop);
  const recent = measureRecentShare(
    service,
    usualWork.filter(({ isGradual }) => !isGradual),
    context,
  );
  if (recent !== undefined) return recent.failedShare ? recent : {};
  const failedShare = Math.round(100 * sumBy(usualWork, (work) => (work.isInDoubt ? 0 : work.shareOfService))) / 100;
  return failedShare ? { failedShare } : {};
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
  const failures = facts.reports?.baselines.get(service.name)?.ledger.all.failures;
  const estimate = failures?.estimateShare({ count, failed });
  const sinceOnset = tallyRequests(service.expected, facts, (failures?.sinceChange.ms ?? Infinity) + ONSET_SLACK_MS);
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
  if (sinceOnset.failed < HANDFUL || sinceOnset.count < MANY_FAILURES.count) return ofWindow;
  const isChance = ofWindow < ORDINARY_SHARE && !exceedsCount(sinceOnset.failed, ORDINARY_SHARE * sinceOnset.count);
  return isChance && ofOnset >= ORDINARY_SHARE ? ofWindow : Math.max(ofWindow, ofOnset);
}
