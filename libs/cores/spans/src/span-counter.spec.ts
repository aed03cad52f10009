import fc from 'fast-check';
import { type Attributes, type Draft, Program } from '../testing/program.js';
import { SPAN_LIMITS } from './limits.js';
import { Recent } from './recent.js';

const DB = 'postgres://db:5432';
const request = (status: number, more: Draft = {}): Draft => ({
  ...more,
  attributes: { 'http.method': 'GET', 'http.route': '/orders/<id>', 'http.status_code': status, ...more.attributes },
});
const query = (more: Draft = {}): Draft => ({
  kind: 'client',
  attributes: {
    'db.system': 'postgresql',
    'net.peer.name': 'db',
    'db.statement': "select a from orders where b = 'x'",
  },
  ...more,
});
const rpc = (attributes: Attributes, more: Draft = {}): Draft => ({
  kind: 'client',
  attributes: { 'rpc.system.name': 'grpc', 'rpc.method': 'shop.Prices/Get', ...attributes },
  ...more,
});
const message = (scope: string, more: Draft = {}): Draft => ({
  kind: 'consumer',
  scope,
  attributes: { 'messaging.system': 'kafka', 'messaging.operation': 'process', 'messaging.destination.name': 'paid' },
  ...more,
});
const MISSING_COLUMN = { type: 'psycopg2.errors.UndefinedColumn', message: 'column "a" does not exist\nLINE 1: x' };
const failuresOf = (program: Program) => program.beat().routes?.[0]?.failures;
const routesOf = (program: Program) => program.beat(10_000).durations?.filter(({ of }) => !of.includes('://')) ?? [];

test('old and new names of attributes give the same results', () => {
  const renamed: Draft = {
    attributes: { 'http.request.method': 'GET', 'http.route': '/orders/<id>', 'http.response.status_code': '200' },
    children: [
      query({
        attributes: {
          'db.system.name': 'postgresql',
          'server.address': 'DB',
          'server.port': 5432,
          'db.query.text': 'SELECT a FROM orders',
        },
      }),
    ],
  };
  const results = new Program().run(request(200, { children: [query()] })).beat(10_000);
  expect(results.operations?.targets).toMatchObject([
    { to: DB, top: [{ of: 'SELECT orders', route: 'GET /orders/<id>' }] },
  ]);
  expect(new Program().run(renamed).beat(10_000)).toEqual(results);
});

test('the results do not depend on how spans are batched, ordered within a batch, or repeated', () => {
  const calls = fc.array(fc.constantFrom(query(), query({ exception: MISSING_COLUMN })), { maxLength: 3 });
  const drafts = fc.tuple(fc.constantFrom(200, 400, 500), calls, fc.boolean()).map(([status, children, isNested]) => {
    return request(status, { children: isNested ? [{ kind: 'internal', children }] : children });
  });
  const countAll = (program: Program) => {
    const { count, failed, durations, calls: targets } = program.beat(5000);
    return { count, failed, durations, targets: targets?.map(({ to, n }) => [to, n]) };
  };
  fc.assert(
    fc.property(fc.array(drafts, { maxLength: 8 }), fc.integer({ min: 1, max: 9 }), (all, size) => {
      const program = new Program();
      const spans = all.flatMap((draft) => program.trace(draft));
      for (let at = 0; at < spans.length; at += size) {
        const batch = spans.slice(at, at + size).toReversed();
        program.export(batch).export(batch);
      }
      expect(countAll(program)).toEqual(countAll(new Program().run(...all)));
    }),
  );
});

