import { Readable } from 'node:stream';
import { failureOf, until } from '@muster/testing';
import { clientOf, closeAll, clusterOf } from '../testing/cluster.js';
import { memberAt } from '../testing/fake-watch-server.js';

afterEach(closeAll);

test('a path is answered by an instance, which the answer names', async () => {
  const { watchServer, instances } = await clusterOf(1);
  const answer = await clientOf(watchServer.url)
    .service('billing')
    .fetch('/invoices/7?full=1', { method: 'PUT', body: 'paid' });
  expect([answer.status, await answer.text(), answer.headers.get('x-muster-node')]).toEqual([
    200,
    'billing-1',
    'billing-1',
  ]);
  expect(answer.url).toBe(`${instances[0]?.url}/invoices/7?full=1`);
  expect(instances[0]?.seen).toEqual(['PUT /invoices/7?full=1 paid']);
});

test.each(['cutting', 'half'] as const)('a GET whose instance is %s is answered by another one', async (behaviour) => {
  const { watchServer, instances } = await clusterOf(2);
  const billing = clientOf(watchServer.url).service('billing');
  for (const instance of instances) {
    instance.behaviour = behaviour;
    // Few enough for the retry budget, should all of them meet this one first.
    const answers = await Promise.all(Array.from({ length: 4 }, async () => (await billing.fetch('/')).text()));
    expect(new Set(answers).size).toBe(1);
    instance.behaviour = 'well';
  }
});

test('a POST that an instance may have acted on is not repeated, and the error says so', async () => {
  const { watchServer, instances } = await clusterOf(2);
  for (const instance of instances) instance.behaviour = 'cutting';
  const billing = clientOf(watchServer.url).service('billing');
  const failure = await failureOf(billing.fetch('/pay', { method: 'POST', body: 'x' }));
  expect(failure).toMatchObject({ code: 'MEMBER_FAILED', message: expect.stringContaining('It may have acted on') });
  expect(instances.flatMap(({ seen }) => seen)).toEqual(['POST /pay x']);
});

test('a POST to an instance that is gone goes to another one, also with a body that can be had once', async () => {
  const { watchServer, instances } = await clusterOf(2);
  await instances[0]?.close();
  const billing = clientOf(watchServer.url).service('billing');
  for (let count = 0; count < 6; count += 1) {
    const answer = await billing.fetch('/pay', { method: 'POST', body: Readable.from(['a', 'b']) });
    expect(await answer.text()).toBe('billing-2');
  }
  expect(new Set(instances[1]?.seen)).toEqual(new Set(['POST /pay ab']));
});

test('an instance that takes requests and answers none is left once the cluster suspects it', async () => {
  const { watchServer, instances } = await clusterOf(2);
  const billing = clientOf(watchServer.url).service('billing');
  await billing.pick();
  const [frozen, well] = instances;
  if (frozen !== undefined) frozen.behaviour = 'silent';
  const calls = Array.from({ length: 12 }, async () => (await billing.fetch('/')).text());
  await until('all are under way', () => instances.flatMap(({ seen }) => seen).length === 12);
  watchServer.set([
    memberAt(frozen?.url ?? '', { status: 'SUSPECT' }),
    memberAt(well?.url ?? '', { nodeId: 'billing-2' }),
  ]);
  const answers = await Promise.all(calls);
  expect(new Set(answers)).toEqual(new Set(['billing-2']));
  expect([frozen?.seen.length !== 0, well?.seen.length]).toEqual([true, 12]);
});

test('a call that is too late, or that its caller gives up, ends then', async () => {
  const { watchServer, instances } = await clusterOf(1);
  for (const instance of instances) instance.behaviour = 'silent';
  const billing = clientOf(watchServer.url).service('billing');
  expect(await failureOf(billing.fetch('/', { timeoutMs: 100 }))).toMatchObject({ code: 'MEMBER_TIMEOUT' });
  const stop = new AbortController();
  const call = failureOf(billing.fetch('/given-up', { signal: stop.signal }));
  await until('it to be asked', () => instances[0]?.seen.includes('GET /given-up') === true);
  stop.abort(new Error('no longer wanted'));
  expect((await call).message).toBe('no longer wanted');
});

test('a long answer comes as a stream, which ends with its signal', async () => {
  const { watchServer, instances } = await clusterOf(1);
  for (const instance of instances) instance.behaviour = 'endless';
  const stop = new AbortController();
  const answer = await clientOf(watchServer.url).service('billing').fetch('/', { signal: stop.signal });
  const reader = answer.body?.getReader();
  expect((await reader?.read())?.value?.length).toBeGreaterThan(0);
  stop.abort(new Error('read enough'));
  await expect(async () => {
    while (!(await reader?.read())?.done);
  }).rejects.toThrow('read enough');
  await instances[0]?.until('the connection to be given up', ({ cutCount }) => cutCount === 1);
});

test('an endpoint that is slow everywhere is not asked twice', async () => {
  const { watchServer, instances } = await clusterOf(2);
  for (const instance of instances) instance.behaviour = 'slow';
  const billing = clientOf(watchServer.url).service('billing');
  await Promise.all(Array.from({ length: 8 }, () => billing.fetch('/report')));
  expect(instances.flatMap(({ seen }) => seen)).toHaveLength(8);
});

