/** @slow */
import { type Piece, type Program, TimedWorld } from '../testing/timed-world.js';
import { groupIn, World } from '../testing/world.js';
import { described } from '../src/recording/replay.js';

const [DB, ORDERS, API] = ['postgres://db:5432', 'http://orders:80', 'https://api.example.com:443'];
const SLOW_DB = 'PostgreSQL at db:5432 is slow';
const queries = (ms = 2, n = 4, poolMs = 0): Piece => ({ calls: [{ to: DB, n, ms, poolMs }] });
const SEEDS = [11, 222, 3333, 44_444, 555_555];

let world: TimedWorld;
const does = (piece: Piece | TimedWorld['programs'][string]['piece'], perSecond = 1.5, service = 'orders') =>
  (world.programs[service] = { perSecond, piece: typeof piece === 'function' ? piece : () => piece });

function begin({ hasContext = true, seed = 1, tags = {}, count = 2 } = {}): void {
  world = new TimedWorld(hasContext, seed);
  world.start('orders', count, { tags: { version: '1', ...tags } });
  does(queries());
}

/** Runs the world for the given time, and returns the titles of all messages sent so far. */
function after(seconds: number): string[] {
  world.run(seconds);
  return world.messages.flatMap(({ notifications }) =>
    notifications.map(({ change, problem }) => (change === 'opened' ? problem.title : change)),
  );
}

const lastText = (): string => described(world.messages.at(-1)!, () => '2026-01-01T14:02:10').text;
const another = (service: string, piece: Piece): void => {
  world.start(service, 1);
  does(piece, 3, service);
};

beforeEach(() => begin());

test('work that waits for a slow database both directly and through a service has that one cause', () => {
  const both = (ms: number, idleMs: number): Piece => ({ idleMs, calls: [DB, ORDERS].map((to) => ({ to, n: 1, ms })) });
  another('web', both(8, 0));
  world.run(60);
  does(queries(130));
  does(both(520, 100), 3, 'web');
  expect(after(90)).toEqual([SLOW_DB]);
});

test('a slowdown keeps its cause while it ends, though the service between has other work by then', () => {
  for (const seed of SEEDS) {
    begin({ seed });
    const play = (ms: number): void => {
      does({ idleMs: 200, calls: [{ to: DB, n: 1, ms }] }, 3);
      does({ calls: [{ to: ORDERS, n: 1, ms: 2 * ms }] }, 0.5, 'web');
    };
    world.start('web', 1);
    play(5);
    world.run(180);
    play(200);
    expect(after(120)).toEqual([SLOW_DB]);
    does({ calls: [{ to: API, n: 5, ms: 100 }] }, 20);
    world.run(15);
    play(5);
    expect(after(150)).toEqual([SLOW_DB, 'closed']);
  }
});

test('a cause that shows briefly does not replace one that has long been unconfirmed', () => {
  const calling = (to: string, ms: number): Piece => ({ calls: [{ to, n: 1, ms }] });
  world.start('web', 1);
  does({ ...calling(DB, 5), idleMs: 200 }, 3);
  does(calling(ORDERS, 10), 3, 'web');
  world.run(180);
  does({ ...calling(DB, 200), idleMs: 200 }, 3);
  does(calling(ORDERS, 400), 3, 'web');
  expect(after(120)).toEqual([SLOW_DB]);
  does({ ...calling(DB, 5), idleMs: 400 }, 3);
  world.run(70);
  does(calling(API, 500), 60);
  world.run(6);
  does({ ...calling(DB, 5), idleMs: 200 }, 3);
  does(calling(ORDERS, 10), 3, 'web');
  expect(after(150)).toEqual([SLOW_DB, 'closed']);
});

