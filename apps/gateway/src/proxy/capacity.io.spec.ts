/** What the gateway takes at once, whom it refuses first, and whose fault a refusal is. */
import type { ServerResponse } from 'node:http';
import { TestProcess, until } from '@muster/testing';
import { memberOf } from '../../testing/members.js';
import { type ProxyLimits, proxyTo, upstream } from '../../testing/opened.js';
import type { Behind } from '../../testing/proxy-under-test.js';
import type { Route } from '../routes/route.js';
import { ShedTally, shedTotals } from './shed-tally.js';

const routes = ['shop', 'mail'].map((service): Route => ({
  prefix: `/${service}`,
  target: '/',
  service,
  allow: 'anyone',
}));
const proxyFor = (httpUrl: string, limits: ProxyLimits = {}, behind: Behind = {}) =>
  proxyTo(
    routes.map(({ service }) => memberOf(`${service}-1`, { service, httpUrl })),
    limits,
    { routes, ...behind },
  );

/** The member holds the requests to `/slow` until the test ends them. */
async function holding(limits: ProxyLimits = {}) {
  const held: ServerResponse[] = [];
  const member = await upstream(({ url }, response) => void (url === '/slow' ? held.push(response) : response.end()));
  const proxy = await proxyFor(member.url, limits);
  const hold = async (count: number): Promise<Promise<number>[]> => {
    const statuses = Array.from({ length: count }, () =>
      proxy.ask('/shop/slow').then(
        ({ status }) => status,
        () => 0,
      ),
    );
    await until(`the member has ${count} requests`, () => held.length === count);
    return statuses;
  };
  return { proxy, held, hold, shed: () => proxy.proxy.shed.reports(performance.now()) };
}

test('a member gets 300 requests at once, and its quick route answers meanwhile', async () => {
  const { proxy, held, hold, shed } = await holding();
  const statuses = await hold(300);
  expect((await proxy.ask('/shop/quick')).status).toBe(200);
  for (const response of held) response.end();
  expect([new Set(await Promise.all(statuses)), shed()]).toEqual([new Set([200]), []]);
});

test('a hung route is refused first, as the fault of its service, and nothing admitted is cut', async () => {
  const { proxy, held, hold, shed } = await holding({ places: { count: 100, bound: 'memory' } });
  const statuses = await hold(90);
  await until('it counts as hung', async () => (await proxy.ask('/shop/slow')).body.includes('answers hardly any'));
  const answers = [await proxy.ask('/shop/slow'), await proxy.ask('/shop/quick'), await proxy.ask('/mail')];
  expect(answers.map(({ status }) => status)).toEqual([503, 200, 200]);
  expect(shed()).toContainEqual(expect.objectContaining({ service: 'shop', reason: 'service-hung', failed: 2 }));
  for (const response of held) response.end();
  expect(new Set(await Promise.all(statuses))).toEqual(new Set([200]));
});

test.each<[ProxyLimits, string, string]>([
  [{ places: { count: 10, bound: 'memory' } }, 'memory', 'memory'],
  [{ places: { count: 10, bound: 'open-files' } }, 'open-files', 'ulimit'],
  [{ inflightMax: 10 }, 'inflight-max', 'gateway.inflightMax'],
])('with %j, the gateway owns the refusal of a service that answers', async (limits, reason, remedy) => {
  const { proxy, held, hold, shed } = await holding(limits);
  void (await hold(9));
  for (const response of held) response.write('begun');
  expect((await proxy.ask('/shop/slow')).body.toString()).toContain(remedy);
  expect(shed()).toMatchObject([{ service: 'shop', reason, limit: 10, failed: 1 }]);
});

test('a gateway without a free file says so, and blames no member', async () => {
  const error = Object.assign(new Error('connect EMFILE'), { code: 'EMFILE' });
  const proxy = await proxyFor(
    'http://127.0.0.1:9',
    {},
    { connect: (_, done) => queueMicrotask(() => done(error, null)) },
  );
  expect((await proxy.ask('/shop')).body.toString()).toContain('no open file');
  expect([proxy.proxy.shed.reports(performance.now()), proxy.ways]).toMatchObject([[{ reason: 'open-files' }], []]);
  expect(proxy.proxy.currentReport().members).toMatchObject([{ unreachable: 0 }, { unreachable: 0 }]);
});

/** Its accept queue takes 80 connections, and it accepts none at first. */
const CROWDED_MEMBER = `
const server = require('node:http').createServer((request, response) => response.end());
server.listen({ host: '127.0.0.1', port: 0, backlog: 80 }, () => {
  require('node:fs').writeSync(1, server.address().port + '\\n');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
});`;

test('a member whose accept queue is full is waited for, beyond the time limit for a connection', async () => {
  const member = new TestProcess(process.execPath, ['-e', CROWDED_MEMBER]);
  try {
    await until('it listens', () => member.output.endsWith('\n'));
    const proxy = await proxyFor(`http://127.0.0.1:${Number.parseInt(member.output, 10)}`, { connectTimeoutMs: 50 });
    const answers = await Promise.all(Array.from({ length: 120 }, () => proxy.ask('/shop')));
    expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([200]));
  } finally {
    await member.stop();
  }
});

test('the reports of threads are added up, and a streak ends after a pause', () => {
  const tallies = [new ShedTally(), new ShedTally()];
  for (const [at, tally] of tallies.entries()) {
    for (const nowMs of [0, 1000, 2000]) tally.note('mail', { reason: 'service-hung' }, nowMs);
    for (const nowMs of [0, 15_000 + at]) tally.note('shop', { reason: 'memory', limit: 9 }, nowMs);
  }
  expect(shedTotals(tallies.flatMap((tally) => tally.reports(16_000)))).toEqual([
    { service: 'shop', reason: 'memory', limit: 9, failed: 2, streak: 4, streakMs: 16_000, lastMs: 999 },
    { service: 'mail', reason: 'service-hung', failed: 0, streak: 6, streakMs: 16_000, lastMs: 14_000 },
  ]);
  expect(tallies[0]?.reports(50_000)).toEqual([]);
});
