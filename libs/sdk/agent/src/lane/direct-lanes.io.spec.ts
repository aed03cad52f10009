import { systemTimers } from '@muster/base';
import { type Beat, LANE_LINE_BYTES_MAX, LANE_PATH, LANE_PROTOCOL } from '@muster/contracts';
import { TestTimers, until } from '@muster/testing';
import { FakeCoordinator } from '../../testing/fake-coordinator.js';
import { sampleBeat } from '../../testing/sample-beat.js';
import { monoMs } from '../runtime/mono-clock.js';
import { SharedCounters } from '../runtime/shared-counters.js';
import { DirectLanes, type DirectLanesOptions } from './direct-lanes.js';

const { jest } = import.meta as unknown as { jest: typeof globalThis.jest };

const opened: DirectLanes[] = [];
const fakes: FakeCoordinator[] = [];
afterEach(async () => {
  for (const lanes of opened.splice(0)) lanes.close();
  for (const fake of fakes.splice(0)) await fake.close();
});

async function coordinators(...names: (string | null)[]): Promise<FakeCoordinator[]> {
  const started = await Promise.all(names.map((nodeId) => FakeCoordinator.start(0, nodeId)));
  fakes.push(...started);
  return started;
}
type Pair = [FakeCoordinator, FakeCoordinator];

const urlsOf = (of: readonly FakeCoordinator[]) => of.map(({ url }) => `${url}/`);

function lanesTo(urls: readonly string[], nodeId = 'node-1', more: Partial<DirectLanesOptions> = {}) {
  const shared = new SharedCounters();
  const [acknowledged, answered, refused, orders] = [[] as number[], [] as number[], [] as number[], [] as string[]];
  const known = new Map<string, number | null>();
  const lanes = new DirectLanes({
    timers: systemTimers,
    nodeId,
    coordinators: urls,
    wire: { path: LANE_PATH, protocol: LANE_PROTOCOL, lineBytesMax: LANE_LINE_BYTES_MAX },
    incarnation: () => sampleBeat.incarnation,
    shared,
    onKnown: (incarnation, coordinatorId) => void known.set(coordinatorId, incarnation),
    onTried: () => {},
    onAck: ({ seq }, { outcome }) => void (outcome === 'rejected' ? refused : acknowledged).push(seq),
    onAnswered: ({ seq }) => void answered.push(seq),
    onProbe: () => {},
    onOutlier: () => undefined,
    onDrain: (isDraining, reason) => void orders.push(`${isDraining} ${reason}`),
    ...more,
  });
  opened.push(lanes);
  lanes.open();
  const isOpenTo = (count: number) => until(`${count} lanes are open`, () => shared.get('lanesOpen') === count);
  return { lanes, shared, acknowledged, answered, refused, orders, known, isOpenTo };
}

const beat = (seq: number): Beat => ({ ...sampleBeat, seq, sentMonoMs: monoMs() });
const seqs = ({ beats }: FakeCoordinator) => beats.map(({ seq }) => seq);

test('each heartbeat is answered, and of the heartbeats sent before a lane opens only the newest waits for it', async () => {
  const [fake] = (await coordinators(null)) as [FakeCoordinator];
  const { lanes, shared, acknowledged } = lanesTo(urlsOf([fake]));
  lanes.send(beat(1));
  lanes.send(beat(2));
  await until('the second is heard', () => acknowledged.includes(2));
  lanes.send(beat(3));
  await until('the third is heard', () => acknowledged.includes(3));
  expect(seqs(fake)).toEqual([2, 3]);
  expect(shared.get('missed')).toBe(1);
  expect(fake.hellos).toEqual([{ nodeId: 'node-1', incarnation: 1 }]);
});

