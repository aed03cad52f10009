/**
 * Decides what users suffer from failing calls in ways that count as no failed request: the service answers with 4xx,
 * or Muster does not observe its requests at all.
 */
import { type Calls, FAILURES_MIN, sumBy } from '@muster/reports';
import { type Facts, getFreshReport } from '../input/facts.js';
import type { CallsSymptom } from '../symptoms/symptom.js';
import { isObserved } from '../topology/topology.js';
import type { Harm } from './harm.js';

/** Counts the requests of one route that were refused after a call had failed, and those that ended well. */
interface RouteRefusals {
  readonly route: string;
  readonly refused: number;
  readonly served: number;
}

export function assessUnfailedWork({ key, service, target, calls, isFailing }: CallsSymptom, facts: Facts): Harm[] {
  if (!isObserved(service, facts)) return [{ kind: 'not-known', key }];
  const madeForWork = calls.filter(({ isBackground }) => !isBackground);
  if (!isFailing || madeForWork.length === 0) return [];
  const byRoute = Map.groupBy(
    madeForWork.flatMap((report) => listRefusals(report, facts)),
    ({ route }) => route,
  );
  const harms = Array.from(byRoute, ([route, counts]): Harm => {
    const refusedCount = sumBy(counts, ({ refused }) => refused);
    const areMostRefused = refusedCount >= FAILURES_MIN && refusedCount > sumBy(counts, ({ served }) => served);
    // A host that callers take from their data is allowed to fail, and 4xx is then the right answer.
    return { kind: areMostRefused && !target.isExternal ? 'requests-rejected' : 'some-refused', key, route };
  });
  return mayRefuseOnFailure(madeForWork, facts) ? [...harms, { kind: 'some-refused', key }] : harms;
}

/** Lists the routes whose requests the agent has seen to meet the error of these calls, and to end in 4xx. */
function listRefusals({ from, to }: Calls, facts: Facts): RouteRefusals[] {
  return (getFreshReport(from, facts)?.errors?.counts ?? []).flatMap(({ of: route, n: served, errors = [] }) => {
    const refused = sumBy(errors, (error) => (error.via === to && error.isCallFailure ? error.refused?.n : 0));
    return refused === 0 ? [] : { route, refused, served };
  });
}

/** True if the members refuse at least half as many requests as their calls fail, so that the one may cause the other. */
function mayRefuseOnFailure(calls: readonly Calls[], facts: Facts): boolean {
  const refusedCount = sumBy(calls, ({ from }) => getFreshReport(from, facts)?.refusedCount);
  return refusedCount >= Math.max(1, sumBy(calls, ({ failures }) => failures?.failed) / 2);
}
