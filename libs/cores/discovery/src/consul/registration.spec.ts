import { checkSchema, nodeIdSchema, registrationSchema, serviceSchema, tagsSchema } from '@muster/contracts';
import { goDurationMs } from './duration.js';
import { InvalidBody } from './fields.js';
import { nodeIdOf, serviceNamed } from './names.js';
import { readCheck, readReport, readService } from './registration.js';

const CALLER = '10.0.0.7';
/** As it arrives at a coordinator. */
const taken = (body: unknown, caller = CALLER) =>
  registrationSchema.parse(JSON.parse(JSON.stringify(readService(body, caller))));
const withCheck = (Check: object): object => ({ Name: 'web', Check });

const SPRING = {
  ID: 'Orders-8080',
  Name: 'Orders',
  Tags: [],
  Address: 'orders.internal',
  Meta: { secure: 'false', zone: 'b' },
  Port: 8080,
  EnableTagOverride: null,
  Check: { Script: null, Interval: '10s', TTL: null, HTTP: 'http://orders.internal:8080/actuator/health', Header: {} },
};
const PYTHON = {
  name: 'web_app',
  port: 8000,
  tags: ['version=2', 'blue'],
  enabletagoverride: false,
  checks: [
    { ttl: '30s', DeregisterCriticalServiceAfter: '5m' },
    { grpc: 'localhost:9000/shop.Cart', grpc_use_tls: true, interval: '5s', DeregisterCriticalServiceAfter: '10s' },
  ],
};
const NODE = {
  Name: 'api',
  ID: 'api-1',
  Address: '127.0.0.1',
  Port: 443,
  Meta: { secure: 'true' },
  Check: {
    HTTP: 'https://localhost/up',
    Interval: '1m30s',
    Timeout: '2s',
    TLSSkipVerify: true,
    Header: { A: ['b', 'c'] },
  },
};
const GO = {
  Name: 'job',
  Kind: '',
  Tags: null,
  Check: { Args: [], TTL: '15s', Timeout: '0s', Status: 'passing' },
  Checks: null,
};

test('the body of Spring Cloud Consul is taken', () => {
  expect(taken(SPRING)).toMatchObject({
    nodeId: 'Orders-8080-orders.internal',
    service: 'orders',
    address: 'http://orders.internal:8080',
    zone: 'b',
    checks: [
      { id: 'service:Orders-8080', url: SPRING.Check.HTTP, intervalMs: 10_000, timeoutMs: 10_000, verifyTls: true },
    ],
    consul: {
      id: 'Orders-8080',
      name: 'Orders',
      host: 'orders.internal',
      port: 8080,
      meta: SPRING.Meta,
      caller: CALLER,
    },
  });
});

test('the body of py-consul is taken', () => {
  expect(taken(PYTHON)).toMatchObject({
    nodeId: 'web_app-10.0.0.7',
    service: 'web-app',
    address: 'http://10.0.0.7:8000',
    tags: { version: '2', blue: '' },
    removeAfterMs: 60_000,
    checks: [
      { id: 'service:web_app:1', ttlMs: 30_000, isPassing: false },
      { id: 'service:web_app:2', url: 'grpcs://10.0.0.7:9000/shop.Cart', intervalMs: 5000 },
    ],
  });
});

test('the bodies of the clients for Node and Go are taken', () => {
  expect(taken(NODE)).toMatchObject({
    address: 'https://10.0.0.7:443',
    checks: [
      { url: 'https://10.0.0.7/up', intervalMs: 90_000, timeoutMs: 2000, verifyTls: false, headers: { A: 'b, c' } },
    ],
  });
  expect(taken(GO)).toMatchObject({ checks: [{ ttlMs: 15_000, isPassing: true }] });
  expect(taken(GO).address).toBeUndefined();
});

test.each([
  [{ TCP: ':81' }, CALLER, 'tcp://10.0.0.7:81'],
  [{ TCP: '[::1]:81' }, CALLER, 'tcp://10.0.0.7:81'],
  [{ TCP: '0.0.0.0:81' }, 'fd00::7', 'tcp://[fd00::7]:81'],
  [{ TCP: '127.0.0.2:81' }, '127.0.0.1', 'tcp://127.0.0.2:81'],
  [{ TCP: '[fd00::9]:81' }, CALLER, 'tcp://[fd00::9]:81'],
  [{ HTTP: 'http://me:word@LOCALHOST:81/a?b=localhost' }, CALLER, 'http://me:word@10.0.0.7:81/a?b=localhost'],
  [{ HTTP: 'http://localhost.example/' }, CALLER, 'http://localhost.example/'],
])('the check %j from %s goes to %s', (check, caller, url) => {
  expect(taken(withCheck({ ...check, Interval: '1s' }), caller).checks[0]?.url).toBe(url);
});

test.each([
  [
    { Interval: '100ms', Timeout: '5m' },
    { intervalMs: 1000, timeoutMs: 60_000 },
  ],
  [
    { Interval: 2e9, Timeout: '0' },
    { intervalMs: 2000, timeoutMs: 10_000 },
  ],
  [
    { Interval: '1s', success_before_passing: 2, FailuresBeforeCritical: '3' },
    { passesMin: 2, failuresMin: 3 },
  ],
])('%j becomes %j', (given, check) => {
  expect(taken(withCheck({ TCP: 'db:1', ...given })).checks).toMatchObject([check]);
});

