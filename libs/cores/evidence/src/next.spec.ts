/** Compares a member's predicted next status with what really happens. */
import { settled, until } from '../testing/settled.js';
import { World } from '../testing/world.js';

const next = (world: World, nodeId = 'n1') => world.observer.next(nodeId, world.now);

test.each([
  // Without witnesses, the verdict needs a longer silence.
  { mode: 'gone', options: { nodes: 2, lanes: false }, byMs: 600 },
  { mode: 'stopped', options: { nodes: 4 }, byMs: 600 },
  { mode: 'frozen', options: { nodes: 4, hungTimeoutMs: 20_000 }, byMs: 1500 },
] as const)('a suspect that is $mode is DOWN when that was announced', ({ mode, options, byMs }) => {
  const world = settled(options);
  expect(next(world)).toBeNull();
  world.set('n1', mode);
  until(world, 'n1', 'SUSPECT', 30_000);
  world.runUntil(world.nowMs + 1500);
  const { status, inMs } = next(world) ?? { status: null, inMs: 0 };
  expect(status).toBe('DOWN');
  expect(inMs).toBeGreaterThan(2000);
  const downAfterMs = until(world, 'n1', 'DOWN', 60_000);
  expect(Math.abs(downAfterMs - inMs)).toBeLessThanOrEqual(byMs);
  expect(next(world)).toBeNull();
});

test('one that joins is HEALTHY when that was announced', () => {
  const world = settled({ nodes: 3 });
  world.add('n9', 9);
  until(world, 'n9', 'JOINING', 5000);
  const { status, inMs } = next(world, 'n9') ?? { status: null, inMs: 0 };
  expect(status).toBe('HEALTHY');
  expect(Math.abs(until(world, 'n9', 'HEALTHY', 60_000) - inMs)).toBeLessThanOrEqual(1100);
});

test('a brake keeps a suspect for as long as it holds: no time is announced', () => {
  const world = settled({ nodes: 6, brakeFraction: 0.3 });
  for (const nodeId of ['n1', 'n2', 'n3', 'n4']) world.set(nodeId, 'gone');
  until(world, 'n1', 'SUSPECT', 30_000);
  world.runUntil(world.nowMs + 3000);
  expect(world.membership.brakes().some(({ nodeIds }) => nodeIds.includes('n1'))).toBe(true);
  expect(next(world)).toBeNull();
});
