/** How an application does, by its customers, its jobs and its processes. */
import { withinMs } from '@muster/base';
import { spread } from '../../report.js';
import { type Requests, USELESS_MS, type Window } from '../score/harm.js';
import type { Testbed } from './fault.js';
import type { Sample } from './traffic.js';

const COUNT_MS_MAX = 2000;
/** Several rounds of the requests of any application. */
const GOOD_IN_A_ROW = 12;

/** NaN while the database cannot be asked. */
async function countRows({ deployment }: Testbed, sql: string): Promise<number> {
  const count = await withinMs(
    deployment.query(sql).catch(() => NaN),
    COUNT_MS_MAX,
  );
  return typeof count === 'number' ? count : NaN;
}

async function jobsDone(testbed: Testbed): Promise<number> {
  const { application, deployment } = testbed;
  if (application.hasNoJobs) return 0;
  if (application.jobsDone === undefined) return deployment.part('provider').acceptedCount;
  return countRows(testbed, application.jobsDone);
}

function requestsOf(samples: readonly Sample[]): Requests {
  const { p50, p90 } = spread(samples.length === 0 ? [0] : samples.map(({ tookMs }) => tookMs));
  return {
    requests: samples.length,
    failed: samples.filter(({ fault }) => fault !== null).length,
    slow: samples.filter(({ fault, tookMs }) => fault === null && tookMs >= USELESS_MS).length,
    p50Ms: Math.round(p50),
    p90Ms: Math.round(p90),
  };
}

/** The returned function gives what has happened since this call. */
export async function openWindow(testbed: Testbed): Promise<() => Promise<Window>> {
  const { application, traffic, deployment } = testbed;
  const crashCount = (): number => deployment.instances.reduce((sum, one) => sum + one.crashCount, 0);
  const start = {
    jobs: await jobsDone(testbed),
    at: traffic.samples.length,
    crashes: crashCount(),
    ms: performance.now(),
  };
  return async () => {
    const samples = traffic.samples.slice(start.at);
    const rate = (1000 * ((await jobsDone(testbed)) - start.jobs)) / (performance.now() - start.ms);
    const overdueJobs = application.jobsOverdue ? await countRows(testbed, application.jobsOverdue) : NaN;
    const routes = [...Map.groupBy(samples, ({ route }) => route)];
    return {
      ...requestsOf(samples),
      routes: Object.fromEntries(routes.map(([route, own]) => [route, requestsOf(own)])),
      seconds: Math.round((performance.now() - start.ms) / 1000),
      jobsPerSecond: Number.isNaN(rate) ? null : Number(rate.toFixed(2)),
      ...(!Number.isNaN(overdueJobs) && { overdueJobs }),
      crashes: crashCount() - start.crashes,
    };
  };
}

/** Waits until requests get good answers and jobs get done. Null then, else what is amiss after `limitMs`. */
export async function whyNotWorking(testbed: Testbed, limitMs: number): Promise<string | null> {
  const { samples } = testbed.traffic;
  const sinceNow = await openWindow(testbed);
  const lastFault = (): string | null | undefined =>
    samples.slice(-GOOD_IN_A_ROW).findLast(({ fault }) => fault)?.fault;
  const works = async (): Promise<boolean> => {
    const { requests, jobsPerSecond } = await sinceNow();
    return requests >= GOOD_IN_A_ROW && !lastFault() && Boolean(testbed.application.hasNoJobs || jobsPerSecond);
  };
  if (await testbed.watch.within(limitMs, works)) return null;
  return [lastFault() ?? 'no job gets done', ...testbed.deployment.instances.map((one) => one.report())].join('\n');
}
