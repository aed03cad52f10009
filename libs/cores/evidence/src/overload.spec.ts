/**
 * While the coordinator is behind, a verdict may come late, but it comes, and it is not false.
 *
 * @slow
 */
import { settled, until } from '../testing/settled.js';
import type { World } from '../testing/world.js';

function repeat(world: World, everyMs: number, run: () => void): void {
  run();
  world.after(everyMs, () => repeat(world, everyMs, run));
}

const OVERLOADS: Record<string, (world: World) => void> = {
  'the bus takes heartbeats and delivers none': (world) => (world.loses = () => true),
  'the bus is 2 s behind': (world) => (world.busLagMs = 2000),
  'the bus is 5 s behind': (world) => (world.busLagMs = 5000),
  'the bus delivers every 6 s': (world) => repeat(world, 10, () => (world.busLagMs = 6000 - (world.nowMs % 6000))),
  'the coordinator runs for 50 ms a second': (world) => repeat(world, 1000, () => world.pause(950)),
};

function overloaded(name: string, forMs = 20_000): World {
  const world = settled({ nodes: 10 });
  world.testsLanes = true;
  OVERLOADS[name]?.(world);
  world.runUntil(world.nowMs + forMs);
  return world;
}

function killContainer(world: World): void {
  world.set('n1', 'gone');
  world.step({ kind: 'lane', nodeId: 'n1', incarnation: 1, is: 'closed' });
}

describe.each(Object.keys(OVERLOADS))('while %s', (name) => {
  test.each<[string, number, (world: World) => void]>([
    ['a killed process', 3000, (world) => world.set('n1', 'killed')],
    ['a killed container', 7000, killContainer],
    ['a lost host', 50_000, (world) => world.set('n1', 'gone')],
    ['a stopped process', 55_000, (world) => world.set('n1', 'stopped')],
  ])('%s is DOWN within %d ms and stays so, and nobody else changes', (_, limitMs, harm) => {
    for (const forMs of [20_000, 22_300, 24_600]) {
      const world = overloaded(name, forMs);
      harm(world);
      expect(until(world, 'n1', 'DOWN', 70_000)).toBeLessThanOrEqual(limitMs);
      world.runUntil(world.nowMs + 15_000);
      expect(world.commits.flat().filter((line) => !/^n1 \w+ -> (SUSPECT|DOWN)/.test(line))).toEqual([]);
    }
  });

  test('a brake protects four of ten that fall silent together', () => {
    const world = overloaded(name);
    for (const nodeId of ['n1', 'n2', 'n3', 'n4']) world.set(nodeId, 'gone');
    world.runUntil(world.nowMs + 50_000);
    expect(world.commits.flat().filter((line) => line.includes('DOWN'))).toEqual([]);
  });
});

test('cut off with one witness, the coordinator suspects nobody, and says whom it knows nothing of', () => {
  const world = overloaded('the bus takes heartbeats and delivers none');
  for (const nodeId of world.nodes.keys()) if (nodeId !== 'n1') world.set(nodeId, 'gone');
  world.runUntil(world.nowMs + 60_000);
  expect(world.commits).toEqual([]);
  expect(['n1', 'n2'].map((nodeId) => world.observer.pulse(nodeId, world.nowMs)?.isUnknown)).toEqual([false, true]);
});

test.each([
  ['the bus takes heartbeats and delivers none', 'bus'],
  ['the coordinator runs for 50 ms a second', 'stalls'],
])('once %s for 30 s, the coordinator says that it is behind', (name, cause) => {
  const world = overloaded(name);
  expect(world.observer.backlog(world.nowMs)).toBeNull();
  world.runUntil(world.nowMs + 15_000);
  expect(world.observer.backlog(world.nowMs)).toMatchObject({ cause });
});

test('it says so no longer once it has caught up, and never for one long pause or a few short ones', () => {
  const world = overloaded('the bus is 5 s behind', 40_000);
  world.busLagMs = 0;
  world.runUntil(world.nowMs + 20_000);
  expect(world.observer.backlog(world.nowMs)).toBeNull();
  world.pause(60_000);
  world.runUntil(world.nowMs + 61_000);
  expect(world.observer.backlog(world.nowMs)).toBeNull();
  repeat(world, 8000, () => world.pause(1000));
  world.runUntil(world.nowMs + 60_000);
  expect(world.observer.backlog(world.nowMs)).toBeNull();
});

test('200 lanes that close and open again cause less than one probe each', () => {
  const world = settled({ nodes: 200 });
  world.effects.length = 0;
  for (const is of ['closed', 'open'] as const)
    for (const nodeId of world.nodes.keys()) world.step({ kind: 'lane', nodeId, incarnation: 1, is });
  world.runUntil(world.nowMs + 5000);
  expect(world.effects.filter(({ kind }) => kind === 'probe').length).toBeLessThan(200);
  expect(world.commits).toEqual([]);
});

test('under a stalling coordinator, a member that cannot be probed shows its real silence, and is DOWN in the end', () => {
  const world = settled({ nodes: 10, addressed: false });
  repeat(world, 1000, () => world.pause(950));
  world.set('n1', 'gone');
  world.runUntil(world.nowMs + 9980);
  const why = world.observer.why('n1', world.now);
  expect(why).toMatchObject({ now: { class: 'late' }, doubt: expect.stringContaining('stood still') });
  expect(why?.now?.silenceMs).toBeGreaterThan(9000);
  expect(until(world, 'n1', 'DOWN', 60_000)).toBeLessThan(20_000);
  expect(world.commits.flat().filter((line) => !line.startsWith('n1 '))).toEqual([]);
});

test('a lag of the bus does not use up the pause that a member may take', () => {
  const world = settled({ nodes: 10, partitions: 1, addressed: false });
  world.busLagMs = 1000;
  world.runUntil(world.nowMs + 3000);
  const { seq } = world.node('n1');
  world.loses = (beat) => beat.nodeId === 'n1' && beat.seq === seq + 1;
  world.runUntil(world.nowMs + 10_000);
  expect(world.commits).toEqual([]);
});

describe('a member without Kafka that has given up its lane to a slow coordinator', () => {
  /** For `slowMs`, every probe comes back without a result. */
  function withoutLane(slowMs: number): World {
    const world = settled({ nodes: 5 });
    world.loses = ({ nodeId }) => nodeId === 'web';
    const web = world.add('web', 0);
    for (let count = 0; count < 20; count++) {
      web.seq = count;
      world.speak(web);
      world.runUntil(world.nowMs + 1000);
    }
    expect(world.status('web')).toBe('HEALTHY');
    world.commits.length = 0;
    const [step, untilMs] = [world.step.bind(world), world.nowMs + slowMs];
    world.step = (input) => step(input.kind === 'probed' && world.nowMs < untilMs ? { ...input, result: null } : input);
    world.step({ kind: 'lane', nodeId: 'web', incarnation: 1, is: 'closed' });
    return world;
  }

  test('is not known, and not suspected, until a probe has a result', () => {
    const world = withoutLane(20_000);
    world.runUntil(world.nowMs + 19_000);
    expect(world.observer.pulse('web', world.nowMs)?.isUnknown).toBe(true);
    world.runUntil(world.nowMs + 10_000);
    expect(world.commits.flat().filter((line) => /SUSPECT|DOWN/.test(line))).toEqual([]);
  });

  test.each(['killed', 'gone'] as const)('is DOWN soon after probes work again, if it is %s', (mode) => {
    const world = withoutLane(5000);
    world.set('web', mode);
    expect(until(world, 'web', 'DOWN', 20_000)).toBeLessThan(9000);
  });
});
