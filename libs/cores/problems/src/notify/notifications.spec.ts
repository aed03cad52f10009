/** @slow */
import fc from 'fast-check';
import { CRASH, T0, World } from '../../testing/world.js';
import { edited, OPEN_MAX } from '../state/problem-state.js';
import { identityOf } from './log-entry.js';

function fleet(): World {
  const world = new World();
  for (const service of ['a', 'b', 'c']) world.add(service, 2);
  return world;
}

test('a receiver that was away gets no problem that came and went, but gets the closing of a problem that it knows', () => {
  const world = fleet();
  world.set('a-1', 'DOWN', CRASH);
  world.run(10);
  world.isReceiverUp = false;
  world.set('a-1', 'HEALTHY');
  for (let round = 0; round < 60; round++)
    for (const status of ['DOWN', 'HEALTHY'] as const) {
      world.set(`b-${1 + (round % 2)}`, status, CRASH);
      world.run(40);
    }
  world.set('c-1', 'DOWN', CRASH);
  world.run(40);
  world.isReceiverUp = true;
  world.run(60);
  expect(world.sent).toEqual(['opened service/a', 'opened service/c, closed service/a']);
  expect(world.state.closed).toHaveLength(50);
});

test('a muted problem is listed but not sent until the mute ends, and the closing of a sent problem is still sent', () => {
  const world = fleet();
  world.set('a-1', 'DOWN', CRASH);
  world.run(10);
  const mutes = ['service/a', 'service/b'].map((key) => ({ key, untilUnixMs: T0 + 300_000, reason: '' }));
  world.state = edited(
    world.state,
    mutes.map((mute) => ({ kind: 'mute', mute })),
  );
  world.set(['a-2', 'b-1'], 'DOWN', CRASH);
  world.run(100);
  expect([world.open.length, world.sent]).toEqual([2, ['opened service/a']]);
  world.set(['a-1', 'a-2'], 'HEALTHY');
  world.run(200);
  expect(world.sent).toEqual(['opened service/a', 'closed service/a', 'opened service/b']);
  expect(world.state.mutes).toEqual([]);
});

test('open problems share one reminder every four hours, each with an identity of its own', () => {
  const world = fleet();
  world.set('a-1', 'DOWN', CRASH);
  world.run(600);
  world.set('b-1', 'DOWN', CRASH);
  world.run(8 * 3600, 60);
  expect(world.sent.slice(2)).toEqual(Array(2).fill('reminder service/b, reminder service/a'));
  expect(new Set(world.messages.map(({ notifications }) => identityOf(notifications))).size).toBe(4);
});

test('a problem that opens again has a new identity, even if its cause is dated as before', () => {
  const world = fleet();
  const changedAtUnixMs = world.nowUnixMs;
  for (const status of ['DOWN', 'HEALTHY', 'DOWN'] as const) {
    world.set('a-1', status, CRASH, status === 'DOWN' ? { changedAtUnixMs } : {});
    world.run(60);
  }
  expect(world.sent).toEqual(['opened service/a', 'closed service/a', 'opened service/a']);
  expect(new Set(world.messages.map(({ notifications }) => identityOf(notifications))).size).toBe(3);
});

test('the state takes the critical problems first when there are too many', () => {
  const world = new World();
  for (let at = 0; at < 250; at++) world.set(world.add(`s${at}`, at < 240 ? 2 : 1)[0] ?? '', 'DOWN', CRASH);
  world.run(10);
  expect(world.open).toHaveLength(OPEN_MAX);
  expect(world.open.filter(({ severity }) => severity === 'critical')).toHaveLength(10);
  expect(world.messages).toHaveLength(1);
});

test('whatever happens, openings and closings of a key alternate, and in the end the receiver knows what is open', () => {
  const step = fc.record({
    what: fc.constantFrom('DOWN', 'HEALTHY', 'JOINING', 'SUSPECT', 'elect', 'receiver'),
    nodeId: fc.constantFrom('a-1', 'a-2', 'b-1', 'b-2', 'c-1'),
    seconds: fc.integer({ min: 0, max: 45 }),
  });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
      const world = fleet();
      world.add('d', 1, { zone: 'zone-b' });
      for (const { what, nodeId, seconds } of steps) {
        if (what === 'elect') world.elect();
        else if (what === 'receiver') world.isReceiverUp = !world.isReceiverUp;
        else world.set(nodeId, what, what === 'JOINING' ? { kind: 'returned', after: 'DOWN' } : CRASH);
        world.run(seconds);
      }
      world.isReceiverUp = true;
      for (
        let waited = 0;
        waited < 700 && (waited < 80 || world.state.open.some((problem) => problem.closedAtUnixMs && !problem.partOf));
        waited++
      )
        world.run(1);
      const [known, ever] = [new Set<string>(), new Set<string>()];
      for (const { change, problem } of world.messages.flatMap(({ notifications }) => notifications)) {
        const id = `${problem.key} ${problem.openedAtUnixMs}`;
        expect([id, change === 'opened' ? !ever.has(id) : known.has(id)]).toEqual([id, true]);
        ever.add(id);
        if (change === 'closed') known.delete(id);
        else known.add(id);
      }
      for (const { key, openedAtUnixMs, partOf } of world.state.open)
        if (partOf) known.delete(`${key} ${openedAtUnixMs}`);
      expect(known).toEqual(new Set(world.open.map(({ key, openedAtUnixMs }) => `${key} ${openedAtUnixMs}`)));
    }),
    { numRuns: 50 },
  );
});
