import { edited, resolveProblem } from '../src/index.js';
import { failRun, GOOD, ProgramWorld, THROWN } from '../testing/program-world.js';

const [JOB, SERVICE] = ['job/billing/invoices', 'service/billing'];
const HOUR = 3600;

function resolve(world: ProgramWorld, key: string): void {
  const outcome = resolveProblem(world.state, key, world.nowUnixMs);
  if ('refusal' in outcome) throw new Error(outcome.refusal);
  world.state = edited(world.state, outcome.edits);
}

/** Returns a world in which the program has had a good run. */
function knowJob(evidence: string): ProgramWorld {
  const world = new ProgramWorld(evidence);
  world.play(GOOD);
  world.run(60, 10);
  return world;
}

function runRegularly(world: ProgramWorld, count: number, before?: (run: number) => unknown): void {
  for (let run = 0; run < count; run++) {
    before?.(run);
    world.play(GOOD);
    world.run(120, 40);
  }
}

describe('a failed run', () => {
  test.each(['scheduled', 'declared', 'script', 'named', 'server'])(
    'of a known %s job pages with its error',
    (evidence) => {
      const world = knowJob(evidence);
      world.serve('main.js');
      world.play(THROWN);
      world.run(30);
      expect(world.open).toMatchObject([{ key: JOB, kind: 'failing', severity: 'critical', nodeIds: [] }]);
      expect(world.open[0]?.reason).toContain('the tax table is empty');
      world.serve('main.js');
      world.run(120, 10);
      expect(world.sent).toEqual([`opened ${JOB}`]);
      world.play(GOOD);
      world.run(70);
      expect(world.sent).toEqual([`opened ${JOB}`, `closed ${JOB}`]);
    },
  );

  test('of another program than the members run is no crash of theirs, even the first time', () => {
    const world = new ProgramWorld('named');
    world.serve('main.js');
    world.play(THROWN);
    world.run(30);
    expect(world.sent).toEqual([`opened ${JOB}`]);
  });

  test.each([0, 300])('is silent if its retry succeeds after %i s', (seconds) => {
    const world = knowJob('scheduled');
    world.play(THROWN);
    world.run(12);
    world.play(GOOD, seconds);
    world.run(120, 10);
    expect(world.sent).toEqual([]);
  });

  test('pages as soon as its retry fails too', () => {
    const world = new ProgramWorld();
    world.play(THROWN);
    world.run(10);
    world.play(THROWN);
    world.run(1);
    expect(world.open[0]?.reason).toContain('2 runs in a row');
  });

  test('is not mended by a run that began beside it', () => {
    const world = failRun();
    const run = { job: 'invoices', evidence: 'declared', ageMs: 60_000 };
    world.tell({ nodeId: 'other', service: 'billing', incarnation: 99, run, state: 'ended', ending: GOOD });
    world.run(120, 10);
    expect(world.sent).toEqual([`opened ${JOB}`]);
  });

  test('only warns with the tag paging=never', () => {
    const world = new ProgramWorld();
    world.tags = { paging: 'never' };
    world.play(THROWN);
    world.run(30);
    expect(world.open).toMatchObject([{ key: JOB, severity: 'warning' }]);
  });

  test('is still told if Muster restarts while it waits for a retry', () => {
    const world = new ProgramWorld();
    world.play(THROWN);
    world.restart();
    world.run(30);
    expect(world.sent).toEqual([`opened ${JOB}`]);
  });
});

describe('a run that is killed', () => {
  test.each(['declared', 'named'])('has failed, if its job is %s and known', (evidence) => {
    const world = knowJob(evidence);
    world.play(undefined, 60);
    world.run(30);
    expect(world.open).toMatchObject([{ key: JOB, reason: expect.stringContaining('probably killed') }]);
  });

  test('has failed, even if it handles the signal and exits with 0', () => {
    const world = new ProgramWorld();
    world.play({ ...GOOD, signal: 'SIGTERM' }, 10);
    world.run(30);
    expect(world.open).toMatchObject([{ key: JOB, reason: expect.stringContaining('SIGTERM') }]);
  });

  test('gets the reason that Kubernetes knows', () => {
    const world = new ProgramWorld();
    world.tags = { namespace: 'shop' };
    world.play(undefined, 10);
    world.run(21);
    const facts = { node: 'a', image: 'b', exitCode: 137, isOomKilled: true, eviction: undefined, isFinal: true };
    for (const { of } of world.reports.podEnds(() => undefined)) world.take({ kind: 'pod', pod: { ...of, facts } });
    world.run(10);
    expect(world.open[0]?.reason).toContain('OOM');
  });

  test.each([
    ['killed', undefined],
    ['stopped', { ...GOOD, signal: 'SIGTERM' }],
  ])('is not a worker without a port that is %s', (_, ending) => {
    const world = new ProgramWorld('named');
    world.play(ending, 60);
    world.run(120, 5);
    expect(world.sent).toEqual([]);
    expect(world.reports.baselines.services.get('billing')?.programs.list()).toEqual([]);
  });

  test('is not one that ends while Muster is away', () => {
    const world = new ProgramWorld();
    world.play(undefined, 10);
    world.restart();
    world.run(120, 5);
    expect(world.sent).toEqual([]);
  });
});