describe.each([true, false])('slowdowns, with calls traced to their work: %s', (hasContext) => {
  test.each<[string, Piece, number?]>([
    [SLOW_DB, queries(130)],
    [SLOW_DB, queries(150, 4, 900)],
    ['orders is slow: more queries to PostgreSQL at db:5432 per request', queries(3, 200)],
    ['orders is slow: waiting for the pool of connections to PostgreSQL at db:5432', queries(4, 4, 130)],
    ['orders is slow: its own code keeps the CPU busy', { ...queries(9), cpuMs: 500 }],
    ['orders is slow: garbage collection', { ...queries(), cpuMs: 50, gcMs: 450 }],
    ['orders is slow: starved of CPU', { ...queries(9), cpuMs: 4, runQueueMs: 500 }],
    ['orders is slow: starved of CPU', { ...queries(30), runQueueMs: 200 }],
    [SLOW_DB, { ...queries(130), runQueueMs: 20 }],
    ['orders is slow: more traffic than usual', queries(20, 4, 120), 30],
    ['orders is slow', { ...queries(), idleMs: 500 }],
  ])('after a minute at 3 requests a second, one message within the next says: %s', (title, piece, ...[perSecond]) => {
    for (const seed of SEEDS) {
      begin({ hasContext, seed });
      world.run(60);
      does(piece, perSecond);
      expect(after(60)).toEqual([title]);
      expect(after(120)).toEqual([title]);
      does(queries());
      expect(after(80)).toEqual([title, 'closed']);
    }
  });

  test('a slow database is one problem for its callers, and for theirs', () => {
    begin({ hasContext });
    another('billing', queries());
    another('web', { calls: [{ to: ORDERS, n: 1, ms: 12 }] });
    world.run(60);
    does(queries(300));
    does(queries(300), 3, 'billing');
    does({ calls: [{ to: ORDERS, n: 1, ms: 1210 }] }, 3, 'web');
    expect(after(200)).toEqual([SLOW_DB]);
    expect(world.open[0]?.affected?.map(({ name, through }) => `${name} ${through}`).sort()).toEqual([
      'billing dependency/db:5432',
      'orders dependency/db:5432',
      'web service/orders',
    ]);
    expect(lastText()).toMatch(
      /GET \/a takes 1.\d s, usually 10 ms; \d+% of the added.*Queries to it take \d\d0 ms, usually 2 ms/s,
    );
  });

  test.each([
    [DB, 'Queries from web to PostgreSQL at db:5432 are slow'],
    [ORDERS, 'Calls from web to orders are slow'],
  ])('%s is not blamed for the way to it', (to, title) => {
    begin({ hasContext });
    another('web', { calls: [{ to, n: 1, ms: 12 }] });
    world.run(60);
    does({ calls: [{ to, n: 1, ms: 600 }] }, 3, 'web');
    expect(after(60)).toEqual([title]);
  });

  test('a pool that transactions hold while they wait for an API is not the cause', () => {
    begin({ hasContext });
    const both = (ms: number, poolMs: number): Piece => ({
      calls: [
        { to: DB, n: 1, ms: 2, poolMs },
        { to: API, n: 1, ms },
      ],
    });
    does(both(20, 0));
    world.run(60);
    does(both(900, 3000));
    expect(after(60)).toEqual(['HTTP server at api.example.com:443 is slow']);
  });
});

test.each([
  [undefined, 'is responding slowly'],
  [true, 'is not responding'],
])('with calls overdue at the pool and old figures %s, a server %s', (old, words) => {
  const plain = new World();
  plain.add('orders', 1);
  const calls = [{ to: DB, n: 130, ms: 300, old, overdue: 33, slow: 200, queued: 122 }];
  plain.report('orders-1', { results: { count: 100, failed: 0, calls } });
  plain.run(2);
  expect(plain.open.map(({ title }) => title)).toEqual([`PostgreSQL at db:5432 ${words}`]);
});

test.each([
  [30, 4, 'orders is slow: more traffic than usual'],
  [1.5, 400, 'PostgreSQL at db:5432 is responding slowly'],
])('callers give up behind a pool, at %d requests a second and queries of %d ms: %s', (perSecond, ms, title) => {
  world.run(90);
  const program: Program = does(queries(ms, 4, 2000), perSecond);
  world.run(10);
  const n = 10 * perSecond;
  const failures = { failed: n, streak: n, streakMs: 9000, lastMs: 0, code: 'abandoned', class: 'timeout', via: DB };
  program.results = {
    routes: [{ route: 'GET /a', n, failures }],
    calls: [{ to: DB, n: 4 * n, ms, poolMs: 2000, slow: 4 * n }],
  };
  expect(after(90)).toEqual([title]);
  expect(lastText()).not.toContain('unknown');
});

