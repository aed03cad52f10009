/** Times a coordinator with many members that report routes and calls, in calm and while half of the services fail. */
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@muster/test-cluster';
import { nameService } from '../sample-beat.js';
import { LargeCluster, WAIT_MS_MAX } from '../scale/large-cluster.js';
import { get, measure, runMuster } from './meter.js';
import { timePages } from './page.js';
import type { Size, Timing } from './ranking.js';

const WATCHED_SECONDS = 15;
/** The coordinator learns the usual figures, and its code is compiled. */
const CALM_MS = 30_000;
const FAILING = nameService(0);
const COMMANDS = [['why', FAILING], ['status'], ['doctor'], ['problems'], ['services'], ['members'], ['events']];
const PATHS = ['/cluster/status', '/cluster/problems', '/cluster/topology'];
const PAGES = { overview: '', members: 'members', topology: 'topology', problems: 'problems' };

/** Returns the longest time that `/health/live` takes while `/metrics` is read, and whether that is compressed. */
async function scrape(url: string): Promise<string> {
  const reading = fetch(`${url}/metrics`).then(async (response) => (await response.arrayBuffer(), response));
  const waitsMs: number[] = [];
  do {
    const fromMs = performance.now();
    await get(`${url}/health/live`);
    waitsMs.push(performance.now() - fromMs);
  } while (!(await Promise.race([reading, sleep(10)])));
  const encoding = (await reading).headers.get('content-encoding') ?? 'plain';
  return `${encoding}; health waits ${Math.round(Math.max(...waitsMs))} ms`;
}

async function timeSize(size: Size, members: number): Promise<Timing[]> {
  const cluster = await LargeCluster.start(members, {
    beats: { compact: true, calls: true, hasServices: true },
    coordinators: 1,
  });
  try {
    const { gatewayUrl, group } = cluster;
    const seat = group.seats[0]!;
    // The coordinator's steady work has rows of its own, and would drown that of a read. Its delay shows in the wall time.
    const pids = [cluster.gateway.pid];
    const timings: Timing[] = [];
    const time = async (feature: string, work: () => Promise<string | void>, of = pids): Promise<number> =>
      timings.push({ feature: `fleet: ${feature}`, size, ...(await measure(of, work)) });
    const watch = async (feature: string): Promise<number> => {
      const cost = await measure([seat.pid], () => sleep(1000 * WATCHED_SECONDS), { runs: 1, count: WATCHED_SECONDS });
      return timings.push({ feature: `fleet: a second of the coordinator, ${feature}`, size, isSteady: true, ...cost });
    };
    await cluster.complete(seat);
    await sleep(CALM_MS);
    await watch('calm');
    cluster.fail();
    await until(
      'a problem',
      WAIT_MS_MAX,
      async () => {
        const { problems } = (await (await fetch(`${gatewayUrl}/cluster/problems`)).json()) as { problems: unknown[] };
        return problems[0];
      },
      500,
    );
    await watch('incident');
    for (const args of COMMANDS) await time(`muster ${args[0]}`, () => runMuster([...args, '--url', gatewayUrl]));
    for (const path of PATHS) await time(`GET ${path}`, () => get(gatewayUrl + path));
    await time('GET /metrics', () => scrape(seat.url), [seat.pid]);
    const pages = Object.entries(PAGES).map(
      ([name, path]) =>
        [
          `fleet: the page of ${name}`,
          `${gatewayUrl}/ui/${path}`,
          name === 'members' ? 'payments-worker' : 'PostgreSQL',
        ] as const,
    );
    return [...timings, ...(await timePages(pids, size, pages))];
  } finally {
    await cluster.stop();
  }
}

/** `members` is the usual number. */
export const timeFleet = async (members: number): Promise<Timing[]> => [
  ...(await timeSize('usual', members)),
  ...(await timeSize('large', 10 * members)),
];