test('every coordinator gets its own lane and every heartbeat, and each heartbeat is acknowledged only once', async () => {
  const three = await coordinators(null, null, null);
  three.forEach((fake, at) => (fake.knownIncarnation = at + 1));
  const { lanes, shared, acknowledged, answered, known, isOpenTo } = lanesTo(urlsOf(three));
  await isOpenTo(3);
  lanes.send(beat(1));
  await until('all have answered', () => answered.includes(1));
  expect(three.map(seqs)).toEqual([[1], [1], [1]]);
  expect(acknowledged).toEqual([1]);
  expect(shared.get('lanesWanted')).toBe(3);
  expect([...known]).toEqual(expect.arrayContaining(three.map(({ coordinatorId }, at) => [coordinatorId, at + 1])));
});

test('while coordinators die one by one, the remaining coordinators get every heartbeat, and each lane reconnects by itself', async () => {
  const [first, second, third] = (await coordinators(null, null, null)) as [
    FakeCoordinator,
    FakeCoordinator,
    FakeCoordinator,
  ];
  const { lanes, acknowledged, isOpenTo } = lanesTo(urlsOf([first, second, third]));
  let seq = 0;
  const beatsAreHeard = async (): Promise<void> => {
    const now = ++seq;
    lanes.send(beat(now));
    await until(`beat ${now} is heard`, () => acknowledged.includes(now));
  };
  await isOpenTo(3);
  await beatsAreHeard();
  await first.close();
  await isOpenTo(2);
  await beatsAreHeard();
  await second.close();
  await isOpenTo(1);
  await beatsAreHeard();
  expect(seqs(third)).toEqual([1, 2, 3]);
  const back = await FakeCoordinator.start(
    Number(new URL(lanes['chosen'].find((url) => url !== `${third.url}/`) ?? '').port),
  );
  fakes.push(back);
  await isOpenTo(2);
  await third.close();
  await isOpenTo(1);
  await beatsAreHeard();
  expect(seqs(back)).toEqual([4]);
});

test.each(['with-a-page', 'with-another-protocol', 'nothing', 'no-welcome'] as const)(
  'a coordinator that answers %s does not affect the lanes to the other coordinators',
  async (answers) => {
    const [first, second] = (await coordinators(null, null)) as Pair;
    first.answers = answers;
    const { lanes, acknowledged, isOpenTo } = lanesTo(urlsOf([first, second]));
    await isOpenTo(1);
    lanes.send(beat(1));
    await until('the other one has the beat', () => acknowledged.includes(1));
    expect([seqs(first), seqs(second)]).toEqual([[], [1]]);
    await until('it was tried, and left after a while', () => lanes.haveAllTried);
    expect(lanes.fault).toContain(first.url);
  },
);

test('if a coordinator dies with heartbeats that only it has received, the newest is sent to the other coordinators', async () => {
  const [first, second] = (await coordinators(null, null)) as Pair;
  second.answers = 'with-a-page';
  const { lanes, acknowledged, isOpenTo } = lanesTo(urlsOf([first, second]));
  await isOpenTo(1);
  first.answers = 'no-heard';
  lanes.send(beat(1));
  lanes.send(beat(2));
  await until('both arrived', () => first.beats.length === 2);
  second.answers = 'well';
  await isOpenTo(2);
  await first.close();
  await until('the other one heard', () => acknowledged.includes(2));
  expect(seqs(second)).toEqual([2]);
});

test('an open lane that leaves heartbeats unanswered is closed, and the other lanes stay open', async () => {
  const [first, second] = (await coordinators(null, null)) as Pair;
  const { lanes, shared, acknowledged, answered, isOpenTo } = lanesTo(urlsOf([first, second]));
  await isOpenTo(2);
  first.answers = 'no-heard';
  const sentMs = monoMs();
  lanes.send(beat(1));
  await until('the other one heard', () => acknowledged.includes(1));
  lanes.poll(sentMs + 1000, 0);
  expect([shared.get('lanesOpen'), answered]).toEqual([2, []]);
  lanes.poll(monoMs() + 1600, 0);
  expect(shared.get('lanesOpen')).toBe(1);
  expect([lanes.fault, answered]).toEqual([`${first.url}: no answer within 1500 ms`, [1]]);
});

