/** How often the cause of a fault is named, and named right, in random fleets; and what one evaluation costs. */
import { largeIncident, simulateIncident, simulateRollout } from '@muster/simulation';
import { printLine } from './progress.js';
import { type BenchResult, spread } from './report.js';

/** The rules were developed on lower seeds. */
const FIRST_SEED = 100_001;
const EVALUATIONS = 60;

function share<T>(name: string, metric: string, all: readonly T[], holds: (one: T) => boolean): BenchResult {
  return {
    case: name,
    metric,
    unit: '%',
    n: all.length,
    value: (100 * all.filter(holds).length) / Math.max(1, all.length),
  };
}

const seconds = (name: string, metric: string, all: readonly (number | null | undefined)[]): BenchResult[] => {
  const known = all.flatMap((one) => one ?? []);
  return known.length === 0 ? [] : [{ case: name, metric, unit: 's', ...spread(known) }];
};

export function simulatedIncidents({ fleets }: { readonly fleets: number }): BenchResult[] {
  const cost = evaluation();
  const seeded = <T>(what: string, run: (seed: number) => T): T[] => {
    printLine(`incidents: simulating ${fleets} ${what}`);
    return Array.from({ length: fleets }, (_, at) => run(FIRST_SEED + at));
  };
  const single = seeded('single faults', (seed) => simulateIncident(seed, 1));
  const double = seeded('pairs of faults', (seed) => simulateIncident(seed, 2));
  const good = seeded('good rollouts', (seed) => simulateRollout(seed, 0));
  const bad = seeded('bad rollouts', (seed) => simulateRollout(seed, 0.1));
  return [
    share('one fault', 'the first message names a cause', single, ({ isNamed }) => isNamed),
    share(
      'one fault',
      'every named cause is right',
      single.filter(({ isNamed, isWrong }) => isNamed || isWrong),
      ({ isWrong }) => !isWrong,
    ),
    share('one fault', 'one problem is sent', single, ({ openedCount }) => openedCount === 1),
    ...seconds(
      'one fault',
      'to the first message',
      single.map(({ firstAfterSeconds }) => firstAfterSeconds),
    ),
    share('two faults', 'both are told', double, ({ isEachReported }) => isEachReported),
    share('a good version', 'is blamed', good, (one) => one !== null),
    share('a version fails 2 % of requests', 'is blamed', bad, (one) => one !== null),
    ...seconds('a version fails 2 % of requests', 'from the start of the rollout', bad),
    cost,
  ];
}

function evaluation(): BenchResult {
  const { edgeCount, evaluate } = largeIncident();
  const times = Array.from({ length: EVALUATIONS }, () => {
    const startedMs = performance.now();
    evaluate();
    return performance.now() - startedMs;
  });
  return { case: `500 services, ${edgeCount} edges`, metric: 'one evaluation', unit: 'ms', ...spread(times) };
}
