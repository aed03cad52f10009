/**
 * What our own pauses, and a bus that brings nothing, do to verdicts by silence.
 *
 * @slow
 */
import { settled, until } from '../testing/settled.js';
import { INVESTIGATIONS_BEHIND_MAX } from './policy.js';

test('a lost beat of our own excuses nobody: it is no two seconds that we did not look', () => {
  const world = settled({ nodes: 1, partitions: 1 });
  const fromMs = world.nowMs;
  world.loses = (beat, nowMs) => beat.nodeId === 'self' && nowMs >= fromMs + 500 && nowMs < fromMs + 1500;
  // From here on only our own beats prove that we hear.
  world.set('n1', 'gone');
  expect(until(world, 'n1', 'SUSPECT', 10_000)).toBeLessThanOrEqual(2600);
  expect(world.lines.filter((line) => line.includes('unobserved'))).toEqual([]);
});

test('pauses of ours of 1.7 s, with beats every 250 ms, do not delay the DOWN of a gone host past failure.timeoutMs', () => {
  for (const everyMs of [2500, 3000, 4000, 6000]) {
    const world = settled({ nodes: 4, intervalMs: 250, ownIntervalMs: 250 });
    const pauses = (): void => {
      world.pause(1700);
      world.after(everyMs, pauses);
    };
    pauses();
    world.set('n1', 'gone');
    expect(until(world, 'n1', 'DOWN', 60_000)).toBeLessThanOrEqual(15_000);
  }
});

test('after a short pause of ours a silent node keeps the silence that it had before', () => {
  const untilSuspect = (silentMs: number): number => {
    const world = settled({ nodes: 4, intervalMs: 250, ownIntervalMs: 250, lanes: false });
    world.set('n1', 'gone');
    world.runUntil(world.nowMs + silentMs);
    world.pause(2500);
    return until(world, 'n1', 'SUSPECT', 60_000);
  };
  expect(untilSuspect(0) - untilSuspect(500)).toBeGreaterThanOrEqual(400);
});

test('frequent absences postpone a verdict by no more than what was not observed, without anybody to ask', () => {
  const world = settled({ nodes: 4, intervalMs: 250, ownIntervalMs: 250, lanes: false });
  const pauses = (): void => {
    world.pause(1500);
    world.after(3000, pauses);
  };
  pauses();
  world.set('n1', 'gone');
  expect(until(world, 'n1', 'DOWN', 60_000)).toBeLessThanOrEqual(2 * 15_000);
});

test('a probe of ours that comes back silent while nothing at all reaches us is no opinion', () => {
  const probesOf = (isDeaf: boolean): number => {
    const world = settled({ nodes: 2, lanes: false });
    world.loses = () => isDeaf;
    for (const nodeId of ['n1', 'n2']) world.set(nodeId, 'gone');
    world.runUntil(world.nowMs + 2400);
    return world.observer.why('n1', world.now)?.now?.probes.length ?? -1;
  };
  expect(probesOf(true)).toBe(0);
  expect(probesOf(false)).toBeGreaterThan(0);
});

test('time that was not seen is no silence when the lanes begin to show what the bus does not', () => {
  const world = settled({ nodes: 6 });
  // It brings nothing and its client does not notice; then it does, and agents use their lanes.
  world.loses = () => true;
  world.runUntil(world.nowMs + 40_000);
  world.isBusUp = false;
  world.step({ kind: 'bus', isUp: false });
  // No probe is there in time to save those whose first beat comes after the others'.
  for (const nodeId of world.nodes.keys()) world.mutes.add(nodeId);
  world.runUntil(world.nowMs + 30_000);
  expect(world.commits).toEqual([]);
  world.mutes.clear();
  world.set('n1', 'gone');
  expect(until(world, 'n1', 'DOWN', 10_000)).toBeLessThanOrEqual(5000);
});

test('a host that is gone while the bus is away is found although its lane was closed before', () => {
  const world = settled({ nodes: 6 });
  world.isBusUp = false;
  world.step({ kind: 'bus', isUp: false });
  world.runUntil(world.nowMs + 10_000);
  world.step({ kind: 'lane', nodeId: 'n1', incarnation: 1, is: 'closed' });
  world.set('n1', 'gone');
  expect(until(world, 'n1', 'DOWN', 20_000)).toBeLessThanOrEqual(5000);
});

test('who is late because we are behind with reading is not asked why', () => {
  const world = settled({ nodes: 12, zones: 3 });
  // Nothing is read for two seconds: their beats are late, and so is ours.
  const fromMs = world.nowMs;
  world.loses = (_, nowMs) => nowMs >= fromMs && nowMs < fromMs + 1900;
  world.runUntil(fromMs + 1300);
  world.effects.length = 0;
  world.runUntil(fromMs + 1900);
  expect(world.effects.filter((effect) => effect.kind === 'probe')).toEqual([]);
  world.runUntil(fromMs + 30_000);
  expect(world.commits).toEqual([]);
});

test('of hundreds that are overdue because we fall further behind only some are investigated, and one that is gone is found', () => {
  const world = settled({ nodes: 400 });
  world.busLagMs = 1400;
  world.runUntil(world.nowMs + 10_000);
  const fromMs = world.nowMs;
  world.loses = (_, nowMs) => nowMs < fromMs + 6000;
  world.set('n400', 'gone');
  world.runUntil(fromMs + 5900);
  expect(world.observer.load.questions).toBe(INVESTIGATIONS_BEHIND_MAX);
  world.busLagMs = 0;
  expect(until(world, 'n400', 'DOWN', 10_000)).toBeLessThanOrEqual(6000);
  expect(world.commits.flat().filter((change) => !change.includes('n400'))).toEqual([]);
});

test('while we stay behind, all are suspected whose beats we would have read, however many they are', () => {
  const world = settled({ nodes: 400, addressed: false });
  world.busLagMs = 1400;
  world.runUntil(world.nowMs + 10_000);
  const gone = [...world.nodes.keys()].slice(0, 300);
  for (const nodeId of gone) world.set(nodeId, 'gone');
  world.runUntil(world.nowMs + 8000);
  expect([...world.nodes.keys()].filter((nodeId) => world.status(nodeId) !== 'HEALTHY')).toEqual(gone);
});