test('after the agent was stalled, a lane stays open if its answers arrived meanwhile, and is closed if none arrived', async () => {
  const [only] = (await coordinators(null)) as [FakeCoordinator];
  const { lanes, shared, isOpenTo } = lanesTo(urlsOf([only]));
  await isOpenTo(1);
  only.answers = 'no-heard';
  const sentMs = monoMs();
  lanes.send(beat(1));
  await until('it arrived', () => only.beats.length === 1);
  lanes.poll(sentMs + 5000, 4900);
  expect(shared.get('lanesOpen')).toBe(1);
  lanes.poll(sentMs + 5100, 0);
  expect(shared.get('lanesOpen')).toBe(0);
});

test('a heartbeat counts as rejected only if every coordinator that received it rejects it', async () => {
  const [first, second] = (await coordinators(null, null)) as Pair;
  const { lanes, acknowledged, refused, answered, isOpenTo } = lanesTo(urlsOf([first, second]));
  await isOpenTo(2);
  first.outcome = 'rejected';
  lanes.send(beat(1));
  await until('both answered', () => answered.includes(1));
  second.outcome = 'rejected';
  lanes.send(beat(2));
  await until('both answered', () => answered.includes(2));
  expect([acknowledged, refused]).toEqual([[1], [2]]);
});

test('coordinators that read nothing make the agent keep only a bounded number of heartbeats in memory', async () => {
  const both = (await coordinators(null, null)) as Pair;
  const { lanes, shared, isOpenTo } = lanesTo(urlsOf(both));
  await isOpenTo(2);
  for (const fake of both) fake.answers = 'no-heard';
  for (let seq = 1; seq <= 100; seq++) lanes.send(beat(seq));
  expect(shared.get('missed')).toBe(100 - 8 - 1);
});

test('unreadable lines are counted and skipped, and a line that never ends closes the lane', async () => {
  const [fake] = (await coordinators(null)) as [FakeCoordinator];
  const { lanes, shared, isOpenTo } = lanesTo(urlsOf([fake]));
  await isOpenTo(1);
  for (const socket of fake.lanes) socket.write('no json\n{"v":1,"kind":"later"}\n');
  await until('both are counted', () => shared.get('laneMessagesDropped') === 2);
  expect(lanes.isOpen).toBe(true);
  for (const socket of fake.lanes) socket.write('x'.repeat(LANE_LINE_BYTES_MAX));
  await until('it was closed', () => fake.ends.length === 1);
  expect(lanes.fault).toContain('a line is too long');
  await until('it is opened again', () => shared.get('laneOpens') === 2);
});

test('a drain holds until a newer order replaces it, and a coordinator that lags behind or has no state cannot cancel it', async () => {
  const [first, second] = (await coordinators(null, null)) as Pair;
  const { orders, isOpenTo } = lanesTo(urlsOf([first, second]));
  await isOpenTo(2);
  const order = (fake: FakeCoordinator, isDraining: boolean, index?: number) =>
    fake.say({ v: 1, kind: 'drain', isDraining, reason: String(index), ...(index === undefined ? {} : { index }) });
  order(first, false);
  await until('an order without an index', () => orders.length === 1);
  order(second, true, 7);
  await until('the drain', () => orders.length === 2);
  order(first, false, 6);
  order(first, false);
  order(first, false, 8);
  await until('the end of it', () => orders.length === 3);
  expect(orders).toEqual(['false undefined', 'true 7', 'false 8']);
});

test('drain orders of a re-created cluster apply despite their low log index, once no lane to the old cluster is open', async () => {
  const [fake] = (await coordinators(null)) as [FakeCoordinator];
  const { shared, orders, isOpenTo } = lanesTo(urlsOf([fake]));
  await isOpenTo(1);
  fake.say({ v: 1, kind: 'drain', isDraining: false, reason: 'old', index: 500 });
  await until('it is heard', () => orders.length === 1);
  fake.breakLanes();
  await until('it is opened again', () => shared.get('laneOpens') === 2);
  fake.say({ v: 1, kind: 'drain', isDraining: true, reason: 'new', index: 3 });
  await until('it is obeyed', () => orders.length === 2);
});