test('whatever the attributes hold, the results are a valid part of a heartbeat', () => {
  const names = `http.method http.route http.status_code http.url http.target server.address server.port db.system
    db.statement db.operation db.sql.table rpc.system rpc.method rpc.grpc.status_code messaging.system error.type
    messaging.operation messaging.destination.name messaging.url`.split(/\s+/);
  const likely = [
    'GET',
    'grpc',
    'kafka',
    'process',
    'redis',
    'mongodb',
    'postgresql',
    'a.B/c',
    'http://h',
    'constructor',
  ];
  const text = fc.oneof(fc.constantFrom(...likely), fc.string({ unit: 'binary' }), fc.constant('a.Bb'.repeat(300)));
  const drafts = fc.record(
    {
      kind: fc.constantFrom('server', 'client', 'producer', 'consumer', 'internal'),
      attributes: fc.dictionary(fc.constantFrom(...names), fc.oneof(text, fc.nat(700), fc.double()), { minKeys: 8 }),
      ms: fc.oneof(fc.nat(100_000), fc.double()),
      exception: fc.record({ type: text, message: text, stacktrace: text }),
    },
    { requiredKeys: ['kind', 'attributes'] },
  );
  fc.assert(
    fc.property(drafts, fc.array(drafts), (parent, children) => {
      const program = new Program().run({ ...parent, children });
      expect(program.beat().count).toBeLessThanOrEqual(1 + children.length);
      program.beat(10_000);
    }),
    { numRuns: 300 },
  );
});

describe('failed work', () => {
  test('is linked to the call whose error it has thrown, and a missing column does not count against the server', () => {
    const failing = request(500, { exception: MISSING_COLUMN, children: [query({ exception: MISSING_COLUMN })] });
    const { routes, calls } = new Program().run(failing).beat();
    expect(routes?.[0]?.failures).toMatchObject({ class: 'schema', via: DB, code: '500' });
    expect(calls).toEqual([{ to: DB, n: 1, ms: 16 }]);
  });

  test('without a failed call does not claim that no call was at fault', () => {
    const failing = request(500, { exception: { type: 'KeyError', message: 'a' }, children: [query()] });
    const failures = failuresOf(new Program().run(failing));
    expect(failures?.class).toBe('bug');
    expect(failures).not.toHaveProperty('via');
  });

  test.each([
    ['psycopg2.OperationalError', 'connection to server at "10.0.0.5", port 5432 failed: Connection refused'],
    ['ConnectionRefusedError', "[Errno 111] Connect call failed ('10.0.0.5', 5432)"],
    ['org.postgresql.util.PSQLException', 'Connection to db:5432 refused. Check that the hostname is correct.'],
  ])('counts against the known server that %s could not reach, although that made no span', (type, text) => {
    const program = new Program().run(request(200, { children: [query()] }));
    const { routes, calls } = program.run(request(500, { exception: { type, message: text } })).beat();
    expect(routes?.[0]?.failures).toMatchObject({ class: 'connect', via: DB });
    expect(calls).toMatchObject([{ to: DB, failures: { code: 'ECONNREFUSED' } }]);
  });

  test.each([
    ['ConnectionRefusedError', "[Errno 111] Connect call failed ('10.0.0.5', 6379)"],
    ['ValueError', 'no product "connection refused 5432"'],
  ])('does not count against a known server if %s is about something else', (type, text) => {
    const program = new Program().run(request(200, { children: [query()] }));
    const { calls } = program.run(request(500, { exception: { type, message: text } })).beat();
    expect(calls?.[0]).not.toHaveProperty('failures');
  });

  test('on a refused gRPC call is linked to the server that has had that method before', () => {
    const good = rpc({ 'server.address': 'prices', 'server.port': 4300, 'rpc.response.status_code': 'OK' });
    const refused = rpc(
      { 'rpc.grpc.status_code': 14 },
      { statusMessage: 'dial tcp 10.0.0.5:4300: connection refused' },
    );
    const program = new Program().run(request(200, { children: [good] })).run(request(500, { children: [refused] }));
    expect(failuresOf(program)).toMatchObject({ class: 'connect', via: 'grpc://prices:4300' });
  });
});

