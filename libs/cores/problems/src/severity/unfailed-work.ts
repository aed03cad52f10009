/**
 * Decides what users suffer from failing calls in ways that count as no failed request: the service answers with 4xx,
 * its messages get no reply, its work goes on without a write, or Muster does not observe its requests at all.
 */
import {
  type Calls,
  computeTallyShare,
  FAILURES_MIN,
  HANDFUL,
  isInTotals,
  isMostBeyondChance,
  sumBy,
  WINDOW_MS,
} from '@muster/reports';
import { type Facts, getFreshReport } from '../input/facts.js';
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
  if (madeForWork.length === 0 || (!isFailing && symptom.missingReplies.length === 0)) return [];
  const requestCount = tallyRequests(service.expected, facts).count;
  const ofReplies = assessMissingReplies(symptom, requestCount);
  if (!isFailing) return ofReplies;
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
  return [...harms, ...ofReplies, ...assessUnwritten(symptom)];
}

/** Work can do without a read, such as that of a cache. A write that it has given up is lost, and nobody repeats it. */
function assessUnwritten({ key, target, calls }: CallsSymptom): Harm[] {
  const loss = calls.find(({ sinceOnset }) => sinceOnset?.losesWrites)?.sinceOnset;
  if (loss === undefined) return [];
  return [
    { kind: target.scheme.startsWith('http') ? 'calls-lost' : 'writes-lost', key, lostShare: computeTallyShare(loss) },
  ];
}

/** A message that awaits a reply and gets none is failed work, whatever its sender makes of that. */
function assessMissingReplies({ key, count: sentCount, missingReplies }: CallsSymptom, requestCount: number): Harm[] {
  const count = sumBy(missingReplies, ({ failed }) => failed);
  if (count < FAILURES_MIN && !missingReplies.some(({ isFailing }) => isFailing)) return [];
  const ofService = count / Math.max(count, sentCount, requestCount);
  const isOutageOfService = isOutage({ count, isFailure: true, ofService });
  return missingReplies.map((missing): Harm => {
    const ofSeries = computeTallyShare(missing);
    // In a single window, chance can turn a third of a few messages into most of them.
    const isInDoubt = !isMostBeyondChance(missing) && missing.mostlyForMs < WINDOW_MS;
    const pages =
      isOutageOfService ||
      missing.isWidespread ||
      isOutage({ count: missing.failed, isFailure: true, ofSeries, isInDoubt });
    return { kind: pages ? 'replies-missing' : 'some-fail', key, lostShare: missing.failed < HANDFUL ? 0 : ofSeries };
  });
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
