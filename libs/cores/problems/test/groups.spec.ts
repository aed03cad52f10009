import type { ConsumerGroup, GroupBacklog } from '@muster/contracts';
import { TimedWorld } from '../testing/timed-world.js';
import { groupIn, T0, World } from '../testing/world.js';

const reasonFacts = {
  kind: 'failing',
  group: 'orders',
  topic: 'orders',
  partition: 3,
  stillMs: 7000,
  waiting: 0,
  offset: 41,
  count: 9,
  error: 'bad',
} as const;
const STUCK = groupIn('stuck', { members: ['billing-2'], reasons: [{ nodeId: 'billing-2', reason: '', reasonFacts }] });

function stuck(): { world: World; see: (groups: ConsumerGroup[] | null, seconds: number) => void } {
  const world = new World();
  const see = (groups: ConsumerGroup[] | null, seconds: number): void => {
    world.facts = { ...world.facts, groups };
    world.run(seconds);
  };
  see([STUCK], 10);
  return { world, see };
}

test('a stuck group names its member and its record, and closes when it moves', () => {
  const { world, see } = stuck();
  expect(world.open).toMatchObject([
    {
      key: 'group/orders',
      reason: expect.stringMatching(
        /^billing-2: It has made no progress on partition 3 .* offset 41 has failed 9 times: bad\.$/,
      ),
      advice: 'Fix the handler or skip that record. A restart will fail on it again.',
      nodeIds: ['billing-2'],
    },
  ]);
  see([groupIn('catching-up', { lagSeconds: 500 })], 31);
  expect(world.sent).toEqual(['opened group/orders', 'closed group/orders']);
});

test('a stuck group that loses its consumers stays open, and is sent again because it needs another repair', () => {
  const { world, see } = stuck();
  see([groupIn('unowned')], 600);
  expect(world.sent).toEqual(['opened group/orders', 'worsened group/orders']);
  expect(world.open).toMatchObject([{ faultKind: 'group-unowned' }]);
});

test.each([
  ['not known', null],
  ['unknown', [groupIn('unknown')]],
  ['paused', [groupIn('paused')]],
  ['called flowing while its records grow old', [groupIn('flowing', { lagSeconds: 40 })]],
])('the problem of a stuck group stays open while the group is %s', (_, groups) => {
  const { world, see } = stuck();
  see(groups, 600);
  expect([world.sent, world.open.length]).toEqual([['opened group/orders'], 1]);
});

test('leaders that have not judged the group yet close nothing, however many follow each other', () => {
  const { world, see } = stuck();
  for (let term = 0; term < 50; term++) {
    world.elect();
    see([groupIn('flowing')], 6);
  }
  see([{ ...STUCK, kafka: null }], 60);
  expect(world.sent).toEqual(['opened group/orders']);
});

test('a group that is no longer listed closes only while every Kafka answers', () => {
  const { world, see } = stuck();
  world.facts = {
    ...world.facts,
    kafkas: [{ name: 'main', detail: 'no broker answers', sinceUnixMs: world.nowUnixMs }],
  };
  see([], 120);
  expect(world.sent).toEqual(['opened group/orders', 'opened kafka/main']);
  world.facts = { ...world.facts, kafkas: [] };
  see([], 40);
  expect(world.open).toEqual([]);
});

test('a lost bus is one problem with the watched Kafkas, and a bus that has not connected yet gets the grace', () => {
  const away = { detail: 'connection refused', sinceUnixMs: T0 };
  for (const [wasUp, afterMs] of [
    [true, 5000],
    [false, 60_000],
  ] as const) {
    const world = new World();
    world.facts = { ...world.facts, bus: { ...away, wasUp, isKafka: true }, kafkas: [{ ...away, name: 'main' }] };
    world.run(300);
    expect([world.sent, world.messages[0]?.atUnixMs]).toEqual([['opened cluster/bus'], T0 + afterMs]);
  }
});

describe('a backlog that an agent reports', () => {
  const BACKLOG = { nodeId: 'orders-1', topic: 'placed', partition: 2, waitSeconds: 64, isExcessive: true };
  const HOT = { ...BACKLOG, hot: { records: 1500, others: 40 } };
  let world: TimedWorld;

  const handle = (queryMs: number, perSecond: number): void => {
    const piece = { route: 'handler Orders.take', calls: [{ to: 'postgres://db:5432', n: 4, ms: queryMs }] };
    world.programs['orders'] = { perSecond, piece: () => piece };
  };
  const see = (state: ConsumerGroup['state'], backlog: GroupBacklog | undefined, seconds: number, kafka?: string) => {
    const figures = backlog && { backlog, lagRecords: 900, lagSeconds: backlog.waitSeconds };
    const group = groupIn(state, { kafka: kafka ?? null, members: ['orders-1'], ...figures });
    world.facts = { ...world.facts, groups: [group] };
    world.run(seconds);
  };

  beforeEach(() => {
    world = new TimedWorld(true, 1);
    world.start('orders', 1);
    handle(2, 20);
    see('flowing', undefined, 70);
  });

  test('is one warning from the moment that it is excessive until it is worked off', () => {
    see('catching-up', { ...HOT, isExcessive: false }, 60);
    expect(world.sent).toEqual([]);
    see('falling-behind', HOT, 10);
    expect(world.open).toMatchObject([{ key: 'service/orders', severity: 'warning' }]);
    see('flowing', { ...BACKLOG, isExcessive: false }, 60);
    expect(world.open).toHaveLength(1);
    see('flowing', undefined, 40);
    expect(world.sent).toEqual(['opened service/orders', 'closed service/orders']);
  });

  test('joins the problem that the brokers have opened', () => {
    see('falling-behind', undefined, 45, 'main');
    see('catching-up', HOT, 45, 'main');
    expect(world.sent).toEqual(['opened service/orders']);
  });

  test('is part of the problem of a slow database that explains it', () => {
    handle(25, 9);
    world.run(60);
    see('falling-behind', HOT, 20);
    expect(world.open).toMatchObject([{ title: 'PostgreSQL at db:5432 is slow' }]);
    expect(world.open[0]?.affected?.map(({ key }) => key)).toContain('group/orders');
  });
});
