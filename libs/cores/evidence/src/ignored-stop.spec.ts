/** PID 1 of a container ignores SIGTERM unless it has a handler, and is killed after the grace period. */
import { settled } from '../testing/settled.js';
import type { World } from '../testing/world.js';

const KILLED = 'n1 HEALTHY -> LEFT (killed)';

/** Only one heartbeat of `n1` says so: those of a blocked event loop do not. */
function afterIgnoredStop(): World {
  const world = settled({ nodes: 8 });
  world.commits.length = 0;
  world.send(world.node('n1'), { hasIgnoredStop: true });
  world.runUntil(world.nowMs + 30_000);
  return world;
}

function changesAfter(world: World, event: (world: World) => void): string[] {
  event(world);
  world.runUntil(world.nowMs + 20_000);
  return world.commits.flat();
}

const ENDS: [string, (world: World) => void][] = [
  ['its port refuses', (world) => world.set('n1', 'killed')],
  [
    'its address vanishes',
    (world) => {
      world.set('n1', 'gone');
      world.step({ kind: 'lane', nodeId: 'n1', incarnation: 1, is: 'closed' });
    },
  ],
  ['it is restarted at once', (world) => world.restart('n1')],
];

test('a member that ignores a stop stays in service', () => {
  const world = afterIgnoredStop();
  expect([world.status('n1'), world.commits]).toEqual(['HEALTHY', []]);
});

test.each(ENDS)('it has LEFT when %s', (_, end) => {
  const world = afterIgnoredStop();
  expect(changesAfter(world, end)[0]).toBe(KILLED);
  expect(world.membership.member('n1')?.failuresUnixMs).toEqual([]);
});

test.each(ENDS)('after last words, it has failed when %s', (_, end) => {
  const world = afterIgnoredStop();
  world.step({ kind: 'exit', nodeId: 'n1', incarnation: 1 });
  expect(changesAfter(world, end)).not.toContain(KILLED);
  expect(world.membership.member('n1')?.failuresUnixMs).toHaveLength(1);
});

test('the kill of its successor, or of another member, is a crash', () => {
  const world = afterIgnoredStop();
  expect(changesAfter(world, () => world.restart('n1'))[1]).toBe('n1 LEFT -> JOINING (returned after=LEFT)');
  changesAfter(world, () => ['n1', 'n2'].forEach((nodeId) => world.set(nodeId, 'killed')));
  expect([world.status('n1'), world.status('n2')]).toEqual(['DOWN', 'DOWN']);
});

test('a lost link makes it DOWN, so that it can return', () => {
  const world = afterIgnoredStop();
  changesAfter(world, () => world.set('n1', 'gone'));
  expect(world.status('n1')).toBe('DOWN');
  expect(changesAfter(world, () => world.set('n1', 'well'))).toContain('n1 DOWN -> JOINING (refuted)');
});
