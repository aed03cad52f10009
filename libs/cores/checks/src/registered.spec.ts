import { checkedSchema, REGISTRATION_BODIES, smallBeatSchema } from '@muster/contracts';
import { registered } from '../testing/members.js';

test.each([
  ['host:8000', 'tcp://host:8000', 'http://host:8000', {}],
  ['http://host/app', 'tcp://host:80', 'http://host/app', {}],
  ['https://user:secret@host', 'tcp://host:443', 'https://host', {}],
  ['http://[fd00::1]', 'tcp://[fd00::1]:80', 'http://[fd00::1]', {}],
  ['tcp://db:5432', 'tcp://db:5432', null, { 'rpc-url': 'tcp://db:5432' }],
])('a member at %s without a check is checked at %s', (address, url, httpUrl, tags) => {
  const { profile, checked } = registered('a', { address });
  expect([profile.httpUrl, profile.tags, checked.checks]).toEqual([
    httpUrl,
    tags,
    [{ name: 'tcp', url, everyMs: 5000 }],
  ]);
});

test('a member without address and checks gets no check', () => {
  expect(registered('a', { address: undefined }).registration.checks).toEqual([]);
});

test.each([
  [[{ url: 'https://h' }, { url: 'http://h' }, { url: 'grpcs://h:1' }, { ttlMs: 1000 }], 'http http-2 grpc ttl'],
  [['a-2', 'a', 'a'].map((name) => ({ name, ttlMs: 1000 })), 'a-2 a a-3'],
  [[1, 2].map(() => ({ name: 'n'.repeat(64), ttlMs: 1000 })), `${'n'.repeat(64)} ${'n'.repeat(62)}-2`],
])('each check gets a name of its own: %#', (checks, names) => {
  const { checked } = registered('a', { checks });
  expect(checkedSchema.parse(checked).checks.map(({ name }) => name)).toEqual(names.split(' '));
});

test('readers see no password, query or header of a check', () => {
  const check = { url: 'http://user:se@cret@host/up?key=secret', headers: { authorization: 'secret' } };
  const { checked, registration } = registered('a', { checks: [check] });
  expect(checked).toEqual({ source: 'api', checks: [{ name: 'http', url: 'http://host/up', everyMs: 5000 }] });
  expect(registration.checks).toMatchObject([check]);
});

test.each([
  ['tcp://db:1', 31, true],
  ['tcp://db:1', 32, false],
  ['http://db:1', 32, true],
])(
  'an address that becomes a tag counts towards the limit: %s with %i tags is taken: %s',
  (address, count, isTaken) => {
    const tags = Object.fromEntries(Array.from({ length: count }, (_, at) => [`tag${at}`, '']));
    const given = { nodeId: 'a', service: 'db', address, tags };
    expect([REGISTRATION_BODIES.register, smallBeatSchema].map((schema) => schema.safeParse(given).success)).toEqual([
      isTaken,
      isTaken,
    ]);
  },
);
