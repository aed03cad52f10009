import { TimedWorld } from '../testing/timed-world.js';

test.each([true, false])(
  'where calls are followed: %s, a pause of events during a burst is no slowdown, but a busy event loop is',
  (hasContext) => {
    const world = new TimedWorld(hasContext, 7);
    world.start('feed', 2);
    const run = (polls: number, idleMs: number, others: number, cpuMs = 2): string[] => {
      const perSecond = polls + others;
      world.programs['feed'] = {
        perSecond,
        piece: () => (perSecond * world.random() < polls ? { route: 'GET /changes', idleMs, cpuMs } : {}),
      };
      world.run(100);
      return world.sent;
    };
    run(5, 1000, 2);
    expect(run(0.5, 10_000, 40)).toEqual([]);
    expect(run(5, 6000, 2)).toEqual([]);
    expect(run(5, 1000, 2)).toEqual([]);
    expect(run(5, 1000, 2, 5000)).toEqual(['opened service/feed']);
  },
);
