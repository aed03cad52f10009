/**
 * Tests the end of a fault on a quiet route whose ordinary errors go on after the repair.
 *
 * @slow
 */
import { CallingWorld } from '../testing/calling-world.js';

const BUG = { class: 'bug', via: '', error: 'TypeError: no', at: 'buy (cart.js:1)' };
const ORDINARY = { class: 'other', via: '', error: 'Error: declined', at: 'pay (cart.js:9)' };
/** From the fifth on, these seeds put ordinary errors close together just after the rollback. */
const SEEDS = [1, 2, 3, 4, 28, 55, 70, 71, 78, 80, 121, 187];

/** Plays a release that fails every request on one of two members, up to the moment at which it is taken back. */
function playCanary(seed: number) {
  const world = new CallingWorld(seed * 7919);
  const shares = { ordinary: 0.02, bugOfOldVersion: 0 };
  const replace = (nodeId: string, version: string): void => {
    world.deploy('shop', version, { count: 1, keepsOld: true });
    world.stop(nodeId, 'LEFT');
  };
  world.deploy('shop', '1.0.0');
  world.change('shop', {
    perSecond: 1.2,
    ownFailure: ({ tags }) => {
      if (tags['version'] === '1.1.0') return BUG;
      const chance = world.random();
      return chance < shares.ordinary ? ORDINARY : chance < shares.ordinary + shares.bugOfOldVersion ? BUG : undefined;
    },
  });
  world.run(150);
  replace('shop-1', '1.1.0');
  world.run(14 + (seed % 9));
  replace('shop-3', '1.0.0');
  return { world, shares };
}

test('after a rollback, ordinary errors neither page again nor blame the withdrawn release', () => {
  const late = SEEDS.flatMap((seed) => {
    const { world } = playCanary(seed);
    world.run(3);
    const toldBefore = world.told.length;
    world.run(120);
    expect([toldBefore > 0, world.open]).toEqual([true, []]);
    return world.told.slice(toldBefore).map(({ title }) => `seed ${seed}: ${title}`);
  });
  expect(late).toEqual([]);
});

test.each([
  ['the new error goes on at the old release', { bugOfOldVersion: 0.15 }],
  ['ordinary errors become frequent', { ordinary: 0.2 }],
])('if %s after the rollback, the route is reported as failing', (_, change) => {
  const unreported = SEEDS.slice(0, 6).filter((seed) => {
    const { world, shares } = playCanary(seed);
    Object.assign(shares, change);
    world.run(150);
    return !world.open.some(({ title }) => title.includes('GET /a'));
  });
  expect(unreported).toEqual([]);
});
