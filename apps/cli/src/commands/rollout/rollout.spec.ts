/** What a rollout does in which order, and what makes it stop, in virtual time. */
import { FakeFleet } from '../../../testing/fake-fleet.js';

const COORDINATORS = ['coordinator-1', 'coordinator-2', 'coordinator-3'];

test('coordinators come first and their leader last of them, after it has handed over; members drain before they stop', async () => {
  const fleet = new FakeFleet('gateway-1', 'gateway-2', ...COORDINATORS, 'producer-1', 'producer-2');
  const outcome = await fleet.run();
  expect(fleet.log).toEqual([
    ...['coordinator-2', 'coordinator-3'].flatMap((name) => [`restart ${name}`, `${name} is back`]),
    'coordinator-2 leads',
    'restart coordinator-1',
    'coordinator-1 is back',
    ...['producer-1', 'producer-2', 'gateway-1', 'gateway-2'].flatMap((name) => [
      `drain ${name}`,
      `restart ${name}`,
      `${name} is back`,
    ]),
  ]);
  expect(outcome).toMatchObject({ halt: null, left: [], stillDrained: null });
});

test('a member is stopped when its requests have ended, and a gateway not before load balancers know', async () => {
  const fleet = new FakeFleet('gateway-1', 'gateway-2', 'producer-1', 'producer-2');
  const restartedMs = new Map<string, number>();
  const drainedMs = new Map<string, number>();
  fleet.onRestart = (name) => restartedMs.set(name, fleet.nowMs);
  fleet.work.set('producer-1', 2);
  fleet.onTime = (nowMs) => {
    for (const [name, { marks }] of fleet.members)
      if (marks.length > 0 && !drainedMs.has(name)) drainedMs.set(name, nowMs);
    if (nowMs >= 4000) fleet.work.clear();
  };
  await fleet.run();
  expect(restartedMs.get('producer-1')).toBe(4000);
  for (const gateway of ['gateway-1', 'gateway-2'])
    expect((restartedMs.get(gateway) ?? 0) - (drainedMs.get(gateway) ?? 0)).toBeGreaterThanOrEqual(4500);
  // The second gateway drains only after the first gets requests again.
  expect((drainedMs.get('gateway-2') ?? 0) - (restartedMs.get('gateway-1') ?? 0)).toBeGreaterThanOrEqual(8000);
});

test('requests that fail while the only consumer restarts do not stop the rollout', async () => {
  const fleet = new FakeFleet('gateway-1', 'gateway-2', 'consumer-1');
  fleet.onRestart = () => (fleet.requests = { total: 1075, failed: 48 });
  expect(await fleet.run()).toMatchObject({ halt: null, left: [], requests: { total: 75, failed: 48 } });
});

test('requests that do not end are given up after their time', async () => {
  const fleet = new FakeFleet('gateway-1', 'producer-1', 'producer-2');
  fleet.work.set('producer-1', 1);
  fleet.onRestart = () => expect(fleet.nowMs).toBe(10_000);
  expect(await fleet.run('producer-1')).toMatchObject({ halt: null });
});

test.each([
  [
    'it does not come back HEALTHY',
    (fleet: FakeFleet) => (fleet.onTime = () => fleet.change('producer-1', { status: 'JOINING', reason: 'new boot' })),
    { at: 'producer-1', why: /^it is JOINING: new boot, after 60 s$/, isRestarted: true },
  ],
  [
    'it is damped',
    (fleet: FakeFleet) => (fleet.onRestart = () => fleet.change('producer-1', { marks: ['damped'] })),
    { at: 'producer-1', why: /is flapping/, isRestarted: true },
  ],
  [
    'another member goes DOWN',
    (fleet: FakeFleet) => (fleet.onRestart = () => fleet.change('consumer-1', { status: 'DOWN', reason: 'silent' })),
    { at: 'producer-1', why: /^consumer-1 went DOWN meanwhile: silent$/, isRestarted: true },
  ],
  [
    'another member stays SUSPECT',
    (fleet: FakeFleet) => {
      fleet.onRestart = () => fleet.change('consumer-1', { status: 'SUSPECT', reason: 'stalled' });
      fleet.onTime = () => fleet.change('producer-1', { status: 'JOINING' });
    },
    { at: 'producer-1', why: /^consumer-1 is SUSPECT since then: stalled$/, isRestarted: true },
  ],
  [
    'requests fail',
    (fleet: FakeFleet) => (fleet.onRestart = () => (fleet.requests = { total: 1100, failed: 20 })),
    { at: 'producer-1', why: /^20 of 100 requests failed since the last restart$/, isRestarted: true },
  ],
  [
    'nobody could take over',
    (fleet: FakeFleet) => fleet.change('producer-2', { marks: ['cordoned'] }),
    {
      at: 'producer-1',
      why: /no member could take over from producer-1: producer-2 is HEALTHY, cordoned/,
      isRestarted: false,
    },
  ],
  [
    'a gateway goes on sending requests to it',
    (fleet: FakeFleet) => (fleet.areGatewaysBlind = true),
    { at: 'producer-1', why: /^a gateway keeps sending it requests/, isRestarted: false },
  ],
  [
    'the coordinators have no majority',
    (fleet: FakeFleet) => (fleet.hasQuorum = false),
    { at: 'producer-1', why: /no majority/, isRestarted: false },
  ],
])('stops when %s, with the rest left as it was and nothing drained', async (_, harm, { at, why, isRestarted }) => {
  const fleet = new FakeFleet('gateway-1', 'consumer-1', 'producer-1', 'producer-2');
  harm(fleet);
  const { halt, left, stillDrained } = await fleet.run('producer');
  expect(halt).toEqual({
    process: expect.objectContaining({ name: at }),
    nodeId: at,
    why: expect.stringMatching(why),
    isRestarted,
  });
  expect(left.map(({ name }) => name)).toEqual(['producer-1', 'producer-2']);
  expect(stillDrained).toBeNull();
  expect([...fleet.members.values()].filter(({ marks }) => marks.includes('draining'))).toEqual([]);
});

test('no coordinator is restarted while another one is missed', async () => {
  const fleet = new FakeFleet(...COORDINATORS);
  fleet.change('coordinator-3', { status: 'DOWN' });
  const { halt, done } = await fleet.run('coordinator-1', 'coordinator-2');
  expect(halt?.why).toMatch(/would have no majority without coordinator-2: coordinator-3 is not participating/);
  expect(done).toEqual([]);
});

test('who stops it while a member drains gets that member back', async () => {
  const fleet = new FakeFleet('gateway-1', 'producer-1', 'producer-2');
  fleet.work.set('producer-1', 1);
  fleet.onTime = (nowMs) => nowMs > 2000 && fleet.stop.abort();
  expect(await fleet.run('producer')).toMatchObject({ halt: { why: 'you stopped it', isRestarted: false }, done: [] });
  expect(fleet.log).toEqual(['drain producer-1', 'undrain producer-1']);
});

test('the drain of an operator stays his own', async () => {
  const fleet = new FakeFleet('gateway-1', 'producer-1', 'producer-2');
  fleet.change('producer-1', { marks: ['cordoned'] });
  await fleet.run('producer-1');
  expect(fleet.log).toEqual(['restart producer-1', 'producer-1 is back']);
});
