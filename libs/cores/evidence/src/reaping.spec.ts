/** When the leader proposes to forget members. */
import { settled, until } from '../testing/settled.js';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

test('who was replaced under another name is forgotten after ten minutes, by itself and with the reason', () => {
  const world = settled({ nodes: 3 });
  world.membership.raise(2);
  world.set('n1', 'killed');
  expect(until(world, 'n1', 'DOWN', 5000)).toBeLessThan(2000);
  world.add('pod-9', 9);
  expect(until(world, 'pod-9', 'HEALTHY', 60_000)).toBeLessThan(60_000);
  world.runUntil(world.nowMs + 8 * MINUTE_MS);
  expect(world.status('n1')).toBe('DOWN');
  world.runUntil(world.nowMs + 3 * MINUTE_MS);
  expect(world.membership.member('n1')).toBeUndefined();
  const reported = world.membership.changesAfter(0, 1000).filter((change) => change.kind === 'updated');
  expect(reported).toMatchObject([
    { reasonFacts: { kind: 'superseded', status: 'DOWN', service: 'producer', healthy: 3 } },
  ]);
});

test('who was declared dead and still beats is kept, however long ago that was', () => {
  const world = settled({ nodes: 3 });
  world.apply({
    kind: 'evict',
    nodeId: 'n1',
    term: 1,
    atUnixMs: world.now.unixMs,
    reason: { kind: 'text', text: 'harmful' },
  });
  world.set('n2', 'killed');
  expect(until(world, 'n2', 'DOWN', 5000)).toBeLessThan(2000);
  world.clockErrorMs = DAY_MS + MINUTE_MS;
  world.runUntil(world.nowMs + 20_000);
  expect([world.status('n1'), world.membership.member('n2')]).toEqual(['DOWN', undefined]);
});

test('a beat of a forgotten process that was still under way is no new member; one that lives joins again', () => {
  const world = settled({ nodes: 4 });
  world.membership.raise(2);
  world.set('n1', 'killed');
  expect(until(world, 'n1', 'DOWN', 5000)).toBeLessThan(2000);
  const seen: string[] = [];
  world.onTransition = ({ member }) => void seen.push(`${member.nodeId} ${member.status}`);
  world.apply({
    kind: 'forget',
    nodeId: 'n1',
    term: 1,
    atUnixMs: world.now.unixMs,
    reason: { kind: 'text', text: 'gone for good' },
  });
  expect(world.status('n1')).toBe('unknown');
  for (let count = 0; count < 2; count++) {
    world.speak(world.node('n1'));
    world.runUntil(world.nowMs + 500);
  }
  world.runUntil(world.nowMs + 60_000);
  expect(seen).toEqual([]);
  const node = world.node('n1');
  for (let count = 0; count < 4; count++) {
    world.speak(node);
    world.runUntil(world.nowMs + node.intervalMs);
  }
  expect(seen).toEqual(['n1 JOINING', 'n1 HEALTHY']);
});
