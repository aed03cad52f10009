/** Users' services behind the gateway: who may call them, and which parts of a request are forwarded. */
import type { MemberStatusView } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { memberOf } from '../../testing/members.js';
import { proxyTo, upstream } from '../../testing/opened.js';
import type { ProxyUnderTest } from '../../testing/proxy-under-test.js';
import { says, type Upstream } from '../../testing/upstream.js';
import type { Caller, Callers } from '../access/caller.js';
import type { Route } from '../routes/route.js';

const at = (nodeId: string, { url }: Upstream, facts: Partial<MemberStatusView> = {}) =>
  memberOf(nodeId, { httpUrl: url, service: 'shop', ...facts });
const SHOP: Route = { prefix: '/shop', target: '/', service: 'shop', allow: 'anyone' };
const ADA: Caller = { name: 'Ada Lovelace', roles: ['viewer'] };
/** Identifies callers by the `x-name` header, which is not forwarded. */
const byName: Callers = {
  caller: ({ headers }) => Promise.resolve(headers['x-name'] === 'ada' ? ADA : undefined),
  withoutProof: (headers) => headers.filter((_, index) => headers[index - (index % 2)] !== 'x-name'),
};
const ASKED_BY_ADA = { headers: { 'x-name': 'ada' } };
const bodyOf = async (answer: Promise<{ readonly body: Buffer }>): Promise<unknown> =>
  JSON.parse((await answer).body.toString());

test('a service gets its own paths, and learns under which address it is reached', async () => {
  const one = await upstream((request, response) =>
    response.end(`${request.url} ${String(request.headers['x-forwarded-prefix'])}`),
  );
  const proxy = await proxyTo([at('shop-1', one)], {}, { routes: [SHOP] });
  expect((await proxy.ask('/shop/cart?n=1')).body.toString()).toBe('/cart?n=1 /shop');
  expect((await proxy.ask('/shop', { headers: { 'x-forwarded-prefix': '/eu/' } })).body.toString()).toBe('/ /eu/shop');
});

test('who calls is asked where the route wants to know, and told to the service, which cannot be lied to', async () => {
  const one = await upstream((request, response) => {
    const { 'x-muster-user': user, 'x-muster-roles': roles, 'x-name': name } = request.headers;
    response.end(JSON.stringify([user, roles, name]));
  });
  const routes: Route[] = [
    SHOP,
    { ...SHOP, prefix: '/shop/cart', allow: 'signed-in' },
    { ...SHOP, prefix: '/shop/admin', allow: 'operator' },
  ];
  const proxy = await proxyTo([at('shop-1', one)], {}, { routes, callers: byName });
  const forged = { headers: { 'x-muster-user': 'root', 'x-muster-roles': 'operator' } };
  expect(await bodyOf(proxy.ask('/shop', forged))).toEqual([null, null, null]);
  expect(await bodyOf(proxy.ask('/shop/cart', ASKED_BY_ADA))).toEqual(['Ada%20Lovelace', 'viewer', null]);
  const stranger = await proxy.ask('/shop/cart', forged);
  expect([stranger.status, stranger.headers['www-authenticate']]).toEqual([401, 'Bearer']);
  expect(await bodyOf(proxy.ask('/shop/admin', ASKED_BY_ADA))).toMatchObject({
    code: 'FORBIDDEN',
    message: 'that takes the role operator, and Ada Lovelace has viewer',
  });
  expect(one.requestCount).toBe(2);
});

test('where it cannot be known who calls, the caller hears why and can come back', async () => {
  const away = () => Promise.reject(new AppError('SESSIONS_AWAY', 'try again', { statusCode: 503 }));
  const routes: Route[] = [{ ...SHOP, allow: 'signed-in' }];
  const proxy = await proxyTo([], {}, { routes, callers: { ...byName, caller: away } });
  const answer = await proxy.ask('/shop');
  expect([answer.status, answer.headers['retry-after']]).toEqual([503, '1']);
  expect(JSON.parse(answer.body.toString())).toMatchObject({ code: 'SESSIONS_AWAY' });
});