describe('a request without a sound status', () => {
  const PANIC = { type: 'runtime.plainError', message: 'assignment to entry in nil map' };
  const countFailed = (draft: Draft, hasError: boolean): number => {
    const program = new Program();
    return program.export(program.trace(draft).map((span) => ({ ...span, hasError }))).beat().failed;
  };
  const [GO, DJANGO] = ['go.opentelemetry.io/contrib/otelhttp', 'opentelemetry.instrumentation.django'];

  test.each<[string, Draft, boolean, number]>([
    ['a panic without a status', request(0, { scope: GO, exception: PANIC }), false, 1],
    ['a panic beside the default status', request(200, { scope: GO, exception: PANIC }), false, 1],
    ['an error beside the default status', request(200, { exception: MISSING_COLUMN }), true, 1],
    ['a span that Django has left open', request(0, { scope: DJANGO }), false, 1],
    ['a recorded exception that was handled', request(200, { exception: MISSING_COLUMN }), false, 0],
    ['an exception that became a 403', request(403, { exception: { type: 'a.Denied', message: '' } }), true, 0],
    ['no status and no exception', request(0), false, 0],
  ])('has failed, or not, with %s', (_, draft, hasError, failed) => {
    expect(countFailed(draft, hasError)).toBe(failed);
  });

  test.each([
    ['/carts/ada', 'GET /carts/{id}'],
    ['/carts/new', 'GET /carts/new'],
    ['/carts/ada/items', 'GET /*'],
  ])('on %s, whose span Go has not named, counts for %s', (path, route) => {
    const ofGo = (name: string, given: string, more: Draft = {}): Draft => ({
      ...more,
      scope: GO,
      name,
      attributes: { 'http.method': 'GET', 'url.path': given },
    });
    const program = new Program(['/carts/new']).run(
      ofGo('GET /carts/{id}', '/carts/7'),
      ofGo('GET /carts/new', '/carts/new'),
    );
    expect(program.run(ofGo('GET', path, { exception: PANIC })).beat().routes).toMatchObject([{ route }]);
  });

  test('does not hide the later requests that Django puts below its span', () => {
    const later = request(200, { scope: DJANGO, kind: 'internal' });
    const results = new Program().run(request(0, { scope: DJANGO, children: [later, later] })).beat();
    expect(results).toMatchObject({ count: 3, failed: 1 });
  });
});

test.each([
  ['redis', 'redis.exceptions.ReadOnlyError', "You can't write against a read only replica.", 'READONLY'],
  ['redis', 'redis.exceptions.ResponseError', 'MISCONF Redis is configured to save RDB snapshots', 'MISCONF'],
  ['redis', 'redis.exceptions.ResponseError', 'WRONGTYPE Operation against a key', undefined],
  ['mysql', 'pymysql.err.OperationalError', "(1205, 'Lock wait timeout exceeded')", 'ER_LOCK_WAIT_TIMEOUT'],
  ['mysql', 'MySQLdb.IntegrityError', '(1062, "Duplicate entry \'(1205,\'")', undefined],
])('a call to %s with %s "%s" fails with the code %s', (system, type, text, code) => {
  const attributes = { 'db.system': system, 'net.peer.name': 'db' };
  const { calls } = new Program().run(query({ attributes, exception: { type, message: text } })).beat();
  expect(calls?.map(({ failures }) => failures?.code)).toEqual([code]);
});

test.each([
  ['shop.errors.SoldOut', [], 0],
  ['requests.exceptions.HTTPError', [], 1],
  ['ValueError', [], 1],
  ['shop.errors.SoldOut', [query({ exception: MISSING_COLUMN })], 1],
])('a task of the package shop that raises %s after the calls %j counts %d failures', (type, children, failed) => {
  const task = { attributes: { 'celery.task_name': 'shop.tasks.add' }, exception: { type, message: 'no' }, children };
  const [{ failed: counted = 0, refused = 0 } = {}] = routesOf(new Program().run({ kind: 'consumer', ...task }));
  expect([counted, refused]).toEqual([failed, 1 - failed]);
});

const outcomeOf = (draft: Draft): string => {
  const [{ failed, unknown, refused } = {}] = routesOf(new Program().run(draft));
  return (failed && 'failed') || (unknown && 'unknown') || (refused && 'refused') || 'succeeded';
};

test.each([
  [{ 'celery.task_name': 'a.b', 'celery.state': 'SUCCESS' }, 'succeeded'],
  [{ 'celery.task_name': 'a.b', 'celery.state': 'IGNORED' }, 'succeeded'],
  [{ 'celery.task_name': 'a.b', 'celery.state': 'FAILURE' }, 'refused'],
  [{ 'celery.task_name': 'a.b', 'celery.state': 'REJECTED' }, 'unknown'],
  [{ 'celery.task_name': 'a.b' }, 'failed'],
  [{ 'rq.job.function': 'a.b' }, 'succeeded'],
])('a task without an error, and with the attributes %j, counts as %s', (attributes, outcome) => {
  expect(outcomeOf({ kind: 'consumer', attributes })).toBe(outcome);
});

