import { settled, until } from '../testing/settled.js';
import type { Mode, World } from '../testing/world.js';
import { type Survey, toSurvey } from './gossip-evidence.js';

/** n1 fails in this way, and every survey of it has this result. */
function surveyed(mode: Mode, result: Partial<Survey>): World {
  const world = settled({ nodes: 6 });
  const survey = { nodeId: 'n1', incarnation: world.node('n1').incarnation, reachedBy: [], missedBy: [], ...result };
  world.onEffect = (effect) => {
    if (effect.kind === 'report' && toSurvey(effect.note) === 'n1')
      world.after(5, () => world.step({ kind: 'surveyed', ...survey }));
  };
  world.set('n1', mode);
  return world;
}
const downMs = (world: World): number => until(world, 'n1', 'DOWN', 90_000);

test.each<[string, Mode, Partial<Survey>]>([
  ['one witness alone reaches it', 'gone', { reachedBy: ['n2'] }],
  ['those that reach it are no members', 'gone', { reachedBy: ['n2', 'x', 'y'] }],
  ['as many miss it', 'gone', { reachedBy: ['n2', 'n3'], missedBy: ['n4', 'n5'] }],
  ['they reach another process', 'gone', { reachedBy: ['n2', 'n3'], incarnation: 123_456 }],
  ['all miss it', 'gone', { missedBy: ['n2', 'n3', 'n4'] }],
  ['its host refuses connections', 'killed', { reachedBy: ['n2', 'n3'] }],
])('the time of DOWN stays the same if %s', (_, mode, result) => {
  expect(downMs(surveyed(mode, result))).toBe(downMs(surveyed(mode, {})));
});

test('two witnesses that reach it postpone DOWN to four times failure.timeoutMs, and both are named', () => {
  const world = surveyed('gone', { reachedBy: ['n3', 'n2'], missedBy: ['n4'] });
  world.runUntil(world.nowMs + 20_000);
  expect(world.observer.why('n1', world.now)).toMatchObject({
    status: 'SUSPECT',
    withheld: expect.stringContaining('n2, n3 still reach it by gossip'),
  });
  for (const ms of [world.observer.next('n1', world.now)?.inMs ?? 0, downMs(world)])
    expect(Math.abs(ms - 40_000)).toBeLessThan(1500);
});

test('their word expires when no further survey comes back', () => {
  const world = surveyed('gone', { reachedBy: ['n2', 'n3'] });
  world.runUntil(world.nowMs + 20_000);
  world.onEffect = () => undefined;
  expect(downMs(world)).toBeLessThan(6000);
});
