/** Members that live and serve badly, and requests that last. */
import { once } from 'node:events';
import { get, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { until } from '@muster/testing';
import { memberOf } from '../../testing/members.js';
import { type ProxyLimits, proxyTo, upstream } from '../../testing/opened.js';
import { type Handle, says } from '../../testing/upstream.js';
import type { Route } from '../routes/route.js';

async function shop(handles: Handle[], route: Partial<Route> = {}, limits: ProxyLimits = {}, base = '') {
  const members = await Promise.all(handles.map(upstream));
  const views = members.map(({ url }, at) => memberOf(`shop-${at}`, { service: 'shop', httpUrl: url + base }));
  const routes: Route[] = [{ prefix: '/shop', target: '/', service: 'shop', allow: 'anyone', ...route }];
  return { members, proxy: await proxyTo(views, limits, { routes }) };
}
const fails: Handle = (_, response) => response.writeHead(500).end();
const echoes: Handle = (request, response) => void text(request).then((body) => response.end(body));
const holds: Handle = (request, response) => {
  if (request.url === '/events') response.setHeader('Content-Type', 'text/event-stream').flushHeaders();
  else if (request.url !== '/poll') response.end('quick');
};

test('one of two that answers 500 is taken out, named and counted', async () => {
  const { proxy, members } = await shop([fails, says('well')]);
  await until('it is named', async () => {
    for (let n = 0; n < 20; n++) await proxy.ask('/shop');
    return proxy.proxy.findings().length > 0;
  });
  expect(proxy.proxy.findings()).toMatchObject([{ nodeId: 'shop-0', why: 'errors', status: 500 }]);
  expect(proxy.proxy.currentReport().members[0]).toMatchObject({ trouble: 'errors', errors: members[0]?.requestCount });
});

test.each([
  [{ retryOn: [500], idempotent: true }, '200 order'],
  [{ retryOn: [500] }, '500 '],
  [{ retryOn: [500], idempotent: true, retries: false }, '500 '],
])('on a route with %j a POST that meets a 500 ends as %s', async (route, expected) => {
  const { proxy, members } = await shop([fails, echoes], route);
  const last = await until('the failing member was tried', async () => {
    const { status, body } = await proxy.ask('/shop', { method: 'POST', body: 'order' });
    return members[0]?.requestCount === 1 && `${status} ${body.toString()}`;
  });
  expect(last).toBe(expected);
});

test('a request that times out runs once', async () => {
  const { proxy, members } = await shop([holds, holds], { headersTimeoutMs: 100 });
  expect((await proxy.ask('/shop/poll')).status).toBe(504);
  expect(members.reduce((sum, { requestCount }) => sum + requestCount, 0)).toBe(1);
});

test.each(['events', 'poll'])('open requests to /%s delay no other', async (path) => {
  const { proxy } = await shop([holds], {}, { connectionsPerMember: 2, inflightMax: 6, streamAfterMs: 50 });
  for (let n = 0; n < 6; n++) proxy.ask(`/shop/${path}`).catch(() => null);
  await until('all are streams', async () => (await proxy.metric('gateway_streams_open')) === 6);
  expect((await proxy.ask('/shop')).body.toString()).toBe('quick');
});

test('streams have a limit, the queue a deadline, and a caller who left frees its place', async () => {
  const { proxy } = await shop([holds], {}, { connectionsPerMember: 1, streamsMax: 0, queueTimeoutMs: 1000 });
  expect((await proxy.ask('/shop/events')).body.toString()).toContain('gateway.streamsMax');
  const inflight = (count: number) =>
    until(`${count} are under way`, async () => (await proxy.metric('gateway_requests_inflight')) === count);
  proxy.ask('/shop/poll').catch(() => null);
  await inflight(1);
  const leaving = new AbortController();
  proxy.ask('/shop', { signal: leaving.signal }).catch(() => null);
  await inflight(2);
  leaving.abort();
  await until('it has left', () =>
    proxy.metric('gateway_requests_total{service="shop",outcome="client-gone"}').then(Boolean),
  );
  expect((await proxy.ask('/shop')).body.toString()).toContain('gateway.queueTimeoutMs');
});

test('one service cannot take all places', async () => {
  const { proxy, members } = await shop([holds], {}, { inflightMax: 10 });
  for (let n = 0; n < 9; n++) proxy.ask('/shop/poll').catch(() => null);
  await until('nine are under way', () => members[0]?.requestCount === 9);
  expect((await proxy.ask('/shop')).body.toString()).toContain('GATEWAY_OVERLOADED');
  expect((await proxy.ask('/api/logs')).body.toString()).toContain('NO_MEMBER');
});

test('a sticky route keeps each client at one member, and spreads clients', async () => {
  const { proxy } = await shop([says('a'), says('b')], { sticky: true });
  const round = () =>
    Promise.all(
      Array.from({ length: 20 }, async (_, n) =>
        (await proxy.ask('/shop', { headers: { 'x-forwarded-for': `10.0.0.${n}` } })).body.toString(),
      ),
    );
  const first = await round();
  expect([new Set(first).size, await round()]).toEqual([2, first]);
});

test.each([
  ['', '/', '/login', '/x', '/shop/login'],
  ['', '/', 'http://HOST/docs/?a=1', '/x', '/shop/docs/?a=1'],
  ['', '/', '/shop/login', '/x', '/shop/login'],
  ['', '/', 'https://sso.example/login', '/x', 'https://sso.example/login'],
  ['/api', '/', '/api/login', '/api/x', '/shop/login'],
  ['/api/', '/api', '/api/login', '/api/x', '/shop/login'],
])('httpUrl with "%s", path %s: a redirect to %s stays below the route', async (base, target, to, seen, location) => {
  const redirects: Handle = ({ headers, url }, response) =>
    response.writeHead(302, { Location: to.replace('HOST', headers.host ?? '') }).end(url);
  const answer = await (await shop([redirects], { target }, {}, base)).proxy.ask('/shop/x');
  expect([answer.body.toString(), answer.headers.location]).toEqual([seen, location]);
});

test('cookie paths follow the route, and it can keep Host', async () => {
  const sets: Handle = ({ headers }, response) =>
    response.setHeader('Set-Cookie', ['a=1; Path=/cart; HttpOnly', 'b=2; Path=/']).end(headers.host);
  const answer = await (
    await shop([sets], { keepHost: true })
  ).proxy.ask('/shop', { headers: { host: 'shop.example' } });
  expect([answer.body.toString(), answer.headers['set-cookie']]).toEqual([
    'shop.example',
    ['a=1; Path=/shop/cart; HttpOnly', 'b=2; Path=/'],
  ]);
});

test('a trailer passes', async () => {
  const trails: Handle = (_, response) => {
    response.write('body');
    response.addTrailers({ 'x-sum': '7' });
    response.end();
  };
  const { proxy } = await shop([trails]);
  const [answer] = (await once(get(`http://127.0.0.1:${proxy.port}/shop`), 'response')) as [IncomingMessage];
  expect([await text(answer), answer.trailers]).toEqual(['body', { 'x-sum': '7' }]);
});

test('headers above the limit are refused by name', async () => {
  const { proxy } = await shop([(_, response) => response.setHeader('X-Large', 'x'.repeat(70_000)).end()]);
  expect((await proxy.ask('/shop')).body.toString()).toContain('exceed the limit of 65536 bytes');
});

test('a member that answers 413 and closes during an upload is heard', async () => {
  const refusal = 'HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\nConnection: close\r\n\r\n';
  const { proxy } = await shop([({ socket }) => socket.write(refusal, () => socket.destroy())]);
  const upload = { method: 'POST', body: Buffer.alloc(8e6), headers: { connection: 'keep-alive' } };
  for (let n = 0; n < 10; n++) expect((await proxy.ask('/shop', upload)).status).toBe(413);
});

test('an upload that falls silent is cut, which is no fault of the member', async () => {
  const { proxy } = await shop([(request) => request.on('error', () => {}).resume()], { bodyTimeoutMs: 100 });
  await expect(proxy.ask('/shop', { method: 'PUT', body: 'half', headers: { 'content-length': 8 } })).rejects.toThrow(
    'socket hang up',
  );
  await until('it has ended', async () => (await proxy.metric('gateway_requests_inflight')) === 0);
  expect(proxy.proxy.currentReport().members).toMatchObject([{ broken: 0 }]);
});

describe('an answer that pauses', () => {
  const pausing =
    (type: string): Handle =>
    (_, response) =>
      response.setHeader('Content-Type', type).write('first');
  const limits = { bodyTimeoutMs: 100, upgradeIdleMs: 600_000 };

  test('goes on if it is an event stream', async () => {
    let stream: ServerResponse | undefined;
    const streamsFirst: Handle = (request, response) => {
      pausing(stream === undefined ? 'text/event-stream' : 'text/plain')(request, response);
      stream ??= response;
    };
    const { proxy } = await shop([streamsFirst], {}, limits);
    const answer = proxy.ask('/shop');
    const begun = await until('the stream has begun', () => stream);
    // An ordinary answer that began later is cut, so the stream's pause has outlasted that limit too.
    await expect(proxy.ask('/shop')).rejects.toThrow('aborted');
    begun.end('late');
    expect(String((await answer).body)).toBe('firstlate');
  });

  test.each([
    ['is no event stream', 'text/plain', {}, limits],
    ['outlasts a quiet WebSocket', 'text/event-stream', {}, { ...limits, upgradeIdleMs: 200 }],
    ['outlasts the limit of its route', 'text/event-stream', { bodyTimeoutMs: 100 }, limits],
  ])('is cut if it %s', async (_, type, route, ownLimits) => {
    const { proxy } = await shop([pausing(type)], route, ownLimits);
    await expect(proxy.ask('/shop')).rejects.toThrow('aborted');
  });
});

test.each<[Partial<Route>, string, boolean]>([
  [{}, '/shop', true],
  [{}, '/api/logs', false],
  [{}, '/cluster/members', false],
  [{ allow: 'signed-in' }, '/shop', false],
  [{ allow: 'signed-in', origins: ['https://app.example'] }, '/shop', true],
  [{ allow: 'signed-in', origins: ['https://other.example'] }, '/shop', false],
])('with %j a foreign page may post to %s: %s', async (route, url, isAdmitted) => {
  const request = { method: 'POST', url, headers: { origin: 'https://app.example' } } as IncomingMessage;
  expect((await shop([], route)).proxy.proxy.admitsForeign(request)).toBe(isAdmitted);
});