test.each([
  ['opentelemetry.instrumentation.flask', 'failed'],
  ['opentelemetry.instrumentation.fastapi', 'unknown'],
  ['shop.tracing', 'succeeded'],
])('a request of %s that ends without a status and without an error counts as %s', (scope, outcome) => {
  const attributes = { 'http.method': 'GET', 'http.route': '/orders' };
  expect([outcomeOf({ scope, attributes }), outcomeOf(request(200, { scope }))]).toEqual([outcome, 'succeeded']);
});

test.each([
  ['has let an exception pass', 0, 'opentelemetry/instrumentation/grpc/_server.py', 5, 'failed'],
  ['has let one pass in asyncio', 0, 'opentelemetry/instrumentation/grpc/_aio_server.py', 5, 'failed'],
  ['has caught and recorded one', 0, 'app/prices.py', 5, 'succeeded'],
  ['has aborted with INVALID_ARGUMENT', 3, 'opentelemetry/instrumentation/grpc/_server.py', 5, 'refused'],
  ['is cut off after streaming for long', 14, 'app/prices.py', 90_000, 'unknown'],
])("Python's gRPC handler that %s is judged by the status that was sent", (_how, status, file, ms, outcome) => {
  const exception = { type: 'KeyError', message: '1', stacktrace: `Traceback:\n  File "/${file}", line 1, in run\n` };
  expect(outcomeOf(rpc({ 'rpc.grpc.status_code': status }, { kind: 'server', exception, ms }))).toBe(outcome);
});

test.each([
  ['(?P<event>[^/]+)/$', '/<event>/'],
  [String.raw`api/^devices/(?P<pk>[^/.)]+)\.(?P<format>(json|csv))/?$`, '/api/devices/<pk>.<format>/'],
  [String.raw`^years/(\d{4})\Z`, '/years/<part>'],
  ['orders/<int:id>', '/orders/<int:id>'],
  ['GET /orders/{$}', '/orders/{$}'],
])('the route %s reads %s', (route, path) => {
  const draft = request(200, { attributes: { 'http.route': route } });
  expect(routesOf(new Program().run(draft))).toMatchObject([{ of: `GET ${path}` }]);
});

describe('the place and the class of an error', () => {
  const describeError = (type: string, stacktrace: string) =>
    failuresOf(new Program().run(request(500, { exception: { type, message: 'outer', stacktrace } })));

  test('in Python are those of the direct cause, and not of an error that was being handled', () => {
    const traceback = (file: string, raised: string): string =>
      `Traceback (most recent call last):\n  File "/app/${file}", line 7, in run\n    go()\n` +
      `  File "/venv/lib/python3.12/site-packages/lib.py", line 1, in go\n    raise\n${raised}\n`;
    const stacktrace = [
      traceback('cache.py', 'KeyError: 1'),
      '\nDuring handling of the above exception, another exception occurred:\n\n',
      traceback('tax.py', 'ZeroDivisionError: division by zero'),
      '\nThe above exception was the direct cause of the following exception:\n\n',
      traceback('api.py', 'app.Failed: outer'),
    ].join('');
    const error = 'ZeroDivisionError: division by zero';
    expect(describeError('app.Failed', stacktrace)).toMatchObject({ class: 'bug', error, at: 'run (tax.py:7)' });
  });

  test("in Java are those of the innermost cause, in the application's own frame", () => {
    const stacktrace = [
      'org.springframework.kafka.listener.ListenerExecutionFailedException: outer',
      '\tat org.springframework.kafka.Listener.invoke(Listener.java:3)',
      'Caused by: java.lang.NumberFormatException: bad',
      '\tat java.base/java.lang.Long.parseLong(Long.java:711)',
      '\tat shop.Billing.bill(Billing.java:12)',
    ].join('\n');
    expect(
      describeError('org.springframework.kafka.listener.ListenerExecutionFailedException', stacktrace),
    ).toMatchObject({
      error: 'NumberFormatException: bad',
      at: 'Billing.bill (Billing.java:12)',
    });
  });
});