describe('a tag opens a service', () => {
  const open = { tags: { expose: 'true' } };

  test('to callers who are signed in, at those members alone that have it', async () => {
    const [opened, other] = [await upstream(says('opened')), await upstream(says('other'))];
    const members = [at('a', opened, open), at('b', other), at('c', other)];
    const proxy = await proxyTo(members, {}, { callers: byName });
    for (let n = 0; n < 10; n++) expect((await proxy.ask('/svc/shop/x', ASKED_BY_ADA)).body.toString()).toBe('opened');
    expect((await proxy.ask('/svc/shop/x')).status).toBe(401);
    await opened.kill();
    expect(await bodyOf(proxy.ask('/svc/shop/x', ASKED_BY_ADA))).toMatchObject({ code: 'NO_MEMBER' });
    expect(other.requestCount).toBe(0);
  });

  test.each<[is: string, facts: Partial<MemberStatusView>, isLocal: boolean, status: number]>([
    ['of a member without it', {}, true, 404],
    ['of one that says no', { tags: { expose: 'false' } }, true, 404],
    ['at a gateway for others, of an agent without a token', open, false, 404],
    ['at a gateway for others, of an agent with a token', { ...open, isAuthenticated: true }, false, 200],
    ['at a gateway for its machine alone', open, true, 200],
    ['never where it is one of Muster itself', { ...open, service: 'consumer' }, true, 404],
  ])('%s', async (_, facts, isLocal, status) => {
    const one = await upstream(says('x'));
    const proxy = await proxyTo([at('a', one, facts)], {}, { callers: byName, isLocal });
    expect((await proxy.ask(`/svc/${facts.service ?? 'shop'}/`, ASKED_BY_ADA)).status).toBe(status);
    expect(one.requestCount).toBe(status === 200 ? 1 : 0);
  });

  test.each([
    ['that nobody runs', 'other', true, 'joins within seconds'],
    ['without the tag', 'shop', true, 'give its members the tag expose=true, or write'],
    ['without tag or token', 'shop', false, 'the tag expose=true and a token for their agent, or write'],
  ])('and the refusal of a service %s says what is missing', async (_, service, isLocal, message) => {
    const proxy = await proxyTo([at('a', await upstream(says('x')))], {}, { callers: byName, isLocal });
    expect(await bodyOf(proxy.ask(`/svc/${service}/`, ASKED_BY_ADA))).toMatchObject({
      code: 'SERVICE_CLOSED',
      message: expect.stringContaining(message),
    });
  });

  test('and the refusal of a service whose members are excluded says so', async () => {
    const excluded = { cause: 'address', detail: 'it leads elsewhere' };
    const proxy = await proxyTo([at('a', await upstream(says('x')), { excluded })], {}, { callers: byName });
    expect(await bodyOf(proxy.ask('/svc/shop/', ASKED_BY_ADA))).toMatchObject({
      message: expect.stringContaining('excludes all members'),
    });
  });

  test('unless a route says otherwise', async () => {
    const one = await upstream(says('x'));
    const routes = [{ ...SHOP, prefix: '/svc/shop/open' }];
    const proxy = await proxyTo([at('a', one)], {}, { routes, callers: byName });
    expect((await proxy.ask('/svc/shop/open')).status).toBe(200);
    expect(await bodyOf(proxy.ask('/svc/shop', ASKED_BY_ADA))).toMatchObject({
      code: 'SERVICE_CLOSED',
      message: expect.stringContaining('expose=true'),
    });
  });
});

describe('a body larger than the route takes', () => {
  const routes = [{ ...SHOP, bodyBytesMax: 1000 }];

  test.each([
    ['that says so is refused', { 'content-length': 100_000 }],
    ['that does not is cut', { 'transfer-encoding': 'chunked' }],
  ])('%s, the client is told why, and it is no fault of the member', async (_, headers) => {
    const one = await upstream((request) => request.resume());
    const proxy = await proxyTo([at('a', one)], {}, { routes });
    const answer = await proxy.ask('/shop', { method: 'POST', headers, body: Buffer.alloc(100_000) });
    expect(answer.status).toBe(413);
    expect(JSON.parse(answer.body.toString())).toMatchObject({ code: 'BODY_TOO_LARGE' });
    expect(proxy.proxy.currentReport().members).toMatchObject([
      { nodeId: 'a', broken: 0, silent: 0, failuresInARow: 0 },
    ]);
  });

  test('one of just that size goes on', async () => {
    const one = await upstream((request, response) => request.resume().on('end', () => response.end('taken')));
    const proxy = await proxyTo([at('a', one)], {}, { routes });
    const headers = { 'transfer-encoding': 'chunked' };
    expect((await proxy.ask('/shop', { method: 'POST', headers, body: Buffer.alloc(1000) })).status).toBe(200);
  });
});

