/**
 * Tests the partitions that no member holds, on generated histories of consumer groups.
 *
 * @slow
 */
import fc from 'fast-check';
import { type Consumer, type ConsumerOptions, GroupedWorld } from '../testing/grouped-world.js';

const STRANGER = { agent: 'none' } as const;
const RUNS = { numRuns: Number(process.env['MUSTER_RUNS'] ?? 40) };

const setups = fc.record({
  seed: fc.integer({ min: 1, max: 2 ** 30 }),
  memberCount: fc.integer({ min: 1, max: 4 }),
  partitionCount: fc.integer({ min: 1, max: 8 }),
  rebalanceSeconds: fc.constantFrom(1, 4, 45),
  lostShare: fc.constantFrom(0, 0, 0.1),
  sessionSeconds: fc.constantFrom(10, 45, 150),
  isStatic: fc.boolean(),
});
type Setup = typeof setups extends fc.Arbitrary<infer Value> ? Value : never;

function begin(setup: Partial<Setup> = {}, isShared = false): GroupedWorld {
  const { seed, memberCount = 2, partitionCount = 4, sessionSeconds = 30, isStatic = false } = setup;
  const world = new GroupedWorld(seed);
  Object.assign(world, { rebalanceSeconds: setup.rebalanceSeconds ?? 3, lostShare: setup.lostShare ?? 0 });
  world.partitionCounts['order-placed'] = partitionCount;
  world.prefersStrangers = true;
  for (let index = 0; index < memberCount; index++)
    world.start({ sessionSeconds, instanceId: isStatic ? `billing-${index}` : undefined });
  if (isShared) world.start(STRANGER);
  world.run(180);
  return world;
}

const listBilling = (world: GroupedWorld): Consumer[] => world.ours.filter(({ kafka }) => kafka === 'main');

/** Replaces each member in turn. A static member must end before its successor starts. */
function roll(world: GroupedWorld, seconds: number, change: () => Partial<ConsumerOptions> = () => ({})): void {
  for (const old of listBilling(world)) {
    const how = world.random() < 0.5 ? 'leaves' : 'exits';
    const changed = change();
    const isSame = Object.keys(changed).every((name) => name === 'agent');
    const next = { ...old, instanceId: isSame ? old.instanceId : undefined, ...changed };
    const steps = [() => world.start(next), () => world.stop(old, how)];
    for (const step of old.instanceId === undefined ? steps : steps.toReversed()) {
      step();
      world.run(seconds);
    }
  }
}

function addMember(world: GroupedWorld, like: Partial<ConsumerOptions> | undefined = listBilling(world)[0]): void {
  world.start({ ...like, instanceId: undefined });
}

/** Each of these changes takes a number of seconds, and leaves at least one member running. */
const HARMLESS: Record<string, (world: GroupedWorld, seconds: number) => void> = {
  rebalance: (world) => world.rebalance(listBilling(world)[0]!),
  rollout: (world, seconds) => roll(world, seconds, () => ({ agent: 'current' })),
  'rollout of an older agent': (world, seconds) => roll(world, seconds, () => ({ agent: 'older' })),
  'rollout of an agent without checks': (world, seconds) => roll(world, seconds, () => ({ agent: 'oldest' })),
  'rollout under another service name': (world, seconds) =>
    roll(world, seconds, () => ({ service: 'invoices', agent: 'older' })),
  'rollout that adds a topic': (world, seconds) =>
    roll(world, seconds, () => ({ topics: ['order-placed', 'order-paid'] })),
  'rollout that drops a topic': (world, seconds) => roll(world, seconds, () => ({ topics: ['order-paid'] })),
  'new group name': (world, seconds) => roll(world, seconds, () => ({ group: 'billing-v2' })),
  'group id for each process': (world, seconds) => roll(world, seconds, () => ({ group: `g-${world.random()}` })),
  'scaling up': (world) => addMember(world),
  'scaling down': (world) => {
    for (const consumer of listBilling(world).slice(1)) world.stop(consumer);
  },
  crash: (world, seconds) => {
    const consumer = listBilling(world)[0]!;
    world.stop(consumer, 'crashes');
    world.run(seconds);
    world.start(consumer);
  },
  'all members down': (world, seconds) => {
    const consumers = listBilling(world);
    for (const consumer of consumers) world.stop(consumer, 'crashes');
    world.run(3 * seconds);
    for (const consumer of consumers) world.start(consumer);
  },
  'more partitions': (world, seconds) => {
    world.partitionCounts['order-placed']! += 2;
    world.run(2 * seconds);
    for (const consumer of world.ours) world.rebalance(consumer);
  },
  'lost heartbeats': (world, seconds) => {
    const consumer = listBilling(world)[0]!;
    world.loseHeartbeats(consumer, 3 * seconds);
    world.run(seconds);
    world.rebalance(consumer);
  },
  'shared namesake on another Kafka': (world) => {
    world.start({ kafka: 'edge' });
    world.start({ kafka: 'edge', ...STRANGER });
  },
  'restart of Muster': (world) => world.restartMuster(),
  'brief console consumer': (world) => {
    const visitor = world.start({ ...STRANGER, group: listBilling(world)[0]!.group });
    world.run(15);
    world.stop(visitor);
    world.run(60);
  },
};

const histories = fc.array(
  fc.record({
    name: fc.constantFrom(...Object.keys(HARMLESS)),
    seconds: fc.constantFrom(2, 20, 100),
    pauseSeconds: fc.constantFrom(1, 15, 90),
  }),
  { minLength: 1, maxLength: 5 },
);

