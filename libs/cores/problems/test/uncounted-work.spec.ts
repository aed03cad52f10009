import { listUncountedWork } from '@muster/report-texts';
import { PipelineWorld } from '../testing/pipeline-world.js';
import { World } from '../testing/world.js';

const OUTSIDE = 'uncounted work';
const BUG = { source: 'log', name: 'TypeError', message: 'no room', at: 'say (chat.js:9)', share: 1 };
const describeGap = (world: World): string | undefined =>
  listUncountedWork([...world.members.values()], world.reports.view(world.nowUnixMs))[0]?.text;

function start(errors: (typeof BUG)[] = []): PipelineWorld {
  const world = new PipelineWorld({ chat: { 'GET /rooms': { rate: 1 }, [OUTSIDE]: { rate: 1, errors } } });
  world.run(60, 5);
  return world;
}

test('a new error outside of all counted work is a warning, also after a release, and the figures say what they lack', () => {
  const world = start();
  expect(describeGap(world)).toBeUndefined();
  world.deploy('chat', '1.1.0');
  world.change('chat', OUTSIDE, { errors: [BUG] });
  world.run(120, 5);
  expect(world.open).toMatchObject([
    {
      severity: 'warning',
      title: expect.stringContaining('is logging a new error outside the work that Muster counts'),
      reason: expect.stringContaining('every few seconds: TypeError: no room, at say (chat.js:9).'),
    },
  ]);
  expect(describeGap(world)).toContain('Muster cannot see the work behind a new error');
  world.change('chat', OUTSIDE, { errors: [] });
  world.run(90, 5);
  expect(world.sent).toEqual(['opened service/chat', 'closed service/chat']);
  expect(describeGap(world)).toBeUndefined();
});

test('an error that a service has always logged, and a short burst of a new one, send nothing', () => {
  const world = start([BUG]);
  world.change('chat', OUTSIDE, { errors: [BUG, { ...BUG, name: 'RangeError' }] });
  world.run(10, 5);
  world.change('chat', OUTSIDE, { errors: [BUG] });
  world.run(300, 5);
  expect(world.sent).toEqual([]);
});

test('work that a member declares as uncounted is named until a later declaration leaves it out', () => {
  const world = new World();
  world.add('chat', 1);
  const declare = (fields: object): void => {
    world.report([...world.members.keys()], { seq: 1000, observes: ['work'], ...fields });
    world.run(1);
  };
  declare({
    uncounted: [
      { kind: 'package', name: 'socket.io' },
      { kind: 'sampled', name: 'its callers' },
    ],
  });
  expect(describeGap(world)).toBe(
    'Muster cannot see work that comes through the package socket.io, or work that is sampled away by its callers. The figures leave that work out, and it may fail unnoticed.',
  );
  declare({ observes: undefined, seq: 1001 });
  expect(describeGap(world)).toContain('socket.io');
  declare({ seq: 1002 });
  expect(describeGap(world)).toBeUndefined();
});