describe.each([
  ['a failed run', JOB, 'declared'],
  ['a first run that looks like a crash at start', SERVICE, 'named'],
])('%s', (_, key, evidence) => {
  function fail(): ProgramWorld {
    const world = new ProgramWorld(evidence);
    world.play(THROWN);
    world.run(30);
    expect(world.open).toMatchObject([{ key, severity: 'critical' }]);
    return world;
  }

  test.each([
    ['a new leader', (world: ProgramWorld) => world.elect()],
    ['a restart', (world: ProgramWorld) => world.restart()],
    ['a leader that has never heard of it', (world: ProgramWorld) => world.restart(false)],
  ])('outlasts hours and %s, until a good run', (__, interrupt) => {
    const world = fail();
    interrupt(world);
    world.run(3 * HOUR, 300);
    expect(world.sent).toEqual([`opened ${key}`]);
    world.play(GOOD);
    world.run(70);
    expect(world.sent).toEqual([`opened ${key}`, `closed ${key}`]);
  });

  test("ends by an operator's command, under any leader, until the next failure", () => {
    const world = fail();
    resolve(world, key);
    world.run(70);
    world.elect();
    world.run(200, 10);
    expect(world.sent).toEqual([`opened ${key}`, `closed ${key}`]);
    world.play(THROWN);
    world.run(30);
    expect(world.open).toMatchObject([{ key }]);
  });
});

test('first runs that crash on their database are not resolved by time either', () => {
  const world = new ProgramWorld('named');
  for (let run = 0; run < 2; run++) {
    world.host = `pod-${run}`;
    world.play({ ...THROWN, class: 'connect', via: 'postgres://db:5432' });
    world.run(10);
  }
  world.run(HOUR, 20);
  expect(world.open).toMatchObject([{ key: 'dependency/db:5432', severity: 'critical' }]);
  world.play(GOOD);
  world.run(70);
  expect(world.open).toEqual([]);
});

describe('a server that crashes at its start', () => {
  test('pages until a member serves, whatever its migration does', () => {
    const world = new ProgramWorld();
    world.crash();
    world.run(10);
    world.play(GOOD);
    world.restart();
    world.run(HOUR, 60);
    expect(world.open).toMatchObject([{ key: SERVICE, severity: 'critical' }]);
    world.serve('main.js');
    world.run(70);
    expect(world.sent).toEqual([`opened ${SERVICE}`, `closed ${SERVICE}`]);
  });

  test('is no job because its main file also runs the migration', () => {
    const world = knowJob('server');
    world.serve('invoices.js');
    world.play(THROWN);
    world.run(30);
    expect(world.sent).toEqual([`opened ${SERVICE}`]);
  });

  test('and was taken for a job is resolved by its first member', () => {
    const world = new ProgramWorld('script');
    world.play(THROWN);
    world.run(30);
    world.serve('invoices.js');
    world.run(70);
    expect(world.sent).toEqual([`opened ${JOB}`, `closed ${JOB}`]);
  });
});

test('an operator cannot resolve a service that is down', () => {
  const world = new ProgramWorld();
  world.set(world.add('billing', 1), 'DOWN');
  world.run(30);
  expect(() => resolve(world, SERVICE)).toThrow('not-resolvable');
});

describe('a program that has run regularly', () => {
  test('warns once when it misses its time, is listed so, and its next run resolves that', () => {
    const world = new ProgramWorld();
    runRegularly(world, 25);
    world.restart();
    world.run(HOUR, 40);
    expect(world.open).toMatchObject([{ key: JOB, severity: 'warning', title: expect.stringContaining('missed') }]);
    expect(world.reports.baselines.services.get('billing')?.programs.list()).toMatchObject([
      { name: 'job invoices', schedule: 'learned', isMissed: true, ended: { isFailed: false } },
    ]);
    runRegularly(world, 1);
    expect(world.sent).toEqual([`opened ${JOB}`, `closed ${JOB}`]);
  });

  test('stays critical if its last run has failed', () => {
    const world = new ProgramWorld();
    runRegularly(world, 25);
    world.play(THROWN);
    world.run(HOUR, 40);
    expect(world.sent).toEqual([`opened ${JOB}`]);
    expect(world.open).toMatchObject([{ severity: 'critical' }]);
  });

  test("is not missed again after an operator's command", () => {
    const world = new ProgramWorld();
    runRegularly(world, 25);
    world.run(600, 40);
    resolve(world, JOB);
    world.run(HOUR, 40);
    expect(world.sent).toEqual([`opened ${JOB}`, `closed ${JOB}`]);
  });

  test.each([
    ['declared', []],
    ['scheduled', [`opened ${JOB}`]],
  ])('with a new release each time is missed only if it is a CronJob: %s', (evidence, sent) => {
    const world = new ProgramWorld(evidence);
    runRegularly(world, 25, (run) => (world.tags = { 'muster-release': `r${run}` }));
    world.run(HOUR, 40);
    expect(world.sent).toEqual(sent);
  });
});
