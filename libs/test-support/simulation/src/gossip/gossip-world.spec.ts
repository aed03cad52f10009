/** What members that gossip promise to each other, on a network that loses packets. */
import { GossipWorld, type GossipWorldOptions } from './gossip-world.js';

const namesOf = (count: number): string[] =>
  Array.from({ length: count }, (_, at) => `n${String(at).padStart(3, '0')}`);

/** Everybody has joined through the first one, and knows all. */
function settled(count: number, options: Partial<GossipWorldOptions> = {}): { world: GossipWorld; names: string[] } {
  const world = new GossipWorld({ seed: 7, lossRate: 0.01, ...options });
  const names = namesOf(count);
  for (const name of names) world.start(name, name === names[0] ? null : 'n000');
  expect(world.runUntil(() => world.agree(names), 20_000)).toBeLessThan(5000);
  world.run(10_000);
  world.seen.length = 0;
  return { world, names };
}

const timesOf = (world: GossipWorld, name: string, is: string): number[] =>
  world.seen.flatMap(({ atMs, report }) =>
    report.kind === 'member' && report.name === name && report.is === is ? [atMs] : [],
  );

test('one reachable address finds everybody', () => {
  const { world, names } = settled(10);
  expect(world.get('n009').sees('alive')).toEqual(names);
});

test.each([
  { size: 10, end: 'kill' },
  { size: 10, end: 'unplug' },
  { size: 3, end: 'kill' },
  { size: 2, end: 'unplug' },
] as const)('of $size members all notice that one ends ($end)', ({ size, end }) => {
  const { world, names } = settled(size);
  world.get('n001')[end]();
  const left = names.filter((name) => name !== 'n001');
  const areSure = (): boolean => left.every((name) => world.get(name).sees('dead').join() === 'n001');
  expect(world.runUntil(areSure, 60_000)).toBeLessThan(30_000);
  expect(world.agree(left)).toBe(true);
});

test('a member that stands still for three seconds is not lost', () => {
  const { world, names } = settled(10);
  world.get('n003').freeze(3000);
  world.run(60_000);
  expect(timesOf(world, 'n003', 'failed')).toEqual([]);
  expect(world.agree(names)).toBe(true);
});

test('nobody is suspected falsely for long, nor lost, while one packet of ten is', () => {
  const { world, names } = settled(20, { lossRate: 0.1 });
  world.run(300_000);
  expect(names.flatMap((name) => timesOf(world, name, 'failed'))).toEqual([]);
});

test('a member that gets no message for a minute takes nobody for failed, as plain Lifeguard would', () => {
  const failures = (settings: { deafWaitMs?: number }): number => {
    const { world } = settled(6, { settings });
    world.get('n003').clog(60_000);
    world.run(59_000);
    return world.get('n003').sees('dead').length;
  };
  expect(failures({})).toBe(0);
  expect(failures({ deafWaitMs: 0 })).toBeGreaterThan(0);
});

test('who leaves is seen to leave, and not to fail', () => {
  const { world } = settled(10);
  world.get('n004').give({ kind: 'leave' });
  world.run(3000);
  expect(timesOf(world, 'n004', 'left')).toHaveLength(9);
  expect(timesOf(world, 'n004', 'failed')).toEqual([]);
});

test('a member that comes back at once is taken in again', () => {
  const { world, names } = settled(10);
  world.get('n005').kill();
  world.run(500);
  world.start('n005', 'n000');
  world.run(20_000);
  expect(world.agree(names)).toBe(true);
});

test('a member that comes back at another address is taken in as soon as its old process is found gone', () => {
  const { world, names } = settled(10, { settings: { exchangeIntervalMs: 600_000 } });
  world.get('n005').kill();
  world.start('n005', 'n000', { address: { host: '10.9.9.9', port: 7946 } });
  const hasMoved = (name: string) =>
    name === 'n005' || world.get(name).core.member('n005')?.address.host === '10.9.9.9';
  expect(world.runUntil(() => names.every(hasMoved) && world.agree(names), 60_000)).toBeLessThan(8000);
});

test('a member that was given nobody to join looks for those whom it lost', () => {
  const { world, names } = settled(2);
  world.get('n001').kill();
  world.run(60_000);
  world.start('n001', null);
  expect(world.runUntil(() => world.agree(names), 60_000)).toBeLessThan(15_000);
});

test('after a partition there is one view again', () => {
  const { world, names } = settled(12);
  const cut = names.slice(0, 5);
  world.cut(cut);
  expect(world.runUntil(() => world.agree(cut), 120_000)).toBeLessThan(60_000);
  expect(world.agree(names.slice(5))).toBe(true);
  world.cut();
  expect(world.runUntil(() => world.agree(names), 120_000)).toBeLessThan(60_000);
});

test('the same seed is the same run', () => {
  const run = (): unknown => {
    const { world } = settled(6, { lossRate: 0.05 });
    world.get('n002').unplug();
    world.run(30_000);
    return world.seen;
  };
  expect(run()).toEqual(run());
});