test('a newly listed coordinator gets a lane, and a coordinator that is no longer listed keeps its lane while that works', async () => {
  const [first, second, third] = (await coordinators(null, null, null)) as [
    FakeCoordinator,
    FakeCoordinator,
    FakeCoordinator,
  ];
  const { lanes, shared, isOpenTo } = lanesTo(urlsOf([first]));
  await isOpenTo(1);
  lanes.keepTo(urlsOf([second, third]));
  await isOpenTo(3);
  await first.close();
  await isOpenTo(2);
  expect([shared.get('lanesWanted'), lanes.fault]).toEqual([2, '']);
});

test('however often addresses change, there are at most five lanes, and listed coordinators get them first', async () => {
  const many = await coordinators(null, null, null, null, null, null, null);
  const { lanes, shared, isOpenTo } = lanesTo(urlsOf(many.slice(0, 3)));
  await isOpenTo(3);
  lanes.keepTo(urlsOf(many.slice(3)));
  await isOpenTo(5);
  expect([lanes.count, shared.get('lanesWanted')]).toEqual([5, 5]);
  await until('the listed ones have theirs', () => many.slice(3).every((fake) => fake.lanes.size === 1));
  await until(
    'the others share what is left',
    () => many.slice(0, 3).filter((fake) => fake.lanes.size === 1).length === 1,
  );
});

test('a coordinator with two addresses gets one lane, and the second address is used when that lane breaks', async () => {
  const [first, second] = (await coordinators('coordinator-1', 'coordinator-1')) as Pair;
  const { shared, isOpenTo } = lanesTo(urlsOf([first, second]));
  await until(
    'both were tried, one is at rest',
    () => shared.get('laneOpens') === 2 && shared.get('lanesWanted') === 1,
  );
  await isOpenTo(1);
  await until('one lane is closed', () => first.lanes.size + second.lanes.size === 1);
  const [kept, resting] = first.lanes.size === 1 ? [first, second] : [second, first];
  await kept.close();
  await until('the other one is used', () => resting.lanes.size === 1);
  await isOpenTo(1);
});

test('a lane that leads to the node itself is not kept open', async () => {
  const [self, other] = (await coordinators('coordinator-1', 'coordinator-2')) as Pair;
  const { shared, known, isOpenTo } = lanesTo(urlsOf([self, other]), 'coordinator-1');
  await until('both were tried', () => shared.get('laneOpens') === 2);
  await isOpenTo(1);
  expect([shared.get('lanesWanted'), [...known.keys()]]).toEqual([1, ['coordinator-2']]);
});

test('without any coordinator, no lane is open and no heartbeat counts as missed', () => {
  const { lanes, shared } = lanesTo([]);
  for (let seq = 1; seq < 5; seq++) lanes.send(beat(seq));
  lanes.poll(monoMs(), 0);
  expect([lanes.isOpen, lanes.fault, shared.get('missed')]).toEqual([false, 'no coordinator is known', 0]);
});

test('heartbeats use the compact format only while every connected coordinator asks for it', async () => {
  const [one, other] = (await coordinators(null, null)) as Pair;
  const { shared, known, isOpenTo } = lanesTo(urlsOf([one, other]));
  const ask = async (fake: FakeCoordinator): Promise<void> => {
    const { coordinatorId } = fake;
    fake.say({ v: 1, kind: 'welcome', coordinatorId, knownIncarnation: 1, wantsCompactBeats: true });
    await until('the welcome is read', () => known.get(coordinatorId) === 1);
  };
  await isOpenTo(2);
  await ask(one);
  expect(shared.get('compactBeats')).toBe(0);
  await ask(other);
  expect(shared.get('compactBeats')).toBe(1);
  await Promise.all([one.close(), other.close()]);
  await isOpenTo(0);
  expect(shared.get('compactBeats')).toBe(0);
});

