/**
 * Tests trouble that begins with a restart. Messages must say what has changed, and who is to blame for a bad address.
 *
 * @slow
 */
import type { CallReport, Environment, ExitReport, Failures } from '@muster/contracts';
import { TimedWorld } from '../testing/timed-world.js';
import { World } from '../testing/world.js';
import { withoutTexts } from '../src/recording/without-texts.js';

const [CACHE, LOCAL] = ['redis://cache:6379', 'redis://127.0.0.1:6379'];
const USUAL: Environment = { node: '22.1.0', libraries: 'express@5.1.0 pg@8.1.0', variables: 'KEY+ PORT REDIS_URL' };
const LOST = { variables: 'KEY+ PORT' };
const REFUSED = { failed: 20, streak: 20, streakMs: 5000, lastMs: 0, code: 'ECONNREFUSED', class: 'connect' };
const BUG = { ...REFUSED, code: '500', class: 'bug', via: '', error: 'TypeError: no rate' };
const works = (to: string): CallReport => ({ to, n: 20, ms: 1 });
const fails = (to: string, more: Partial<Failures> = {}): CallReport => ({
  ...works(to),
  failures: { ...REFUSED, ...more },
});

let world: World;
let incarnation = 100;

function report(nodeId: string, call: CallReport, ofRoute?: Failures): void {
  const failures = ofRoute ?? (call.failures && { ...call.failures, via: call.to });
  const routes = failures ? [{ route: 'GET /a', n: 20, failures }] : [];
  world.report(nodeId, { results: { count: 0, failed: 0, calls: [call], routes } });
}

function start(nodeId: string, changed: Partial<Environment> = {}): void {
  world.set(nodeId, 'HEALTHY', undefined, { incarnation: ++incarnation, tags: { version: '1' } });
  world.report(nodeId, { seq: 1, environment: { ...USUAL, ...changed } });
  world.run(1);
}

function restart(call: CallReport, changed: Partial<Environment> = {}, ofRoute?: Failures, seconds = 10): void {
  start('billing-1', changed);
  report('billing-1', call, ofRoute);
  world.run(seconds);
}

function crash(nodeId: string, variables: string, more: Partial<ExitReport> = {}): void {
  const identity = { nodeId, service: 'billing', incarnation: ++incarnation, environment: { ...USUAL, variables } };
  world.take({
    kind: 'exit',
    nowMs: world.nowUnixMs,
    exit: { ...identity, cause: 'exit', code: 1, isAtStart: true, ...more },
  });
}

function beginWith(call: CallReport): void {
  world = new World();
  world.add('billing', 1);
  restart(call, {}, undefined, 150);
}

const keys = (): string[] => world.open.map(({ key }) => key).sort();
const changes = (): (string | undefined)[] =>
  world.open.map(({ reason }) => /What changed.*? ago: (.*)/.exec(reason)?.[1]);

beforeEach(() => beginWith(works(CACHE)));

describe('a service that cannot reach a new address', () => {
  test('a service that cannot reach a new address is the cause, also for its callers', () => {
    world.add('web', 1);
    restart(fails(LOCAL), LOST);
    report('web-1', fails('http://billing:80', { class: 'remote', code: '500' }));
    world.run(30);
    expect(world.open).toMatchObject([
      {
        key: 'service/billing',
        severity: 'critical',
        title: 'billing cannot reach Redis at localhost:6379 since its restart',
        reason: expect.stringContaining(
          '40 s ago, it called Redis at cache:6379. The version is the same; REDIS_URL is no longer set.',
        ),
        affected: [{ name: 'web', through: 'service/billing' }],
      },
    ]);
  });

  test.each([
    ['the setting is mended', () => restart(works(CACHE))],
    ['a server starts there', () => report('billing-1', { ...fails(LOCAL, { streak: 0 }), n: 25 })],
  ])(
    'a service that cannot reach a new address has one problem through an election, a restart and a quiet time, until %s',
    (_, mend) => {
      restart(fails(LOCAL), LOST, undefined, 200);
      world.elect();
      restart(fails(LOCAL), LOST);
      world.report('billing-1', {
        results: {
          count: 0,
          failed: 0,
          calls: [{ ...fails(LOCAL, { failed: 0, lastMs: 60_000, streakMs: 90_000 }), n: 0 }],
        },
      });
      world.run(40);
      expect(keys()).toEqual(['service/billing']);
      mend();
      world.run(8);
      report('billing-1', works(LOCAL));
      world.run(90);
      expect(world.sent).toEqual(['opened service/billing', 'closed service/billing']);
    },
  );

  test('a service that cannot reach a new address is the cause when its new pods crash on it at start', () => {
    for (const nodeId of ['pod-a', 'pod-b']) crash(nodeId, 'PORT', { class: 'connect', via: 'tcp://127.0.0.1:6379' });
    world.run(10);
    expect(world.open).toMatchObject([
      { key: 'service/billing', reason: expect.stringMatching(/cache:6379.* REDIS_URL is no longer set/) },
    ]);
  });
});