test('a slowdown that follows an outage has its own cause and start', () => {
  world.run(90);
  const program: Program = does(queries(2000));
  const failures = { failed: 15, streak: 15, streakMs: 9000, lastMs: 0, code: 'ETIMEDOUT', class: 'timeout' };
  program.results = {
    routes: [{ route: 'GET /a', n: 15, failures: { ...failures, via: DB } }],
    calls: [{ to: DB, n: 15, ms: 2000, failures }],
  };
  world.run(40);
  const endUnixMs = world.nowUnixMs;
  does({ ...queries(), idleMs: 500 });
  expect(after(120).filter((title) => title !== 'closed')).toEqual([
    'PostgreSQL at db:5432 is timing out',
    'orders is slow',
  ]);
  expect(world.open[0]?.openedAtUnixMs).toBeGreaterThanOrEqual(endUnixMs - 1000);
});

test('the cold start of a new service is not its usual time', () => {
  does((_, age) => ({ ...queries(), cpuMs: age < 5 ? 2000 : 2 }));
  world.run(60);
  does(queries(200));
  expect(after(60)).toEqual([SLOW_DB]);
  expect(lastText()).toContain('usually 10 ms');
});

test('a drastic change shows after 20 s of learning', () => {
  world.run(20);
  does(queries(300));
  expect(after(45)).toEqual([SLOW_DB]);
});

test.each(SEEDS)('3 requests a second on 40 routes are judged together (seed %d)', (seed) => {
  begin({ seed });
  const spread = (ms: number) => does(() => ({ ...queries(ms), route: `GET /${Math.floor(40 * world.random())}` }));
  spread(2);
  world.run(300);
  spread(130);
  expect(after(60)).toEqual([SLOW_DB]);
  expect(after(300)).toEqual([SLOW_DB]);
});

test.each([
  [0.2, 90, 'slowest 10%'],
  [0.03, 420, 'slowest 1%'],
])('a slow share of %d shows within %d s', (share, seconds, words) => {
  does(queries(), 20);
  world.run(120);
  does(() => queries(world.random() < share ? 300 : 2), 20);
  expect(after(seconds)).toEqual([SLOW_DB]);
  expect(lastText()).toContain(words);
});

test.each([0, 60])('one slow member of twelve, or of two, is named after %d s of learning', (seconds) => {
  for (const count of [12, 2]) {
    begin({ count });
    world.run(seconds);
    does((nodeId) => ({ ...queries(), idleMs: nodeId === 'orders-2' ? 700 : 0 }));
    expect(after(75)).toEqual(['orders-2 is slow']);
    world.stop('orders-2');
    expect(after(90)).toEqual(['orders-2 is slow', 'closed']);
  }
});

describe('a rollout', () => {
  const rollOut = (): void => {
    world.run(60);
    world.start('orders', 2, { tags: { version: '2' } });
    for (const nodeId of ['orders-1', 'orders-2']) world.stop(nodeId);
  };

  test.each([queries(3, 200), queries(130), { idleMs: 600 }])(
    'a rollout of a slower version blames it: %j',
    (piece) => {
      rollOut();
      does(piece);
      expect(after(60)).toEqual(['orders is slower on version 2 than on 1']);
    },
  );

  test('a rollout that is slower is not over while it is stopped, and is found slow again after its restart', () => {
    rollOut();
    does(queries(3, 200));
    world.run(90);
    for (const nodeId of ['orders-3', 'orders-4']) world.stop(nodeId);
    expect(after(200)).toEqual(['orders is slower on version 2 than on 1']);
    world.start('orders', 2, { tags: { version: '2' } });
    world.run(90);
    expect(world.open).toMatchObject([{ key: 'service/orders', fault: 'slow-calls' }]);
  });

  test('a rollout is not blamed for a later slowdown', () => {
    rollOut();
    world.run(40);
    does(queries(130));
    expect(after(60)).toEqual([SLOW_DB]);
  });

  test('a rollout is not blamed for a database that others find slow too', () => {
    another('billing', queries());
    rollOut();
    for (const service of ['orders', 'billing']) does(queries(130), 3, service);
    expect(after(120)).toEqual([SLOW_DB]);
  });

  test('a rollout with one cold start after the other sends nothing', () => {
    world.run(60);
    does((_, age) => queries(age < 25 ? 300 : 2));
    for (let at = 1; at < 8; at++) {
      world.start('orders', 1);
      world.stop(`orders-${at}`);
      world.run(20);
    }
    expect(after(60)).toEqual([]);
  });
});