test.each([
  ['http://elsewhere/x', 'is no path at the service billing'],
  ['//elsewhere/x', 'is no path at the service billing'],
  ['/invoices/../../admin', 'has a part that leads up'],
  ['/invoices/%2e%2e/admin', 'has a part that leads up'],
])('%s is refused, because it leads elsewhere', async (target, message) => {
  const { watchServer } = await clusterOf(0);
  expect((await failureOf(clientOf(watchServer.url).service('billing').fetch(target))).message).toContain(message);
});

test.each([
  [{ body: { amount: 7 } as never, method: 'POST' }, 'the body is an object: write JSON.stringify(…)'],
  [{ headers: { 'x-name': 'Zoë ☕' } }, 'a header cannot be sent'],
  [{ timeoutMs: -1 }, 'timeoutMs is -1'],
])('%j is refused with what to write', async (init, message) => {
  const { watchServer } = await clusterOf(0);
  expect((await failureOf(clientOf(watchServer.url).service('billing').fetch('/', init))).message).toContain(message);
});

test('a service without instances is waited for once, then calls fail at once with those there are', async () => {
  const { watchServer } = await clusterOf(1);
  const muster = clientOf(watchServer.url, { waitMs: 300 });
  const failure = await failureOf(muster.service('biling').fetch('/'));
  expect(failure).toMatchObject({ code: 'NO_MEMBER', message: 'no instance of biling is known; there are: billing' });
  const call = muster.service('orders').pick();
  watchServer.set([memberAt('http://127.0.0.1:9', { nodeId: 'orders-1', service: 'orders' })]);
  expect((await call).nodeId).toBe('orders-1');
});

test('who watches is told the instances that get requests, whenever they change', async () => {
  const { watchServer } = await clusterOf(2);
  const muster = clientOf(watchServer.url);
  const told: string[] = [];
  const stop = muster
    .service('billing')
    .watch((instances) => told.push(instances.map(({ nodeId }) => nodeId).join(' ')));
  await until('the first list', () => told.length > 0);
  watchServer.set([
    memberAt('http://127.0.0.1:9', { status: 'DOWN' }),
    memberAt('http://127.0.0.1:9', { nodeId: 'billing-2' }),
  ]);
  await until('the second list', () => told.at(-1) === 'billing-2');
  expect(told[0]).toBe('billing-1 billing-2');
  stop();
  const seen: string[] = [];
  for await (const instances of muster.service('billing').watch()) {
    seen.push(instances.map(({ nodeId }) => nodeId).join(' '));
    if (seen.length === 1) watchServer.set([memberAt('http://127.0.0.1:9', { nodeId: 'billing-3' })]);
    if (seen.at(-1) === 'billing-3') muster.close();
  }
  expect(seen[0]).toBe('billing-2');
});

test('a client that is closed says so', async () => {
  const { watchServer } = await clusterOf(1);
  const muster = clientOf(watchServer.url);
  const billing = muster.service('billing');
  const waiting = failureOf(muster.service('nobody').pick());
  await billing.pick();
  muster.close();
  expect((await waiting).message).toContain('closed');
  expect(await failureOf(billing.fetch('/'))).toMatchObject({ code: 'CLIENT_CLOSED' });
});

test.each(['POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'])(
  'the body of a %s arrives as with plain fetch',
  async (method) => {
    const { watchServer, instances } = await clusterOf(1);
    const billing = clientOf(watchServer.url).service('billing');
    const bodies = [
      () => 'zoë',
      () => '',
      () => Buffer.from('ab'),
      () => new Blob(['ab']),
      () => new URLSearchParams('a=1'),
      () => new Blob(['ab']).stream(),
    ];
    for (const body of bodies) {
      await (await fetch(`${instances[0]?.url}/items`, { method, body: body(), duplex: 'half' })).text();
      await (await billing.fetch('/items', { method, body: body() })).text();
      expect(instances[0]?.seen.at(-1)).toBe(instances[0]?.seen.at(-2));
    }
    expect(instances[0]?.seen).toHaveLength(2 * bodies.length);
  },
);

test('a call can turn retries off', async () => {
  const { watchServer, instances } = await clusterOf(2);
  for (const instance of instances) instance.behaviour = 'cutting';
  await failureOf(clientOf(watchServer.url).service('billing').fetch('/', { retries: false }));
  expect(instances.flatMap(({ seen }) => seen)).toHaveLength(1);
});

test('the path of httpUrl is kept, and never doubled', async () => {
  const { watchServer, instances } = await clusterOf(1);
  watchServer.set([memberAt(`${instances[0]?.url}/api/`)]);
  const billing = clientOf(watchServer.url).service('billing');
  for (const path of ['/items', '/api/items', '/apiary']) await billing.fetch(path);
  expect(instances[0]?.seen).toEqual(['GET /api/items', 'GET /api/items', 'GET /api/apiary']);
});
