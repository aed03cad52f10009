import { World } from '../testing/world.js';

const ADDRESSES = 'http://10.0.0.4:3000 and http://10.0.0.5:3000';

const listSent = ({ messages }: World) =>
  messages.flatMap(({ notifications }) => notifications.map(({ problem }) => problem));

/** Returns a world in which a second process has just taken the node id of the only member. */
function replaceProcess(): World {
  const world = new World();
  world.add('shop', 1);
  world.run(30);
  world.set(
    'shop-1',
    'JOINING',
    { kind: 'restarted-unannounced', was: 'HEALTHY' },
    { incarnation: 9, failedAtUnixMs: world.nowUnixMs },
  );
  world.run(3);
  return world;
}

test('two processes with one node id are one warning, until one of them has gone', () => {
  const world = replaceProcess();
  world.facts = { ...world.facts, sharedIds: { 'shop-1': ADDRESSES } };
  world.run(10);
  world.set('shop-1', 'HEALTHY', undefined, { incarnation: 9 });
  world.run(600, 10);
  world.facts = { ...world.facts, sharedIds: {} };
  world.run(120, 10);
  expect(world.sent).toEqual(['opened service/shop', 'closed service/shop']);
  const told = { severity: 'warning', title: 'shop-1 is the node id of two processes' };
  expect(listSent(world)).toMatchObject([{ ...told, reason: expect.stringContaining(ADDRESSES) }, told]);
});

test('a process that has replaced a dead one is a restart', () => {
  const world = replaceProcess();
  world.run(10);
  expect(listSent(world)).toMatchObject([{ title: 'shop-1 went down and is back' }]);
});
