/** `GET /cluster/trends` of a whole gateway. */
import { join } from 'node:path';
import { type ConsumerGroups, type Trends, trendsSchema } from '@muster/contracts';
import type { RunningService } from '@muster/service-host';
import { until } from '@muster/testing';
import { memberOf, pulseOf } from '../testing/members.js';
import { ask, type Gateways, gateways, isReady } from '../testing/running-gateway.js';
import { Upstream } from '../testing/upstream.js';

const TOKEN = 'the-token-of-gateway-1';
const LAG = { state: 'stuck', detail: '', lagRecords: 421, lagSeconds: 12, stuckPartitions: 1 } as const;
const GROUPS: ConsumerGroups = { kafkas: [], groups: [{ kafka: 'main', group: 'a/b & c', members: ['a'], ...LAG }] };

let all: Gateways;
beforeEach(() => void (all = gateways()));
afterEach(() => all.close());

const trendsOf = async (running: RunningService, query: Record<string, string>): Promise<Trends> =>
  trendsSchema.parse(await (await ask(running, `/cluster/trends?${new URLSearchParams(query)}`)).json());
const total = (values: Trends['requests'] = []): number => values.reduce<number>((sum, one) => sum + (one ?? 0), 0);

test('scores, events, lag and the requests of all threads are recorded, and outlast the coordinators', async () => {
  const upstream = await Upstream.start(({ url }, response) => response.writeHead(url === '/bad' ? 500 : 200).end());
  all.open.push(() => upstream.kill());
  const facts = { service: 'shop', httpUrl: upstream.url, healthScore: 83, tags: { expose: 'true' } };
  const fake = await all.coordinator(['a', facts]);
  let authorization: string | undefined;
  fake.answer = (_, response) => {
    ({ authorization } = response.req.headers);
    response.end(JSON.stringify(GROUPS));
  };
  const running = await all.gateway([fake.url], { MUSTER_GATEWAY_THREADS: '2', MUSTER_TOKEN: TOKEN });
  await until('ready', isReady(running));
  fake.pulses(() => pulseOf(memberOf('a', facts)));
  await until('the lag is known', async () => (await trendsOf(running, { member: 'a' })).groups.length === 1);
  expect(authorization).toBe(`Bearer ${TOKEN}`);
  // Connections are dealt to the threads in turn.
  for (const path of ['good', 'good', 'good', 'good', 'bad'])
    await (await ask(running, `/svc/shop/${path}`, { method: 'POST', headers: { connection: 'close' } })).text();
  const member = memberOf('a', { ...facts, status: 'DEGRADED', index: 11 });
  fake.emit({ kind: 'member', index: 11, term: 1, from: 'HEALTHY', member });
  await until('the change is known', async () => (await trendsOf(running, { member: 'a' })).events.length === 1);
  await fake.close();
  await until('all are counted', async () => total((await trendsOf(running, { member: 'a' })).requests) === 5);

  const shop = await trendsOf(running, { service: 'shop' });
  expect([total(shop.requests), total(shop.failedRequests)]).toEqual([5, 1]);
  expect(shop.score).toContain(83);
  expect(total(shop.latencyMs)).toBeGreaterThan(0);
  expect(shop.events).toMatchObject([{ nodeId: 'a', from: 'HEALTHY', to: 'DEGRADED' }]);
  expect(Math.abs(shop.fromUnixMs + shop.steps * shop.stepMs - Date.now())).toBeLessThan(2 * shop.stepMs);
  const { groups } = await trendsOf(running, { group: 'a/b & c', kafka: 'main' });
  expect(groups[0]?.lagRecords).toContain(421);
  expect(await (await ask(running, '/metrics')).text()).toContain('gateway_trends_kept{kind="members"} 1\n');
});

test('a gateway without coordinators keeps trends too, and refuses a query without exactly one subject', async () => {
  const running = await all.gateway([], {
    MUSTER_CLUSTER_BACKEND: 'sqlite',
    MUSTER_CLUSTER_STATE_PATH: join(all.folder, 'shared.db'),
  });
  await until('it has a score', async () => total((await trendsOf(running, { member: 'gateway-1' })).score) > 0);
  expect(await (await ask(running, '/metrics')).text()).not.toContain('gateway_trends_missed_total{');
  expect((await trendsOf(running, { member: 'nobody' })).score).toBeUndefined();
  for (const query of ['', 'member=', 'member=a&service=b', 'service=b&kafka=main'])
    expect(await (await ask(running, `/cluster/trends?${query}`)).json()).toMatchObject({
      statusCode: 400,
      code: 'QUERY_INVALID',
    });
});
