/** Tests that a job is judged on the host where it runs, and that a run which hangs is a problem. */
import type { Ending } from '@muster/contracts';
import { GOOD, ProgramWorld, THROWN } from '../testing/program-world.js';

const JOB = 'job/billing/invoices';

function playOn(world: ProgramWorld, host: string, ending: Ending): void {
  world.host = host;
  world.play(ending);
  world.run(10, 5);
}

function playRound(world: ProgramWorld, hostCount: number, broken: readonly number[], pauseSeconds = 60): void {
  for (let host = 1; host <= hostCount; host++) playOn(world, `app-${host}`, broken.includes(host) ? THROWN : GOOD);
  world.run(pauseSeconds, 20);
}

describe('a job that runs on several hosts', () => {
  test.each([
    [3, 0, 60],
    [3, 1, 60],
    [8, 1, 60],
    [3, 1, 3600],
  ])('and fails on one of %i after %i good rounds is one problem until that host runs well', (count, good, pause) => {
    const world = new ProgramWorld();
    for (let round = 0; round < good; round++) playRound(world, count, [], pause);
    for (let round = 0; round < 2; round++) playRound(world, count, [2], pause);
    world.restart();
    playOn(world, 'app-1', GOOD);
    world.run(pause, 20);
    expect(world.sent).toEqual([`opened ${JOB}`]);
    expect(world.open[0]).toMatchObject({
      reason: expect.stringContaining('on invoices-app-2.'),
      advice: expect.stringContaining('A good run on the same host resolves this.'),
    });
    playRound(world, count, [], 120);
    expect(world.sent).toEqual([`opened ${JOB}`, `closed ${JOB}`]);
  });

  test('stays open while any of its hosts fails', () => {
    const world = new ProgramWorld();
    playRound(world, 3, [1, 2]);
    playRound(world, 3, [1], 300);
    expect(world.sent).toEqual([`opened ${JOB}`]);
  });
});

test.each<[string, (run: number) => string, Record<string, string>]>([
  ['pod', (run) => `invoices-x${run}`, { 'muster-namespace': 'shop' }],
  ['container', (run) => `3f9c0b7e5a1${run}`, {}],
  ['CI runner', (run) => `runner-${run}`, {}],
])('a job with a new %s for each run is mended by the next one', (kind, nameHost, tags) => {
  const world = new ProgramWorld();
  Object.assign(world.tags, tags);
  for (let run = 0; run < (kind === 'CI runner' ? 5 : 0); run++) playOn(world, nameHost(run), GOOD);
  playOn(world, nameHost(7), THROWN);
  world.run(60, 20);
  playOn(world, nameHost(8), GOOD);
  world.run(120, 20);
  expect(world.sent).toEqual([`opened ${JOB}`, `closed ${JOB}`]);
});

describe('a long run', () => {
  function learn(seconds: number): ProgramWorld {
    const world = new ProgramWorld();
    for (const took of [10, seconds, 10]) {
      world.play(GOOD, took);
      world.run(60, 20);
    }
    return world;
  }

  test('is one warning while it hangs, and its end resolves that', () => {
    const world = learn(10);
    world.play(GOOD, 1800);
    expect(world.open).toMatchObject([
      {
        severity: 'warning',
        title: 'billing: the job invoices is not finishing',
        reason: expect.stringContaining('The longest recent run took 10 s.'),
      },
    ]);
    world.run(120, 20);
    expect(world.sent).toEqual([`opened ${JOB}`, `closed ${JOB}`]);
  });

  test.each([
    ['a good run has lately taken a third as long', () => learn(600)],
    ['its usual time is not known', () => new ProgramWorld()],
  ])('is silent if %s', (_, create) => {
    const world = create();
    world.play(GOOD, 1800);
    expect(world.sent).toEqual([]);
  });
});
