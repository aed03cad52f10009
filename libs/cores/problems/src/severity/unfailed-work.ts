/**
 * Decides what users suffer from failing calls in ways that count as no failed request: the service answers with 4xx,
 * its messages get no reply, or Muster does not observe its requests at all.
 */
import { type Calls, isDestination, isInTotals, sumBy, WINDOW_MS } from '@muster/reports';
import { hasWaited } from '../input/errors.js';
import { type Facts, getFreshReport } from '../input/facts.js';
import { countRecentFailures } from '../symptoms/of-calls.js';
import { tallyRequests } from '../symptoms/of-work.js';
import type { CallsSymptom } from '../symptoms/symptom.js';
import { isObserved } from '../topology/topology.js';
import type { Harm } from './harm.js';
import { isOutage } from './lost-work.js';

/** Counts the requests of one route that were refused after a call had failed, and those that ended well, in a window. */
interface RouteRefusals {
  readonly route: string;
  readonly refused: number;
  readonly served: number;
}

export function assessUnfailedWork(symptom: CallsSymptom, facts: Facts): Harm[] {
  const { key, service, target, calls, isFailing } = symptom;
  if (!isObserved(service, facts)) return [{ kind: 'not-known', key }];
  const madeForWork = calls.filter(({ isBackground }) => !isBackground);
  if (!isFailing || madeForWork.length === 0) return [];
  const requestCount = tallyRequests(service.expected, facts).count;
  const byRoute = Map.groupBy(
    madeForWork.flatMap((report) => listRefusals(report, facts)),
    ({ route }) => route,
  );
  const harms = Array.from(byRoute, ([route, counts]): Harm => {
    const count = sumBy(counts, ({ refused }) => refused);
    const ofSeries = count / (count + sumBy(counts, ({ served }) => served));
    const ofService = isInTotals(route) ? count / Math.max(count, requestCount) : 0;
    // A host that callers take from their data is allowed to fail, and 4xx is then the right answer.
    if (target.isExternal) return { kind: 'some-refused', key, route };
    const pages = isOutage({ count, isFailure: true, ofSeries, ofService });
    return { kind: pages ? 'requests-rejected' : 'some-refused', key, route, lostShare: ofSeries };
  });
  if (mayRefuseOnFailure(madeForWork, facts)) harms.push({ kind: 'some-refused', key });
  return [...harms, ...assessMissingReplies(symptom, madeForWork, requestCount)];
}

/** A message that awaits a reply and gets none is failed work, whatever its sender makes of that. */
function assessMissingReplies(
  { key, count: sentCount }: CallsSymptom,
  calls: readonly Calls[],
  requestCount: number,
): Harm[] {
  const countUnanswered = (report: Calls): number =>
    (report.overdue ?? 0) + (report.failures && hasWaited(report.failures) ? countRecentFailures(report) : 0);
  const count = sumBy(calls, (report) => (isDestination(report.to) ? countUnanswered(report) : 0));
  if (count === 0) return [];
  const ofSeries = count / Math.max(count, sentCount);
  const pages = isOutage({
    count,
    isFailure: true,
    ofSeries,
    ofService: count / Math.max(count, sentCount, requestCount),
  });
  return [{ kind: pages ? 'replies-missing' : 'some-fail', key, lostShare: ofSeries }];
}

/** Lists the routes whose requests the agent has seen to meet the error of these calls, and to end in 4xx. */
function listRefusals({ from, to }: Calls, facts: Facts): RouteRefusals[] {
  const { counts = [], spanMs = WINDOW_MS } = getFreshReport(from, facts)?.errors ?? {};
  const scale = WINDOW_MS / Math.max(WINDOW_MS / 2, spanMs);
  return counts.flatMap(({ of: route, n: served, errors = [] }) => {
    const refused = sumBy(errors, (error) => (error.via === to && error.isCallFailure ? error.refused?.n : 0));
    return refused === 0 ? [] : { route, refused: scale * refused, served: scale * served };
  });
}

/** True if the members refuse at least half as many requests as their calls fail, so that the one may cause the other. */
function mayRefuseOnFailure(calls: readonly Calls[], facts: Facts): boolean {
  const refusedCount = sumBy(calls, ({ from }) => getFreshReport(from, facts)?.refusedCount);
  return refusedCount >= Math.max(1, sumBy(calls, ({ failures }) => failures?.failed) / 2);
}