test('no history of harmless changes is reported as lost partitions', () => {
  fc.assert(
    fc.property(setups, histories, (setup, history) => {
      const world = begin(setup);
      for (const { name, seconds, pauseSeconds } of history) {
        HARMLESS[name]!(world, seconds);
        world.run(pauseSeconds);
      }
      world.run(240);
      expect(world.sentOfGroups).toEqual([]);
    }),
    RUNS,
  );
});

test.each(Object.keys(HARMLESS))('%s is not reported as lost partitions, however slowly it goes', (name) => {
  for (const isStatic of [false, true]) {
    const world = begin({ isStatic, sessionSeconds: isStatic ? 150 : 45 });
    HARMLESS[name]!(world, 100);
    world.run(240);
    expect(world.sentOfGroups).toEqual([]);
  }
});

test('the partitions that Kafka keeps for an ended member with an older agent are not reported', () => {
  const world = begin({ sessionSeconds: 150 });
  const older = world.start({ agent: 'older', sessionSeconds: 150 });
  world.run(30);
  world.stop(older, 'exits');
  world.run(300);
  expect(world.sent).toEqual([]);
});

test('a group that has always had a consumer without an agent stays silent, also when that consumer pauses', () => {
  fc.assert(
    fc.property(setups, fc.constantFrom(5, 100, 400), (setup, pauseSeconds) => {
      const world = new GroupedWorld(setup.seed);
      world.partitionCounts['order-placed'] = setup.memberCount + setup.partitionCount;
      const other = world.start(STRANGER);
      for (let index = 0; index < setup.memberCount; index++) world.start();
      world.run(120);
      roll(world, 20);
      world.stop(other);
      world.run(pauseSeconds);
      world.start(STRANGER);
      world.run(240);
      expect(world.sent).toEqual([]);
    }),
    RUNS,
  );
});

test('a stranger is sent once, whatever the members and Muster do meanwhile, and resolved when it leaves', () => {
  const arrivals = fc.constantFrom('alone', 'in a rollout');
  const changes = fc.array(fc.constantFrom('rebalance', 'rollout', 'restart of Muster', 'scaling up'), {
    maxLength: 3,
  });
  fc.assert(
    fc.property(setups, arrivals, changes, (setup, arrival, later) => {
      const world = begin(setup);
      if (arrival === 'in a rollout') addMember(world);
      const stranger = world.start(STRANGER);
      if (arrival === 'in a rollout') roll(world, 10);
      world.run(setup.rebalanceSeconds + 90 + (arrival === 'alone' ? 0 : setup.sessionSeconds + 60));
      expect(world.sentOfGroups).toEqual(['opened critical']);
      for (const name of later) {
        HARMLESS[name]!(world, 20);
        world.run(60);
      }
      expect(world.sentOfGroups).toEqual(['opened critical']);
      world.stop(stranger);
      world.run(setup.sessionSeconds + 2 * setup.rebalanceSeconds + 120);
      expect(world.sentOfGroups).toEqual(['opened critical', 'closed critical']);
    }),
    RUNS,
  );
});

test.each([
  [4, 'has lost 2 partitions of order-placed', 'No member holds partitions 0 and 2 of order-placed, which has 4.'],
  [1, 'has lost 1 partition of order-placed', 'No member holds the only partition of order-placed.'],
])('a stranger on a topic with %d partitions is named within 45 s', (partitionCount, title, reason) => {
  const world = begin({ memberCount: 1, partitionCount });
  world.start(STRANGER);
  world.run(45);
  expect(world.sent).toEqual(['opened group/billing']);
  expect(world.open[0]).toMatchObject({ title: `Consumer group billing ${title}`, group: 'billing' });
  expect(world.open[0]?.reason).toContain(reason);
});

test.each([
  ['a topic without records', { perSecond: 0, memberCount: 1 }],
  ['one partition in twenty', { perSecond: 2, memberCount: 19 }],
])('the loss of %s is a warning', (_, { perSecond, memberCount }) => {
  const world = new GroupedWorld();
  Object.assign(world, { perSecond, prefersStrangers: true });
  world.partitionCounts['order-placed'] = memberCount + 1;
  for (let index = 0; index < memberCount; index++) world.start();
  world.run(90);
  world.start(STRANGER);
  world.run(90);
  expect(world.sentOfGroups).toEqual(['opened warning']);
});

test('a whole group of the same name on another Kafka hides no stranger', () => {
  const world = begin();
  world.start({ kafka: 'edge' });
  world.run(90);
  world.start(STRANGER);
  world.run(60);
  expect(world.sentOfGroups).toEqual(['opened critical']);
});

test('another service that takes the same group id for other topics is named', () => {
  const world = begin();
  world.start({ service: 'mailer', topics: ['order-paid'] });
  world.run(60);
  expect(world.open.map(({ advice }) => advice)).toEqual([expect.stringMatching(/^Give mailer another group id/)]);
});

test('a service that is wholly down has one problem, and none about its partitions', () => {
  const world = begin();
  for (const consumer of world.ours) world.stop(consumer, 'crashes');
  world.run(600);
  expect(world.sent).toEqual(['opened service/billing']);
});

test('the problem ends when its group is retired', () => {
  const world = begin();
  world.start(STRANGER);
  world.run(60);
  for (const consumer of world.ours) world.stop(consumer);
  world.run(180);
  expect(world.sentOfGroups).toEqual(['opened critical', 'closed critical']);
});

test('a consumer that stays for a day is accepted as a part of the group', () => {
  const world = begin({ memberCount: 1 });
  world.start(STRANGER);
  world.run(60);
  world.nowUnixMs += 86_400_000;
  world.restartMuster();
  world.run(300);
  expect(world.open).toEqual([]);
  expect(world.sentOfGroups.filter((change) => change.startsWith('opened'))).toHaveLength(1);
});