test.each<[string, Draft]>([
  ['a health check', request(200, { attributes: { 'http.target': '/health' } })],
  ["Muster's own check", request(200, { attributes: { 'http.user_agent': 'muster-check' } })],
  ['a health check by gRPC', rpc({ 'rpc.method': 'grpc.health.v1.Health/Check' }, { kind: 'server' })],
  ['a span that comes late', request(500, { agoMs: SPAN_LIMITS.lateMs + 1 })],
  ['a message whose span cannot fail', message('opentelemetry.instrumentation.confluent_kafka')],
])('%s is not counted', (_, draft) => {
  expect(new Program().run(draft).beat(10_000)).toEqual({ count: 0, failed: 0 });
});

test('messages count once their instrumentation is known to show failures, or has shown one', () => {
  expect(routesOf(new Program().run(message('io.opentelemetry.spring-kafka-2.7')))).toMatchObject([
    { of: 'handler of topic paid', n: '1' },
  ]);
  const program = new Program()
    .run(message('own'))
    .run(message('own', { statusMessage: 'bad' }))
    .run(message('own'));
  expect(routesOf(program)).toMatchObject([{ n: '1', failed: 1 }]);
  expect(program.coverage.listEvidence(0)).not.toContain('handler-failures');
});

test('a request or a call counts once if two libraries make a span of it', () => {
  const { count, calls } = new Program()
    .run(request(200, { children: [request(200, { children: [query({ children: [query()] })] })] }))
    .beat();
  expect([count, calls?.[0]?.n]).toEqual([1, 1]);
});

test.each([
  ['go.opentelemetry.io/contrib/otelhttp', 'GET /carts/{id}', '/carts/ada', 'GET /carts/{id}'],
  ['go.opentelemetry.io/contrib/otelhttp', 'GET /prices', '/prices', 'GET /prices'],
  ['go.opentelemetry.io/contrib/otelhttp', 'GET /carts/ada', '/carts/ada', 'GET /*'],
  ['go.opentelemetry.io/contrib/otelhttp', 'GET /carts/{ada}', '/carts/{ada}', 'GET /*'],
  ['opentelemetry.instrumentation.flask', 'GET /carts/{ada}', '/carts/ada', 'GET /*'],
])('a span of %s with the name %s and the path %s has the route %s', (scope, name, path, of) => {
  const draft = { scope, name, attributes: { 'http.method': 'GET', 'url.path': path, 'http.status_code': 200 } };
  expect(routesOf(new Program(['/prices']).run(draft))).toMatchObject([{ of }]);
});

test('of the requests that end together after a stall only one is timed, while a lasting slowdown is timed', () => {
  const program = new Program().run(request(200));
  program.nowMs += 45_000;
  program.run(...Array.from({ length: 40 }, (_, at) => request(200, { ms: 44_000 - at * 1000, agoMs: 40 - at })));
  expect(routesOf(program)).toMatchObject([{ untimed: 39 }]);

  const slow = new Program();
  for (let second = 0; second < 60; second += 1, slow.nowMs += 1000) slow.run(request(200, { ms: 12_000 }));
  expect(routesOf(slow)).toMatchObject([{ untimed: 11, ms: 49 * 12_000 }]);
});

test.each([
  ['', true],
  ['ot=th:0', true],
  ['vendor=1,ot=rv:ab;th:c', false],
])('with the trace state "%s", the claim that all work is counted is %s', (traceState, isComplete) => {
  const { coverage } = new Program().run(request(200, { traceState }));
  expect(coverage.listEvidence(0)).toEqual(isComplete ? ['work', 'full-counts'] : ['work']);
});

test('a table of recent values keeps the latest ones, and never more than twice its limit', () => {
  const recent = new Recent<number>({ count: 10, ms: Infinity });
  for (let at = 0; at < 100; at += 1) {
    recent.set(String(at), at, 0);
    expect(recent.size).toBeLessThanOrEqual(20);
    expect(recent.get(String(Math.max(0, at - 9)))).toBeDefined();
  }
});
