import { type ClusterStatus, clusterStatusSchema } from '@muster/contracts';
import type { RunningService } from '@muster/service-host';
import { until } from '@muster/testing';
import type { FakeCoordinator } from '../testing/fake-coordinator.js';
import { memberOf, pulseOf } from '../testing/members.js';
import { ask, gateways, isReady } from '../testing/running-gateway.js';

const NAMES = Array.from({ length: 600 }, (_, at) => `member-${at}`);
const world = gateways();
let coordinator: FakeCoordinator;
let gateway: RunningService;
const status = async (query = ''): Promise<ClusterStatus> =>
  (await (await ask(gateway, `/cluster/status${query}`)).json()) as ClusterStatus;

beforeAll(async () => {
  coordinator = await world.coordinator(
    ...NAMES.map((name): Parameters<typeof memberOf> => [
      name,
      { reason: 'grün', reasonFacts: { kind: 'text', text: 'grün' } },
    ]),
  );
  gateway = await world.gateway([coordinator.url]);
  await until('the gateway is ready', isReady(gateway));
});
afterAll(() => world.close());

test.each([
  ['br, GZIP', 'gzip'],
  ['gzip;q=0', null],
  ['identity', null],
])('a client that accepts %s gets all members, encoded as %s', async (accepted, encoding) => {
  const headers = { 'accept-encoding': accepted };
  const { membership } = coordinator.status;
  const answer = await ask(gateway, '/cluster/status', { headers });
  expect([answer.headers.get('content-encoding'), answer.headers.get('vary')]).toEqual([encoding, 'Accept-Encoding']);
  expect(clusterStatusSchema.parse(await answer.json()).membership).toEqual(membership);
  const list = await ask(gateway, '/cluster/members', { headers });
  expect(await list.json()).toEqual({ members: NAMES.toSorted().map((name) => membership[name]) });
});

test('pages list each member once, with the requested fields and the counts of the whole cluster', async () => {
  const seen: object[] = [];
  for (let after: string | null | undefined = ''; typeof after === 'string';) {
    const page = await status(`?limit=200&fields=status,+healthscore&after=${after}`);
    expect([page.totalNodes, Object.keys(page.membership).length]).toEqual([600, 200]);
    seen.push(...Object.values(page.membership));
    after = page.nextAfter;
  }
  expect(seen).toEqual(NAMES.toSorted().map((nodeId) => ({ nodeId, status: 'HEALTHY', healthScore: 100 })));
  const { membership, nextAfter } = await status('?limit=0&_=123');
  expect([membership, nextAfter]).toEqual([{}, null]);
});

test.each([
  ['?fields=score', "fields has 'score': give some of"],
  ['?limit=-1', "limit is '-1'"],
])('%s is refused with the reason', async (query, reason) => {
  expect(await status(query)).toMatchObject({ statusCode: 400, message: expect.stringContaining(reason) });
});

test('after a burst of changes, the status and the routes show the last one', async () => {
  await status();
  for (const name of NAMES.slice(300, 310)) {
    const member = memberOf(name, { status: 'DEGRADED', httpUrl: coordinator.url });
    coordinator.emit({ kind: 'member', index: 11, term: 1, from: 'HEALTHY', member });
  }
  await until('the routes have it', async () =>
    (await (await ask(gateway, '/cluster/routes')).text()).includes('member-309'),
  );
  expect(await status()).toMatchObject({ healthyNodes: 590, membership: { 'member-309': { status: 'DEGRADED' } } });
});

test('a change that follows a long pulse is applied after it', async () => {
  const healthTerms = [{ name: 'x'.repeat(1000), value: 1, weight: 1 }];
  const pulses = NAMES.map((name) => memberOf(name, { healthScore: 80, healthTerms }));
  const member = memberOf('member-599', { status: 'DOWN', healthScore: 0 });
  coordinator.emit(Object.assign(pulseOf(member, { index: 11 }), { pulses }));
  coordinator.emit({ kind: 'member', index: 12, term: 1, from: 'HEALTHY', member });
  await until('the change is applied', async () => (await status('?limit=0')).index === 12);
  expect((await status()).membership).toMatchObject({ 'member-0': { healthScore: 80 }, 'member-599': member });
});