test.each(SEEDS)('an hour of bursts, cache misses, exports, long polls and batches sends nothing (seed %d)', (seed) => {
  begin({ seed });
  another('polls', {});
  another('worker', {});
  for (let step = 0; step < 180; step++) {
    const [isBurst, isCold, isCalm] = [step % 9 === 8, step % 20 > 16, step % 30 > 20];
    does(
      () => {
        if (world.random() < 0.02) return { route: 'GET /export', ...queries(5000 * world.random() ** 4 + 1) };
        return queries(2, world.random() < (isCold ? 0.3 : 0.01) ? 200 : 1, isBurst ? 600 : 0);
      },
      isBurst ? 15 : 1.5,
    );
    does({ idleMs: isCalm ? 20_000 : 1000 }, isCalm ? 0.5 : 10, 'polls');
    does({ route: 'handler of queue mails', ...queries(2, isCalm ? 400 : 2) }, 1, 'worker');
    world.run(20);
  }
  expect(after(0)).toEqual([]);
});

test.each(SEEDS)('a burst during a batch has not lasted as long as that (seed %d)', (seed) => {
  begin({ seed });
  const mix = (count: number, poolMs: number, perSecond: number) =>
    does(
      () =>
        perSecond * world.random() < 2
          ? { route: 'handler of queue mails', ...queries(2, count) }
          : queries(2, world.random() < 0.03 ? 200 : 4, poolMs),
      perSecond,
    );
  mix(2, 0, 3);
  world.run(120);
  mix(400, 0, 3);
  world.run(80);
  mix(400, 200, 30);
  world.run(15);
  mix(400, 0, 3);
  expect(after(60)).toEqual([]);
});

test('nothing is learned from an incident or from idleness, and a new leader keeps what was learned', () => {
  world.run(60);
  does(queries(130));
  world.run(600);
  world.elect();
  expect(after(600)).toEqual([SLOW_DB]);
  does({}, 0);
  world.run(1800);
  does(queries(130));
  expect(after(60)).toEqual([SLOW_DB, 'closed', SLOW_DB]);
  expect(world.open).toMatchObject([{ title: SLOW_DB, reason: expect.stringContaining('usually 2 ms') }]);
});

test('a restarted coordinator needs no time to learn', () => {
  world.run(60);
  const [stored] = world.reports.baselines.stored(world.nowUnixMs);
  begin();
  world.take({ kind: 'baselines', nowMs: world.nowUnixMs, stored: stored! });
  does(queries(130));
  expect(after(60)).toEqual([SLOW_DB]);
});

test('a level that lasts an hour is accepted in those words, and a further slowdown is measured against it', () => {
  world.run(60);
  does(queries(130));
  expect(after(3900)).toEqual([SLOW_DB, 'closed']);
  expect(lastText()).toBe(
    `☑️ Accepted as the new normal after 60 min, and still slow: ${SLOW_DB}\nKey: dependency/db:5432`,
  );
  does(queries(700));
  expect(after(60)).toHaveLength(3);
  expect(lastText()).toContain('usually 130 ms');
});

test.each([
  [' Strict', 30, 1],
  ['', 30, 0],
  ['lax', 130, 0],
  ['lax', 500, 1],
  ['off', 2000, 0],
])('with slowdowns=%s, queries of %d ms send %d', (slowdowns, ms, count) => {
  begin({ tags: { slowdowns } });
  world.run(60);
  does(queries(ms));
  expect(after(90)).toHaveLength(count);
});

test.each<[string, number, number]>([
  [SLOW_DB, 25, 9],
  ['orders is falling behind: more records than usual', 2, 90],
])('a consumer that keeps falling behind is traced to its cause: %s', (title, ms, perSecond) => {
  const route = 'handler Orders.take';
  const lag = (state: 'falling-behind' | 'catching-up' | 'flowing') =>
    (world.facts = {
      ...world.facts,
      groups: [groupIn(state, { members: ['orders-1'], lagRecords: 900, lagSeconds: 40 })],
    });
  does({ route, ...queries() }, 20);
  world.run(120);
  does({ route, ...queries(ms) }, perSecond);
  world.run(60);
  lag('falling-behind');
  expect(after(30)).toEqual([]);
  expect(after(15)).toEqual([title]);
  expect(lastText()).toContain('900 records and 40 s behind');
  does({ route, ...queries() }, 90);
  lag('catching-up');
  expect(after(100)).toEqual([title]);
  lag('flowing');
  expect(after(40)).toEqual([title, 'closed']);
});

