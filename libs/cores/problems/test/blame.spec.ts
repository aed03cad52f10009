/** Tests that a wait is blamed on a server, DNS or the network only after the caller has been ruled out. */
import { CallingWorld, type Outcome, ROUTE } from '../testing/calling-world.js';
import { TimedWorld } from '../testing/timed-world.js';

const [API, DB] = ['http://prices.internal:80', 'postgres://db.internal:5432'];
const TIMEOUT = { class: 'timeout', code: 'timeout' };
const FILES = { size: 4, waitMs: 8000, filledBy: 'files', operation: 'open' };

let world: CallingWorld;
const answered = (to = API): Outcome => ({ to, ms: 20 + 20 * world.random() });
const timedOut = (ms: number, more: Partial<Outcome> = {}): Outcome => ({ to: API, ms, failure: TIMEOUT, ...more });

beforeEach(() => {
  world = new CallingWorld();
  world.deploy('shop', '1.0.0');
  world.change('shop', { calls: () => [answered(DB), answered()] });
  world.run(100);
});

describe('the thread pool', () => {
  const hangInLookups = (threadPool?: object): void => {
    const calls = [DB, API].map((to) => timedOut(5000, { to, step: 'lookup' }));
    world.change('shop', { calls: () => calls, beat: () => ({ threadPool }) as object });
    world.run(25);
  };

  test('lookups that wait for a pool full of file system calls are no failure of DNS, also just after the repair', () => {
    hangInLookups(FILES);
    world.change('shop', { calls: () => [answered(DB), answered()], beat: () => ({}) });
    world.run(80);
    expect(world.sent).toEqual(['opened service/shop', 'closed service/shop']);
    expect(world.told).toMatchObject([
      {
        title: 'shop is blocked: its thread pool is full of file system calls',
        reason: expect.stringContaining('It is busy with file system calls, mostly open.'),
        fault: 'thread-pool',
        severity: 'critical',
      },
    ]);
  });

  test.each([
    ['lookups hold the pool', { ...FILES, filledBy: 'lookups' }],
    ['the pool is free', { size: 4, waitMs: 1 }],
    ['the wait for the pool is only a small part', { ...FILES, waitMs: 300 }],
    ['an older agent does not measure the pool', undefined],
  ])('DNS is blamed if %s', (_, pool) => {
    hangInLookups(pool);
    expect(world.open).toMatchObject([{ title: 'DNS is not responding' }]);
    expect(world.open[0]?.advice?.includes('thread pool')).toBe(pool === undefined);
  });

  test('a full pool excuses no server that refuses connections', () => {
    const refused = { to: DB, ms: 1, failure: { class: 'connect', code: 'ECONNREFUSED' } };
    world.change('shop', { calls: () => [refused], beat: () => ({ threadPool: FILES }) });
    world.run(20);
    expect(world.open).toMatchObject([{ key: 'dependency/db.internal:5432' }]);
  });

  test('requests that hang on no call are blamed on the pool, even if the agent cannot see what fills it', () => {
    world.change('shop', {
      ownFailure: () => ({ class: 'timeout', code: 'hung', via: '' }),
      beat: () => ({ threadPool: { size: 4, waitMs: 9000 } }),
    });
    world.run(20);
    expect(world.open).toMatchObject([
      { title: 'shop is blocked: its thread pool is full', advice: expect.stringContaining('native addons') },
    ]);
  });
});

describe('a slow process', () => {
  function slowDown(piece: object, strain: object): TimedWorld {
    const timed = new TimedWorld();
    timed.programs['shop'] = { perSecond: 2, piece: () => ({ idleMs: 20 }) };
    timed.start('shop', 1);
    timed.run(120);
    timed.programs['shop'] = { perSecond: 2, piece: () => piece, beat: strain };
    timed.run(70);
    return timed;
  }

  test('logins that queue for password hashes name the thread pool and crypto', () => {
    const threadPool = { size: 4, waitMs: 900, filledBy: 'crypto', operation: 'pbkdf2' };
    expect(slowDown({ idleMs: 1500 }, { threadPool }).open).toMatchObject([
      { title: 'shop is slow: its thread pool is full of crypto', fault: 'slow-threads' },
    ]);
  });

  test.each([
    [0.9, 'shop is slow: similar (catalog.js:14) keeps the CPU busy'],
    [0.3, 'shop is slow: its own code keeps the CPU busy'],
  ])('a function with a share of %f of a busy event loop gives the title "%s"', (share, title) => {
    const hotFunction = { at: 'similar (catalog.js:14)', library: 'lodash', share };
    expect(slowDown({ cpuMs: 400 }, { hotFunction }).open).toMatchObject([
      { title, reason: expect.stringMatching(/hottest function is similar \(catalog.js:14\).*mostly in lodash/) },
    ]);
  });
});

