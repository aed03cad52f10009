/**
 * Every way to call a service, each with its real library, beside a plain round robin. All call one fleet of real
 * processes at the same time, while the events happen to it one after the other.
 *
 * @alone twenty processes call each other, and their losses are counted
 * @minutes 6
 */
import type { ServiceStatus } from '@muster/contracts';
import { SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { eventually } from '@muster/testing';
import { Callers, GRPC_WAYS, ROUTED_WAYS, type Way, WAYS } from '../testing/twin/callers.js';
import { Fleet, type Member, pause } from '../testing/twin/fleet.js';
import { type Expectation, listAnswering, listBreaches } from '../testing/twin/judge.js';

/** The requests that the twin sends in about three seconds. */
const A_WHILE = 42;
const THROUGH_GATEWAY: readonly Way[] = ['gateway', 'sticky', 'split', 'grpc-gateway'];

let fleet: Fleet;
let callers: Callers;

beforeAll(async () => {
  fleet = await Fleet.plan();
  callers = new Callers(fleet);
  await fleet.startMuster();
  for (const service of ['stock', 'stock', 'shop', 'shop'] as const) await fleet.start({ service });
  await callers.start();
  const listLosses = async () => {
    await callers.letPass(A_WHILE);
    return listBreaches(await callers.collect(), { changeCount: 0 });
  };
  await eventually('every caller is served', listLosses, ({ length }) => length === 0, WAIT_MS);
}, 3 * WAIT_MS);
afterAll(async () => {
  await callers.close();
  await fleet.close();
}, WAIT_MS);
beforeEach(async () => void (await callers.collect()), WAIT_MS);

const firstOfShop = (): Member => fleet.shop[0]!;
const tell = ({ host }: Member, path: string) => fetch(`http://${host}:${fleet.place.port}${path}`);
const countMet = (path: string): number =>
  fleet.all.reduce((sum, { process }) => sum + process.output.split(`met ${path}`).length - 1, 0);

async function expectNoBreach(expectation: Expectation): Promise<void> {
  await callers.letPass(A_WHILE);
  expect(listBreaches(await callers.collect(), expectation)).toEqual([]);
}

/** Gateway, client, discovery, history and command line all name the running members of the shop. */
async function expectOneAnswer(): Promise<void> {
  const nodeIds = fleet.shop.map(({ nodeId }) => nodeId).toSorted();
  const seen = new Map<Way, Set<string>>(WAYS.map((way) => [way, new Set()]));
  await callers.letPass(A_WHILE);
  await callers.collect();
  const read = async () => {
    await callers.letPass(A_WHILE);
    for (const [way, period] of await callers.collect())
      for (const nodeId of listAnswering(period)) seen.get(way)?.add(nodeId);
    return [...seen]
      .filter(([, answering]) => [...answering].toSorted().join() !== nodeIds.join())
      .map(([way, answering]) => `${way}: ${[...answering].join()}`);
  };
  await eventually(`all callers reach ${nodeIds.join()}`, read, ({ length }) => length === 0, 60_000);
  const command = fleet.server.muster(['services', '--json']);
  await command.succeeds(WAIT_MS);
  const { services } = JSON.parse(command.output) as { services: ServiceStatus[] };
  expect(services.find(({ name }) => name === 'shop')).toMatchObject({ takingCount: nodeIds.length });
}

test('a member joins', async () => {
  await fleet.start();
  await expectNoBreach({ changeCount: 0, isLossless: true });
  await expectOneAnswer();
});

test('a member is killed, and comes back', async () => {
  const victim = firstOfShop();
  await fleet.end(victim, 'SIGKILL');
  await fleet.start({ nodeId: victim.nodeId, host: victim.host, version: victim.version });
  await expectNoBreach({ changeCount: 1, isLossless: true });
});

test('a member is frozen', async () => {
  const victim = firstOfShop();
  victim.process.pause();
  await fleet.until(victim.nodeId, 'is DOWN', ({ status }) => status === 'DOWN');
  await fleet.end(victim, 'SIGKILL');
  await fleet.start({ version: victim.version });
  await expectNoBreach({ changeCount: 1, isLossless: true });
});

test('a copy runs under a name like that of production', async () => {
  const copy = await fleet.start({ environment: 'prod-copy', isCopy: true });
  await callers.letPass(A_WHILE);
  await fleet.end(copy, 'SIGTERM');
  await expectNoBreach({ changeCount: 0, isLossless: true });
});

test('members are redeployed', async () => {
  await fleet.rollOut();
  await expectNoBreach({ changeCount: 1, isLossless: true });
});

test('all members are drained', async () => {
  for (const member of fleet.shop) await fleet.order('drain', member);
  try {
    await expectNoBreach({ changeCount: 1, isLossless: true });
    await expectOneAnswer();
  } finally {
    for (const member of fleet.shop) await fleet.order('uncordon', member);
  }
});

test('one member refuses what its peers serve, and the router avoids it', async () => {
  const victim = firstOfShop();
  await callers.letPass(A_WHILE);
  await tell(victim, '/refuse');
  await callers.letPass(8 * A_WHILE);
  await tell(victim, '/accept');
  const periods = await callers.collect();
  const countFailed = (way: Way): number =>
    periods.get(way)?.results.filter(({ error }) => error !== undefined).length ?? 0;
  expect(listBreaches(periods, { changeCount: 0 })).toEqual([]);
  expect([...ROUTED_WAYS, ...GRPC_WAYS].filter((way) => countFailed(way) > countFailed('twin') / 2)).toEqual([]);
});

test("another service gets a dead member's address", async () => {
  const victim = firstOfShop();
  await fleet.end(victim, 'SIGKILL');
  await fleet.start({ version: victim.version });
  await fleet.start({ service: 'stock', host: victim.host });
  await expectNoBreach({ changeCount: 1 });
});

test('a member announces an address at which another service answers', async () => {
  const stranger = await fleet.start({ wrongHost: fleet.running.find(({ service }) => service === 'stock')!.host });
  await callers.letPass(A_WHILE);
  await fleet.end(stranger, 'SIGTERM');
  await expectNoBreach({ changeCount: 0, isLossless: true });
});

for (const way of ['gateway', 'fetch', 'axios', 'undici'] as const)
  test(`one request through ${way} blocks one member`, async () => {
    const before = countMet('/block');
    expect(await callers.callOnce(way, '/block')).toMatch(/^shop /);
    for (const { nodeId } of fleet.shop)
      await fleet.until(nodeId, 'is no longer suspected', ({ status }) => status !== 'SUSPECT');
    expect(countMet('/block') - before).toBe(1);
    await expectNoBreach({ changeCount: 1 });
  });

test('one request crashes two members at most', async () => {
  await callers.callOnce('gateway', '/crash');
  await callers.letPass(A_WHILE);
  const dead = fleet.shop.filter(({ process }) => !process.isRunning);
  for (const member of dead) await fleet.end(member, 'SIGKILL');
  for (const { version } of dead) await fleet.start({ version });
  expect([countMet('/crash'), dead.length]).toEqual([2, 2]);
});

test('Muster is restarted', async () => {
  await fleet.stopMuster();
  await callers.letPass(A_WHILE);
  await fleet.startMuster();
  await expectNoBreach({ changeCount: 0, isLossless: true, excused: THROUGH_GATEWAY });
});

test('the service is scaled to zero and back', async () => {
  const before = fleet.shop;
  await Promise.all(before.map((member) => fleet.end(member, 'SIGTERM')));
  await callers.letPass(A_WHILE);
  for (const { version } of before) await fleet.start({ version });
  await expectNoBreach({ changeCount: 1 });
  await expectOneAnswer();
});

test('the environment is renamed', async () => {
  fleet.environment = 'prod-eu';
  await fleet.rollOut();
  await expectNoBreach({ changeCount: 1, isLossless: true });
  await expectOneAnswer();
});

test('if Muster keeps all members out, one message says so, with the remedy', async () => {
  await fleet.order('adopt', firstOfShop());
  const sentCount = fleet.inbox.received.length;
  fleet.environment = 'blue';
  await fleet.rollOut();
  const read = () => fleet.inbox.received.slice(sentCount).map(({ text }) => text);
  await eventually(
    'a message that advises `muster adopt`',
    read,
    (texts) => texts.some((text) => text.includes('muster adopt')),
    60_000,
    pause,
  );
  await fleet.order('adopt', firstOfShop());
  await expectOneAnswer();
  const opened = read()
    .flatMap((text) => JSON.parse(text).data.problems)
    .filter(({ change }) => change === 'opened');
  expect(opened.map(({ title }) => title)).toEqual([expect.stringContaining('Muster')]);
});