test('a member that stays down hides no slowdown', () => {
  world.start('orders', 1);
  world.run(60);
  world.stop('orders-3', 'DOWN');
  world.run(100);
  does({ cpuMs: 500 });
  expect(after(60).slice(1)).toEqual(['worsened']);
  expect(lastText()).toContain('and orders is slow: its own code');
});

describe('a caller that still tries a member that is down', () => {
  const LOST = 'http://10.0.0.3:80';
  const tries = (piece: Piece, ms: number, code: string): void => {
    const failures = { failed: 30, streak: 30, streakMs: 9000, lastMs: 100, code, class: 'connect' } as const;
    const calls = [{ to: LOST, n: 30, ms, failures, ...(ms > 500 && { slow: 30 }) }];
    world.programs['web'] = {
      perSecond: 3,
      piece: () => ({ ...piece, calls: [{ to: LOST, n: 1, ms }] }),
      results: { calls },
    };
  };

  beforeEach(() => {
    world.start('orders', 1, { httpUrl: LOST });
    another('web', { calls: [{ to: LOST, n: 1, ms: 10 }] });
    world.run(60);
    world.stop('orders-3', 'DOWN');
  });

  test('a caller that still tries a member that is down is part of that problem while it waits for it', () => {
    tries({}, 3000, 'EHOSTUNREACH');
    expect(after(120)).toEqual([expect.stringContaining('orders-3')]);
    expect(world.open[0]?.affected).toMatchObject([{ name: 'web' }]);
  });

  test('a caller that still tries a member that is down takes its own callers into that problem', () => {
    const to = 'http://web:80';
    another('edge', { calls: [{ to, n: 1, ms: 12 }] });
    world.run(60);
    tries({}, 3000, 'EHOSTUNREACH');
    const program: Program = does({ calls: [{ to, n: 1, ms: 3010 }] }, 3, 'edge');
    program.results = { calls: [{ to, n: 30, ms: 3010, slow: 30 }] };
    expect(after(120).filter((title) => title.includes('slow'))).toEqual([]);
    expect(world.open).toMatchObject([{ affected: [{ name: 'web' }, { name: 'edge' }] }]);
  });

  test('a caller that still tries a member that is down has slowdowns of its own if it is refused at once', () => {
    tries({ cpuMs: 300 }, 1, 'ECONNREFUSED');
    expect(after(120)).toEqual([expect.stringContaining('orders-3'), 'web is slow: its own code keeps the CPU busy']);
  });
});

test.each([
  [3, queries(130), SLOW_DB, /usually 2 ms/],
  [30, queries(20, 4, 120), 'orders is slow: more traffic than usual', /a second, usually (2\.[7-9]|3)\b/],
])(
  'a server shares its name with five quiet workers, and has %d requests a second in place of 3',
  (perSecond, piece, title, usual) => {
    world = new TimedWorld();
    world.start('orders', 6);
    does({ route: 'job mail' }, 0.1);
    does(queries(), 3, 'orders-1');
    world.run(180);
    does(piece, perSecond, 'orders-1');
    expect(after(90)).toEqual([title]);
    expect(world.open[0]?.reason).toMatch(usual);
  },
);

test('services that starve on one host have one problem', () => {
  begin({ tags: { host: 'node-3' } });
  world.start('web', 1, { tags: { host: 'node-3' } });
  does({}, 1.5, 'web');
  world.run(60);
  for (const service of ['orders', 'web']) {
    does({ runQueueMs: 600 }, 1.5, service);
    world.run(12);
  }
  world.run(60);
  does({}, 1.5, 'web');
  expect(after(90)).toEqual(['orders and web are slow: starved of CPU on host node-3']);
  expect(world.open.map(({ key }) => key)).toEqual(['host/node-3']);
});
