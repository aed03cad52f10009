/** What baselines and the search for slowdowns cost a coordinator, on virtual time. */
import { step, StepState } from '@muster/problems';
import { machineConditions } from '../conditions.js';
import { heldBytes } from '../processes.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { memberOf, tickOf } from '../shop/generated-inputs.js';
import { TimedMember } from './timed-member.js';

const [ROUTES, MEMBERS, DATABASES] = [50, 2, 10];
const PHASE_SECONDS = 180;
/** As an agent with 50 routes sends them. */
const REPORT = { everySeconds: 5, routes: 6 };
const SLOW_DATABASES = [0, 1, DATABASES];

async function measure(serviceCount: number): Promise<BenchResult[]> {
  const members = Array.from({ length: MEMBERS * serviceCount }, (_, at) => memberOf(at, serviceCount));
  const timed = members.map((one, at) => new TimedMember(one, ROUTES, `postgres://db-${at % DATABASES}:5432`));
  const [before, state] = [await heldBytes(), new StepState()];
  const results: BenchResult[] = [];
  let second = 0;
  for (const slowCount of SLOW_DATABASES) {
    const [intakes, evaluations]: [number[], number[]] = [[], []];
    for (const end = second + PHASE_SECONDS; second < end; second++) {
      const beats = timed.flatMap((one, at) =>
        (second + at) % REPORT.everySeconds
          ? []
          : one.beat(second, at % DATABASES < slowCount ? 800 : 20, REPORT.routes),
      );
      const startMs = performance.now();
      for (const beat of beats)
        step(state, {
          kind: 'beat',
          nowMs: 1000 * second,
          beat: { ...beat, intervalMs: 1000 * REPORT.everySeconds, seq: Math.ceil(beat.seq / REPORT.everySeconds) },
        });
      const takenMs = performance.now();
      step(state, tickOf(members, 1000 * second));
      evaluations.push(performance.now() - takenMs);
      intakes.push(takenMs - startMs);
    }
    const row = { case: `${serviceCount} services, ${slowCount} of ${DATABASES} databases slow`, n: 1 };
    results.push(
      { ...row, metric: 'an evaluation', unit: 'ms', ...spread(evaluations) },
      { ...row, metric: 'reports of a second', unit: 'ms', ...spread(intakes) },
      { ...row, metric: 'memory', unit: 'MB', value: ((await heldBytes()) - before) / 1e6 },
      { ...row, metric: 'problems', unit: '', value: state.present.length },
    );
  }
  return results;
}

export async function fleet(): Promise<BenchReport> {
  const conditions = { ...machineConditions(), routes: ROUTES, 'members of each': MEMBERS };
  return { bench: 'baselines', conditions, results: [...(await measure(50)), ...(await measure(500))] };
}