describe('the server stays the cause', () => {
  test('the server stays the cause if it was called before the restart', () => {
    restart(fails(CACHE), LOST);
    expect(keys()).toEqual(['dependency/cache:6379']);
  });

  test.each([CACHE, 'redis://other-seed:6379'])(
    'the server stays the cause if %s had failed before the restart',
    (to) => {
      beginWith(fails(to));
      restart(fails(CACHE));
      expect(keys()).toEqual(['dependency/cache:6379']);
    },
  );

  test('the server stays the cause if it has answered since the restart', () => {
    restart({ ...works(LOCAL), n: 0 });
    for (const call of [works(LOCAL), fails(LOCAL)]) {
      report('billing-1', call);
      world.run(5);
    }
    expect(keys()).toEqual(['dependency/localhost:6379']);
  });

  test.each([fails(LOCAL), { ...works(LOCAL), n: 0 }])(
    'if another service uses it, and has no answer either',
    (call) => {
      report(world.add('web', 1)[0]!, call);
      restart(fails(LOCAL));
      expect(keys()).toEqual(['dependency/localhost:6379']);
    },
  );

  test.each([
    ['refuses the login', fails('redis://new:443', { class: 'auth' })],
    ['may be the receiver of a webhook', fails('https://new:443')],
  ])('the server stays the cause if it %s', (_, call) => {
    restart(call);
    expect(keys()).toEqual(['dependency/new:443']);
  });
});

test.each<[Partial<Environment>, string | undefined]>([
  [{}, undefined],
  [{ variables: undefined, libraries: 'knex@3.0.0' }, undefined],
  [{ variables: 'PORT', isTruncated: true }, 'KEY is no longer set'],
  [{ variables: 'A B KEY PORT' }, 'REDIS_URL is no longer set; A and B are newly set'],
  [{ variables: 'KEY PORT REDIS_URL error_file exec_interpreter node_version script' }, undefined],
  [{ variables: 'KEY PORT REDIS_URL exec_interpreter http_proxy script' }, 'http_proxy is newly set'],
  [{ variables: 'KEY PORT REDIS_URL script' }, 'script is newly set'],
  [{ node: '24.2.0', libraries: 'pg@8.2.0' }, 'Node went from 22.1.0 to 24.2.0; pg went from 8.1.0 to 8.2.0'],
])('the message about a bug after a restart with %j says: %s', (changed, text) => {
  restart(works(CACHE), changed, BUG);
  world.run(200);
  expect(changes()).toEqual([text && `${text}; the version is the same.`]);
});

test('trouble long after a restart is not put down to it', () => {
  restart(works(CACHE), LOST, undefined, 200);
  report('billing-1', works(CACHE), BUG);
  world.run(10);
  expect(changes()).toEqual([undefined]);
});

test('a new pod is compared with the old ones, also forgotten ones, and not with the pod just before it', () => {
  world.add('billing', 2);
  start('billing-2', LOST);
  report('billing-2', works(LOCAL));
  world.run(30);
  start('billing-3', LOST);
  world.forget('billing-1');
  report('billing-3', works(LOCAL), BUG);
  world.run(10);
  expect(changes()).toEqual([
    expect.stringMatching(/^it calls Redis at localhost:6379 instead of cache:6379; REDIS_URL is no/),
  ]);
});

test.each([
  ['before', 'PORT', 'REDIS_URL is no longer set.'],
  ['after', 'PORT+ REDIS_URL', 'KEY is no longer set.'],
])(
  'a pod that keeps crashing at start, %s it loads its .env file, is told with what it lacks',
  (_, variables, text) => {
    for (let round = 0; round < 6; round++) {
      crash('pod-a', variables);
      world.run(30);
    }
    expect(changes()).toEqual([text]);
  },
);

test('the message about a slowdown that begins with a start says what changed', () => {
  const timed = (world = new TimedWorld());
  timed.programs['billing'] = { perSecond: 5, piece: (nodeId) => ({ idleMs: nodeId === 'billing-1' ? 20 : 900 }) };
  timed.environment = USUAL;
  timed.start('billing', 1);
  timed.run(120);
  timed.stop('billing-1');
  timed.environment = { ...USUAL, ...LOST };
  timed.start('billing', 1);
  timed.run(90);
  expect(changes()).toEqual(['REDIS_URL is no longer set.']);
});

test('a recording without texts has no names of variables', () => {
  const line = withoutTexts({ kind: 'exit', nowMs: 0, exit: { environment: USUAL } as ExitReport });
  expect(line).toEqual({ kind: 'exit', nowMs: 0, exit: { environment: { ...USUAL, variables: undefined } } });
});