describe('the caller', () => {
  test('a release whose time limit is below the usual duration is blamed, with its retries', () => {
    world.deploy('shop', '1.1.0');
    world.change('shop', { calls: () => [timedOut(11), timedOut(11), timedOut(11)] });
    world.run(40);
    expect(world.told).toMatchObject([
      {
        title: 'shop uses too short a timeout for HTTP server at prices.internal:80 on the new version 1.1.0',
        reason: expect.stringMatching(/^It gives up after about 11 ms, and these calls usually take 30 ms\./),
        advice: expect.stringMatching(/^Roll shop back to 1\.0\.0\. Raise the timeout/),
        cause: { kind: 'version', name: 'version 1.1.0 of shop' },
      },
    ]);
  });

  test('a caller whose time limit has run out before its calls begin is blamed in plain words', () => {
    world.change('shop', { calls: () => [timedOut(0.2)] });
    world.run(40);
    expect(world.open).toMatchObject([{ reason: expect.stringMatching(/^It gives up after less than 1 ms, and /) }]);
  });

  test('requests that a called service sees abandoned belong to the caller that gives up early', () => {
    const STOCK = 'http://stock:80';
    world.deploy('stock', '1.0.0');
    world.change('shop', { calls: () => [{ to: STOCK, ms: 400 }] });
    world.run(100);
    world.change('shop', { calls: () => [timedOut(200, { to: STOCK })] });
    world.change('stock', { ownFailure: () => ({ class: 'timeout', code: 'abandoned', via: '' }) });
    world.run(30);
    expect(world.open).toMatchObject([{ title: 'shop uses too short a timeout for stock' }]);
  });

  test('a caller that multiplies its queries is blamed while the server answers more than usual', () => {
    const query = (): Outcome => (world.random() < 0.4 ? timedOut(1000, { to: DB }) : { to: DB, ms: 300 });
    world.change('shop', { calls: () => Array.from({ length: 20 }, query) });
    world.run(200);
    expect(new Set(world.told.map(({ title }) => title))).toEqual(
      new Set(['shop is flooding PostgreSQL at db.internal:5432 with queries']),
    );
  });

  test('retries do not turn a frozen server into a fault of its caller', () => {
    world.change('shop', { calls: () => Array.from({ length: 20 }, () => timedOut(1000)) });
    world.run(40);
    expect(world.told).toMatchObject([{ title: 'HTTP server at prices.internal:80 is timing out' }]);
  });

  test.each([
    [true, 'shop: calls to HTTP server at prices.internal:80 are timing out on the new version 1.1.0', 'version'],
    [false, 'shop: calls to HTTP server at prices.internal:80 are timing out on the new version 1.1.0', 'unknown'],
  ])('timeouts that came with a release blame it only beside old members that work: %s', (keepsOld, title, kind) => {
    world.deploy('shop', '1.1.0', { keepsOld });
    world.change('shop', { calls: ({ tags }) => [tags['version'] === '1.1.0' ? timedOut(2000) : answered()] });
    world.run(30);
    expect(world.told).toMatchObject([{ title, cause: { kind } }]);
    expect(world.told[0]?.reason.includes('Muster cannot tell whether')).toBe(!keepsOld);
    expect(world.told[0]?.advice.includes('Roll shop back to 1.0.0.')).toBe(keepsOld);
  });

  test.each([
    [0, 'shop: since its restart, the TLS handshake with HTTP server at prices.internal:80 fails'],
    [15, 'HTTP server at prices.internal:80 fails the TLS handshake'],
  ])('a TLS handshake that begins to fail %i s after a restart gives the title "%s"', (seconds, title) => {
    world.deploy('shop', '1.0.0');
    world.run(seconds);
    world.change('shop', {
      calls: () => [{ to: API, ms: 5, step: 'tls', failure: { class: 'connect', code: 'EPROTO' } }],
    });
    world.run(30);
    expect(world.told).toMatchObject([{ title, advice: expect.stringContaining('TLS') }]);
  });

  test('a server that freezes after a release has worked with it is blamed', () => {
    world.deploy('shop', '1.1.0');
    world.run(15);
    world.change('shop', { calls: () => [timedOut(2000)] });
    world.run(30);
    expect(world.told).toMatchObject([{ key: 'dependency/prices.internal:80' }]);
  });
});