test('Meta wins over Tags, and what does not fit into tags is still read back', () => {
  const Tags = ['a=1', 'rule=Host(x)=y', '__proto__=1', `long=${'x'.repeat(300)}`];
  const { tags, consul } = taken({ Name: 'web', Tags, Meta: { a: '2' } });
  expect([tags, consul?.tags]).toEqual([{ a: '2', rule: 'Host(x)=y' }, Tags]);
});

test.each([
  ['the body must be a JSON object', []],
  ['Name is missing', { Name: '' }],
  ['Port is -1: give it a whole number', { Name: 'web', Port: -1 }],
  ['give it a list of strings', { Name: 'web', Tags: [1] }],
  ['Meta must be an object of strings', { Name: 'web', Meta: { a: 1 } }],
  ['no service mesh', { Name: 'web', Kind: 'connect-proxy' }],
  ['Args is set, and Muster runs no scripts', withCheck({ args: ['true'], TTL: '5s' })],
  ['needs one of HTTP, TCP, GRPC and TTL', withCheck({ UDP: 'db:1', Interval: '1s' })],
  ['Interval is missing', withCheck({ TCP: 'db:1' })],
  ['Interval is "10": give it a time such as 10s', withCheck({ TCP: 'db:1', Interval: '10' })],
  ['a check must change nothing', withCheck({ HTTP: 'http://db', Interval: '1s', Method: 'post' })],
])('a body is refused: %s', (message, body) => {
  expect(() => readService(body, CALLER)).toThrow(message);
});

test('a deeply nested value is refused like any other', () => {
  const body: unknown = JSON.parse(`{"Name":${'['.repeat(30_000)}${']'.repeat(30_000)}}`);
  expect(() => readService(body, CALLER)).toThrow(InvalidBody);
});

test('a check of its own names its service', () => {
  const { id, add } = readCheck({ name: 'disk', serviceid: 'web', ttl: '5s' }, CALLER);
  expect([id, checkSchema.parse(add)]).toMatchObject(['web', { id: 'disk', name: 'disk', ttlMs: 5000 }]);
  expect(() => readCheck({ Name: 'disk', TTL: '5s' }, CALLER)).toThrow('ServiceID is missing');
});

test('a report has one of three states, and a short note', () => {
  expect(readReport({ Status: 'critical', Output: 'x'.repeat(999) })).toEqual({
    status: 'failing',
    note: 'x'.repeat(256),
  });
  expect(() => readReport({ Status: 'constructor' })).toThrow('Status must be');
});

test.each<[string, number | null]>([
  ['10s', 10_000],
  ['1h2m3.5s', 3_723_500],
  ['250ms', 250],
  ['2000µs', 2],
  ['.5s', 500],
  ['0', 0],
  ...['', '10', 's', '.s', '-1s', '1 s', '1d'].map((text): [string, null] => [text, null]),
])('the duration "%s" has %s ms', (text, ms) => {
  expect(goDurationMs(text)).toBe(ms);
});

test.each([
  ['Order_Service', 'order-service'],
  ['3scale', 's-3scale'],
  ['x'.repeat(99), 'x'.repeat(63)],
])('the service %s is named %s', (name, wanted) => {
  expect(serviceNamed(name)).toBe(wanted);
});

test('ids that differ only in forbidden characters, or late, give different valid node ids', () => {
  const ids = ['a-b', 'a:b', 'a/b', '::', '日本', `${'x'.repeat(200)}1`, `${'x'.repeat(200)}2`];
  const names = ['host', 'fd00::1'].flatMap((host) => ids.map((id) => nodeIdSchema.parse(nodeIdOf(id, host))));
  expect(new Set(names).size).toBe(ids.length * 2);
});

test('a damaged body is refused, or gives valid names and tags', () => {
  let state = 30;
  const draw = (bound: number): number =>
    Math.floor(((state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32) * bound);
  const odd = [
    null,
    '',
    true,
    -1,
    0.5,
    1e300,
    '\ud800',
    '$&',
    '://',
    '[',
    'é'.repeat(600),
    [],
    [null],
    [[]],
    {},
    { a: {} },
  ];
  const damaged = (value: unknown): unknown => {
    if (draw(12) === 0) return odd[draw(odd.length)];
    if (Array.isArray(value)) return value.map(damaged);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, damaged(one)]));
  };
  const counts = { taken: 0, refused: 0 };
  for (let run = 0; run < 5000; run++) {
    try {
      const { nodeId, service, tags } = readService(damaged([SPRING, PYTHON, NODE, GO][run % 4]), CALLER);
      nodeIdSchema.parse(nodeId);
      serviceSchema.parse(service);
      tagsSchema.parse(tags);
      counts.taken += 1;
    } catch (error) {
      if (!(error instanceof InvalidBody)) throw error;
      counts.refused += 1;
    }
  }
  expect(Math.min(counts.taken, counts.refused)).toBeGreaterThan(1000);
});
