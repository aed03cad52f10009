/**
 * What counting calls and requests costs a NestJS service that makes one query and one call for each request. Both
 * variants run at the same time and get the same requests, so the machine's noise meets both. Each round has new processes.
 */
import { encodeBeat } from '@muster/contracts';
import { request } from 'undici';
import { machineConditions } from '../conditions.js';
import { cpuSecondsOf, memoryOf } from '../processes.js';
import { tell } from '../progress.js';
import { type BenchReport, spread } from '../report.js';
import { beatOf, FIVE_TARGETS } from '../sample-beat.js';
import { type Instance, Shop } from './shop.js';

const WITHOUT = JSON.stringify({ countCalls: false, countRequests: false, watchConsumers: false });
/** V8 sizes the young generation by the recent load, which moves the memory by more than we measure. */
const NODE_OPTIONS = '--max-semi-space-size=16';
const WARM_UP_REQUESTS = 12_000;
const REQUESTS = 20_000;
const CALLERS = 16;

interface Round {
  readonly perCpuSecond: readonly number[];
  readonly bytes: readonly number[];
}

export const cost = ({ rounds }: { readonly rounds: number }): Promise<BenchReport> =>
  Shop.run({}, async (shop) => {
    await Promise.all(shop.kafka.brokers.map((broker) => broker.end('SIGKILL')));
    (await shop.add('catalog')).start();
    const [without, observed] = [await shop.add('orders'), await shop.add('orders')];
    const all: Round[] = [];
    while (all.length < rounds) {
      await Promise.all([
        shop.deploy(without, { NODE_OPTIONS, AGENT_OPTIONS: WITHOUT }),
        shop.deploy(observed, { NODE_OPTIONS }),
      ]);
      await shop.cluster.untilAll(shop.instances, 'HEALTHY');
      all.push(await round([without, observed]));
      tell(
        `shop-cost: round ${all.length}: ${all.at(-1)?.perCpuSecond.map(Math.round).join(' and ')} requests per CPU second`,
      );
    }
    const row = (name: string, metric: string, unit: string, of: (one: Round) => number) => ({
      case: name,
      metric,
      unit,
      ...spread(all.map(of)),
    });
    const results = [
      row('without', 'requests per CPU second', '1/s', ({ perCpuSecond: [off = 0] }) => off),
      row('with', 'requests per CPU second', '1/s', ({ perCpuSecond: [, on = 0] }) => on),
      row('with', 'fewer requests per CPU second', '%', ({ perCpuSecond: [off = 0, on = 0] }) => 100 * (1 - on / off)),
      row('with', 'more memory', 'MB', ({ bytes: [off = 0, on = 0] }) => (on - off) / 1e6),
      { case: 'five targets', metric: 'growth of a heartbeat', unit: 'bytes', n: 1, value: heartbeatGrowth() },
    ];
    return { bench: 'shop-cost', conditions: machineConditions(), results };
  });

async function round(pair: readonly Instance[]): Promise<Round> {
  await load(pair, WARM_UP_REQUESTS);
  const before = pair.map(({ pid }) => cpuSecondsOf([pid]));
  await load(pair, REQUESTS);
  return {
    perCpuSecond: pair.map(({ pid }, at) => REQUESTS / (cpuSecondsOf([pid]) - (before[at] ?? 0))),
    bytes: pair.map(({ pid }) => memoryOf(pid).anonymousBytes),
  };
}

async function load(pair: readonly Instance[], count: number): Promise<void> {
  const caller = async (): Promise<void> => {
    for (let sent = 0; sent < count; sent += CALLERS)
      for (const { port } of pair) {
        const { statusCode, body } = await request(`http://127.0.0.1:${port}/orders/1`);
        await body.dump();
        if (statusCode !== 200) throw new Error(`orders answered ${statusCode}`);
      }
  };
  await Promise.all(Array.from({ length: CALLERS }, caller));
}

function heartbeatGrowth(): number {
  const bytesOf = (more: object): number =>
    encodeBeat({ ...beatOf(1, 1, 1000), results: { count: 9, failed: 0, ...more } }).length;
  return bytesOf({ calls: FIVE_TARGETS }) - bytesOf({});
}