test('a server that answers most calls is said to fail only some, and their route is named', () => {
  let count = 0;
  world.change('shop', { perSecond: 20, calls: () => [++count % 3 === 0 ? timedOut(600) : answered()] });
  world.run(30);
  expect(world.open).toMatchObject([
    {
      title: 'HTTP server at prices.internal:80 is timing out on some calls',
      reason: expect.stringContaining(`Those that time out come from ${ROUTE}.`),
    },
  ]);
});

test.each([
  ['tax.internal', ['dependency/db.internal:5432', 'dependency/prices.internal:80']],
  ['tax.example.com', ['dependency/dns']],
])('two private names that fail are a fault of DNS unless a private name resolves: %s', (name, keys) => {
  const other = `http://${name}:80`;
  const failure = { class: 'connect', code: 'EAI_AGAIN' };
  world.change('shop', {
    calls: () => [answered(other), ...[DB, API].map((to) => ({ to, ms: 1, failure, step: 'lookup' }))],
    details: (to) => ({ isResolved: to === other }),
  });
  world.run(20);
  expect(world.open.map(({ key }) => key).sort()).toEqual(keys);
  expect(world.open[0]?.advice?.includes(`DNS itself works: it resolves ${name}.`)).toBe(keys.length === 2);
});

test.each([
  ['500', { key: 'service/billing', title: 'billing returns 500', cause: { kind: 'service', name: 'billing' } }],
  ['502', { key: 'service/shop', cause: { kind: 'unknown' } }],
])('the status %s of a member without an agent is its own problem unless a proxy sends it', (code, problem) => {
  world.add('billing', 1, { httpUrl: 'http://billing:80' });
  world.change('shop', { calls: () => [{ to: 'http://billing:80', ms: 5, failure: { class: 'remote', code } }] });
  world.run(20);
  expect(world.open).toMatchObject([problem]);
});

test("MySQL's code for a user's limits is not taken for a limit of connections alone", () => {
  const failure = { class: 'overload', code: 'ER_USER_LIMIT_REACHED' };
  world.change('shop', { calls: () => [{ to: 'mysql://db:3306', ms: 1, failure }] });
  world.run(15);
  expect(world.open).toMatchObject([
    { title: 'MySQL at db:3306 rejects a user who is at the limit of connections or queries' },
  ]);
});

describe('the impact', () => {
  const expired = { to: API, ms: 5, failure: { class: 'connect', code: 'CERT_HAS_EXPIRED' } };

  test('requests that meet a failing call and end in 400 page with the first message', () => {
    const error = {
      source: 'call',
      name: 'Error',
      via: API,
      isCallFailure: true,
      n: 0,
      refused: { n: 9, status: 400 },
    };
    const errors = { upMs: 1, spanMs: 5000, counts: [{ of: ROUTE, n: 0, errors: [error] }] };
    world.change('shop', { status: 400, calls: () => [expired], beat: () => ({ results: { errors } }) });
    world.run(15);
    expect(world.told).toMatchObject([
      {
        severity: 'critical',
        impact: `Requests to ${ROUTE} in shop that used to succeed now return 4xx.`,
      },
    ]);
  });

  test('a service whose members all stall pages, and is not called down', () => {
    world.set(['shop-1', 'shop-2'], 'SUSPECT', { kind: 'blocked', forMs: 700 }, { marks: ['damped'] });
    world.run(15);
    expect(world.told).toMatchObject([
      {
        title: '2 members of shop keep freezing',
        severity: 'critical',
        impact: 'Requests to shop wait during each freeze, and no other member can take them.',
      },
    ]);
  });

  test('4xx beside failing calls are mentioned even if the agent does not link them', () => {
    world.change('shop', { status: 400, calls: () => [expired] });
    world.run(15);
    expect(world.told).toMatchObject([{ impact: 'Some requests to shop return 4xx while its calls fail.' }]);
  });

  test.each([
    [1024, 'critical', 'New connections to shop are being reset. Muster cannot count those requests.'],
    [900, 'warning', 'shop is still serving, with less spare capacity.'],
  ])('%i of 1024 descriptors in use are a %s', (used, severity, impact) => {
    world.change('shop', { beat: () => ({ nearLimits: [{ resource: 'files', used, limit: 1024 }] }) });
    world.run(15);
    expect(world.told).toMatchObject([{ severity, impact }]);
  });
});
