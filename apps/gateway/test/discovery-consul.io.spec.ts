/** Consul queries at a gateway, including blocking ones. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@muster/testing';
import { memberOf, pulseOf } from '../testing/members.js';
import { ask, type Gateways, gateways, isReady } from '../testing/running-gateway.js';

let all: Gateways;
beforeAll(() => (all = gateways()));
afterAll(() => all.close());

interface Entry {
  readonly Service: { readonly ID: string; readonly Weights: { readonly Passing: number } };
}
interface Answer<Body> {
  readonly status: number;
  readonly index: string | null;
  readonly lastContact: string | null;
  readonly body: Body;
}

const billing = { service: 'billing', httpUrl: 'http://10.0.0.1:9000', tags: { version: '2' } };
const changed = (index: number, nodeId: string, facts: Parameters<typeof memberOf>[1] = {}) =>
  ({
    kind: 'member',
    index,
    term: 1,
    from: 'HEALTHY',
    member: memberOf(nodeId, { ...billing, index, ...facts }),
  }) as const;

async function running(name: string, env: Readonly<Record<string, string>> = {}) {
  const fake = await all.coordinator(['billing-1', billing], ['billing-2', { ...billing, healthScore: 40 }]);
  // In a shared folder, a gateway would be ready with the view that an earlier test has saved.
  const own = { MUSTER_NODE_ID: name, MUSTER_NODE_DATA_DIR: join(all.folder, name) };
  const gateway = await all.gateway([fake.url], { ...own, MUSTER_DISCOVERY_WAITERS_MAX: '2', ...env });
  await until('ready', isReady(gateway));
  const get = async <Body = readonly Entry[]>(path: string, init?: RequestInit): Promise<Answer<Body>> => {
    const answer = await ask(gateway, path, init);
    const { status, headers } = answer;
    const [index, lastContact] = [headers.get('x-consul-index'), headers.get('x-consul-lastcontact')];
    return { status, index, lastContact, body: (await answer.json()) as Body };
  };
  const waiters = async (): Promise<number> =>
    Number(/^gateway_discovery_waiters(?:\{.*\})? (\d+)$/m.exec(await (await ask(gateway, '/metrics')).text())?.[1]);
  return { fake, gateway, get, waiters };
}

test('a client that waits hears of a change of its service, and of no other', async () => {
  const { fake, get, waiters } = await running('gateway-1');
  const path = '/v1/health/service/billing?passing=1';
  const first = await get(path);
  const weights = (body: readonly Entry[]) => body.map(({ Service: { ID, Weights } }) => [ID, Weights.Passing]);
  expect(weights(first.body)).toEqual([
    ['billing-1', 100],
    ['billing-2', 40],
  ]);
  const waits = get(`${path}&index=${first.index}&wait=5m`);
  await until('it waits', async () => (await waiters()) === 1);
  fake.emit(changed(11, 'orders-1', { service: 'orders' }));
  await until('the other is known', async () => (await get('/v1/catalog/service/orders')).body.length === 1);
  expect(await waiters()).toBe(1);
  fake.emit(changed(12, 'billing-1', { status: 'DOWN' }));
  const second = await waits;
  expect(weights(second.body)).toEqual([['billing-2', 40]]);
  expect(Number(second.index)).toBeGreaterThan(Number(first.index));
  const scored = get(`${path}&index=${second.index}&wait=5m`);
  await until('it waits again', async () => (await waiters()) === 1);
  fake.emit(pulseOf(memberOf('billing-2', { ...billing, healthScore: 80 }), { index: 12 }));
  expect(weights((await scored).body)).toEqual([['billing-2', 80]]);
});

test('a wait ends with its time, with its client and with the gateway, and only so many wait at once', async () => {
  const { gateway, get, waiters } = await running('gateway-2');
  const path = '/v1/catalog/services';
  const { index } = await get(path);
  expect(await get(`${path}?index=${index}&wait=1ms`)).toMatchObject({ status: 200, index });
  const gone = new AbortController();
  const left = get(`${path}?index=${index}`, { signal: gone.signal }).catch(() => 'gone');
  const stays = get(`${path}?index=${index}`);
  await until('both wait', async () => (await waiters()) === 2);
  expect(await get(`${path}?index=${index}`)).toMatchObject({ status: 503, body: { code: 'STREAMS_EXHAUSTED' } });
  gone.abort();
  expect(await left).toBe('gone');
  await until('one is let go', async () => (await waiters()) === 1);
  const closed = gateway.close();
  expect(await stays).toMatchObject({ status: 200, index });
  await closed;
});

test('answers have the form that clients of Consul read', async () => {
  const { fake, get } = await running('gateway-3');
  const place = { Node: 'billing-1', Address: '10.0.0.1', Datacenter: 'muster' };
  const services = await get('/v1/catalog/services');
  expect(services.body).toEqual({ billing: ['version=2'] });
  // Clients refuse other numbers here.
  expect([services.index, services.lastContact]).toEqual([
    expect.stringMatching(/^\d+$/),
    expect.stringMatching(/^\d+$/),
  ]);
  expect((await get('/v1/catalog/nodes')).body[0]).toMatchObject(place);
  expect((await get('/v1/catalog/service/billing?tag=version=2')).body[0]).toMatchObject({
    ...place,
    ServiceID: 'billing-1',
    ServicePort: 9000,
    ServiceTags: ['version=2'],
    ServiceWeights: { Passing: 100 },
  });
  expect((await get('/v1/health/service/billing')).body[0]).toMatchObject({
    Node: place,
    Service: { Address: '10.0.0.1', Port: 9000, Meta: { state: 'HEALTHY', scheme: 'http' } },
    Checks: [{ Status: 'passing', ServiceID: 'billing-1' }],
  });
  expect((await get('/v1/health/service/nobody')).body).toEqual([]);
  expect((await get('/v1/catalog/node/nobody')).body).toBeNull();
  expect((await get('/v1/agent/self')).body).toMatchObject({
    Config: { Datacenter: 'muster', NodeName: 'gateway-3' },
  });
  expect((await get('/cluster/discovery/consul/v1/status/leader')).body).toBe('coordinator-1');
  expect(await get('/v1/catalog/nodes?dc=paris')).toMatchObject({ status: 400, body: { code: 'QUERY_INVALID' } });
  expect((await get('/v1/catalog/services?node-meta=zone:nowhere')).body).toEqual({});
  expect((await get(`/v1/catalog/services?node-meta=zone:${memberOf('any').zone}`)).body).toEqual(services.body);
  expect((await get('/v1/health/service/')).status).toBe(400);
  fake.emit(changed(11, 'coordinator-1', { service: 'coordinator', httpUrl: 'http://[fd00::1]:8081' }));
  fake.emit(changed(12, 'coordinator-2', { service: 'coordinator', httpUrl: 'http://10.0.0.2:8081', status: 'DOWN' }));
  fake.emit(changed(13, 'coordinator-3', { service: 'coordinator', status: 'LEFT' }));
  fake.emit(changed(14, 'team-pages-1', { service: 'team-pages' }));
  for (const path of ['health/service', 'health/checks', 'catalog/service'])
    await until(`${path} finds it`, async () => (await get(`/v1/${path}/team/pages`)).body.length === 1);
  expect((await get('/v1/status/peers')).body).toEqual(['[fd00::1]:8081', '10.0.0.2:8081']);
  expect((await get('/v1/status/leader')).body).toBe('[fd00::1]:8081');
});

test('the key-value store is empty, and a client that watches a key waits while members change', async () => {
  const { fake, gateway, get, waiters } = await running('gateway-5');
  const read = async (path: string) => {
    const answer = await ask(gateway, `/v1/kv/${path}`);
    return [answer.status, answer.headers.get('x-consul-index'), await answer.text()];
  };
  for (const path of ['secret', 'fabio/config?recurse&consistent', 'a/?keys', '?recurse', 'a?index=9&wait=1ms'])
    expect(await read(path)).toEqual([404, '1', '']);
  expect(await read('?keys')).toEqual([200, '1', '[]']);
  expect((await ask(gateway, '/v1/kv/a', { method: 'PUT', body: 'b' })).status).toBe(405);
  const watching = read('fabio/config?recurse&index=1');
  const changing = get(`/v1/catalog/services?index=${(await get('/v1/catalog/services')).index}`);
  await until('both wait', async () => (await waiters()) === 2);
  fake.emit(changed(11, 'orders-1', { service: 'orders' }));
  await changing;
  expect(await waiters()).toBe(1);
  await gateway.close();
  expect(await watching).toEqual([404, '1', '']);
});

test('where reads are closed, members are told to tokens of viewers only, as clients of Consul send them', async () => {
  const rolesFile = join(all.folder, 'roles');
  writeFileSync(rolesFile, 'viewer token-of-a-viewer\nagent token-of-an-agent\n');
  const { get } = await running('gateway-4', {
    MUSTER_ACCESS_ROLES_FILE: rolesFile,
    MUSTER_ACCESS_OPEN_READS: 'false',
    MUSTER_TOKEN: 'token-of-a-viewer',
  });
  const paths = ['/v1/catalog/nodes', '/cluster/discovery/consul/v1/catalog/nodes', '/cluster/discovery/prometheus'];
  for (const path of [...paths, '/v1/kv/a']) expect((await get(path)).status).toBe(401);
  for (const path of ['/v1/status/leader', '/v1/status/peers']) expect((await get(path)).status).toBe(200);
  const withToken = async (token: string) =>
    (await get('/v1/catalog/nodes', { headers: { 'X-Consul-Token': token } })).status;
  expect([await withToken('token-of-an-agent'), await withToken('token-of-a-viewer')]).toEqual([401, 200]);
  const inQuery = async (token: string) => (await get(`/v1/catalog/nodes?token=${token}&stale`)).status;
  expect([await inQuery('token-of-an-agent'), await inQuery('token-of-a-viewer')]).toEqual([401, 200]);
});