describe('after a coordinator has asked to spread reconnects', () => {
  afterEach(() => void jest.restoreAllMocks());

  async function lostLane(reconnectSpreadMs: number) {
    jest.spyOn(Math, 'random').mockReturnValue(0.5);
    const [lost, other] = (await coordinators(null, null)) as Pair;
    const timers = new TestTimers();
    const state = { isOnBus: true, dials: 0 };
    const token = (): undefined => void (state.dials += 1);
    const { lanes, known, isOpenTo } = lanesTo(urlsOf([lost, other]), 'node-1', {
      timers,
      token,
      isOnBus: () => state.isOnBus,
    });
    const dialsWithin = async (ms: number): Promise<number> => {
      state.dials = 0;
      await timers.advance(ms);
      return state.dials;
    };
    await timers.advance(1);
    await isOpenTo(2);
    lost.answers = 'no-heard';
    lanes.send(beat(1));
    const result = { nodeId: 'node-1', outcome: 'accepted', knownIncarnation: 7 } as const;
    lost.say({ v: 1, kind: 'heard', seq: 1, result, reconnectSpreadMs });
    await until('the answer', () => known.get(lost.coordinatorId) === 7);
    lost.breakLanes();
    await isOpenTo(1);
    return { lanes, lost, other, state, isOpenTo, dialsWithin };
  }

  test.each([
    [20_000, 10_000],
    [3_600_000, 15_000],
  ])('over %d ms, the median agent waits %d ms longer', async (spreadMs, waitMs) => {
    const { lanes, dialsWithin } = await lostLane(spreadMs);
    lanes.send(beat(2));
    expect([await dialsWithin(waitMs), await dialsWithin(100)]).toEqual([0, 1]);
  });

  test('a connection to a busy coordinator waits longer for its welcome, by at most the spread', async () => {
    const { lanes, lost, dialsWithin } = await lostLane(20_000);
    lost.answers = 'nothing';
    await dialsWithin(10_100);
    await until('it is connected', () => lost.opens === 2);
    expect(await dialsWithin(21_900)).toBe(0);
    expect(lanes.fault).not.toContain('no welcome');
    await dialsWithin(100);
    expect(lanes.fault).toContain('no welcome within 22000 ms');
  });

  test('a lane stops waiting to reconnect once heartbeats need the direct lanes', async () => {
    const { lanes, state, dialsWithin } = await lostLane(20_000);
    state.isOnBus = false;
    lanes.send(beat(2));
    expect(await dialsWithin(100)).toBe(1);
  });

  test('a lane stops waiting to reconnect when the last open lane closes', async () => {
    const { other, isOpenTo, dialsWithin } = await lostLane(20_000);
    other.breakLanes();
    await isOpenTo(0);
    expect(await dialsWithin(100)).toBe(2);
  });
});

test('Kafka is allowed only while the coordinators read topics with its prefix, or are too old to say', async () => {
  const [fake] = (await coordinators('c1')) as Pair;
  const { shared, isOpenTo } = lanesTo(urlsOf([fake]), 'node-1', { kafkaPrefix: 'acme.' });
  const isAllowed = (): boolean => shared.get('kafkaAllowed') === 1;
  expect(isAllowed()).toBe(false);
  await isOpenTo(1);
  expect(isAllowed()).toBe(true);
  for (const kafkaPrefix of [null, 'acme.', '', 'acme.']) {
    fake.say({ v: 1, kind: 'welcome', coordinatorId: 'c1', knownIncarnation: null, kafkaPrefix });
    await until(`it follows the prefix ${kafkaPrefix}`, () => isAllowed() === (kafkaPrefix === 'acme.'));
  }
  await fake.close();
  await isOpenTo(0);
  expect(isAllowed()).toBe(true);
});