test('a route has its own patience', async () => {
  const mute = await upstream((request) => request.resume());
  const proxy = await proxyTo([at('a', mute)], {}, { routes: [{ ...SHOP, headersTimeoutMs: 300 }] });
  expect(await bodyOf(proxy.ask('/shop'))).toMatchObject({ code: 'MEMBER_TIMEOUT' });
});

const membersOf = ({ proxy }: ProxyUnderTest) =>
  proxy.currentReport().members.toSorted((one, other) => (one.nodeId < other.nodeId ? -1 : 1));

test('what is lived through with each member can be read, until its boot is gone', async () => {
  const [sound, broken] = [await upstream(says('x')), await upstream((request) => request.socket.destroy())];
  const members = [at('a', sound), at('b', broken, { service: 'other' })];
  const proxy = await proxyTo(members, {}, { routes: [SHOP, { ...SHOP, prefix: '/other', service: 'other' }] });
  await proxy.ask('/shop');
  await proxy.ask('/other');
  expect(membersOf(proxy)).toMatchObject([
    { nodeId: 'a', service: 'shop', answered: 1, failuresInARow: 0, lastFault: null },
    { nodeId: 'b', incarnation: 1, answered: 0, broken: 1, failuresInARow: 1, lastFault: { text: expect.any(String) } },
  ]);
  expect(await proxy.metric('gateway_member_faults_total{service="other",kind="broken"}')).toBe(1);
  proxy.proxy.update([at('a', sound, { incarnation: 2 })], []);
  expect(membersOf(proxy)).toMatchObject([{ nodeId: 'a', incarnation: 2, answered: 0 }]);
});

describe("a team's service with the name of one of Muster's", () => {
  const teams = (service: string) => ({ service, tags: { expose: 'true', 'muster-owner': 'team' } });
  const textOf = async (answer: Promise<{ readonly body: Buffer }>): Promise<string> => (await answer).body.toString();

  test.each([
    ['once that has its longer name', { service: 'muster-consumer', tags: { 'muster-owner': 'muster' } }],
    ['while that still has the same name', { service: 'consumer' }],
  ])("gets its own routes, and the built-in route stays with Muster's service %s", async (_, own) => {
    const members = [
      at('a', await upstream(says('team')), teams('consumer')),
      at('b', await upstream(says('own')), own),
    ];
    const proxy = await proxyTo(members, {}, { routes: [{ ...SHOP, service: 'consumer' }], callers: byName });
    for (let n = 0; n < 10; n++) {
      expect(await textOf(proxy.ask('/shop'))).toBe('team');
      expect(await textOf(proxy.ask('/svc/consumer/', ASKED_BY_ADA))).toBe('team');
      expect(await textOf(proxy.ask('/api/logs'))).toBe('own');
    }
  });

  test('gets no log records, even in a cluster without a producer', async () => {
    const team = at('a', await upstream(says('team')), {
      service: 'producer',
      tags: { 'muster-owner': 'team' },
    });
    expect((await (await proxyTo([team])).ask('/api/logs', { method: 'POST' })).status).toBe(503);
  });

  test("is the only target of a route to gateway, which never leads back to Muster's", async () => {
    const own = at('b', await upstream(says('own')), { service: 'gateway' });
    const routes = [{ ...SHOP, service: 'gateway' }];
    expect((await (await proxyTo([own], {}, { routes })).ask('/shop')).status).toBe(503);
    const beside = await proxyTo([own, at('a', await upstream(says('team')), teams('gateway'))], {}, { routes });
    expect(await textOf(beside.ask('/shop'))).toBe('team');
  });
});
