import type { Member } from '@muster/membership';
import { clusterOf, memberOf, registered, unchecked } from '../testing/members.js';
import { findRegistered } from './lookup.js';

const replica = (id: string, host: string, caller = host): Member =>
  memberOf(
    registered(`${id}-${host}`, {
      checks: [{ id: `service:${id}`, ttlMs: 1000 }],
      consul: { id, name: id, host, port: 80, tags: [], meta: {}, caller },
    }),
  );
const members = clusterOf(
  replica('web', 'a'),
  replica('web', 'b'),
  replica('db', 'c', 'admin'),
  ...['d', 'e', 'f', 'g'].map((host) => replica('api', host, 'proxy')),
  memberOf(registered('plain')),
  unchecked('agent'),
);

test.each([
  [{ caller: 'a', id: 'web' }, 'web-a', undefined],
  [{ caller: 'b', id: 'web' }, 'web-b', undefined],
  [{ caller: 'b', check: 'service:web' }, 'web-b', 'ttl'],
  [{ caller: 'admin', id: 'db' }, 'db-c', undefined],
  [{ caller: 'c', id: 'db' }, 'db-c', undefined],
  [{ caller: 'a', id: 'web-b' }, 'web-b', undefined],
  [{ nodeId: 'plain', check: 'tcp' }, 'plain', 'tcp'],
])('%j means %s', (target, nodeId, check) => {
  const found = findRegistered(target, members);
  expect(found.kind === 'found' && [found.registered.nodeId, found.check?.name]).toEqual([nodeId, check]);
});

test.each([
  [{ caller: 'x', id: 'web' }, 'unknown', 'not registered from x, but as web-a, web-b: give that name'],
  [{ caller: 'x', id: 'db' }, 'unknown', 'not registered from x, but as db-c'],
  [{ caller: 'a', check: 'service:db' }, 'unknown', "the check 'service:db' was not registered from a"],
  [{ caller: 'proxy', id: 'api' }, 'ambiguous', 'for api-d, api-e, api-f and 1 more'],
  [{ caller: 'a', id: 'plain' }, 'unknown', "no member 'plain' is registered"],
  [{ nodeId: 'agent' }, 'unknown', "no member 'agent' is registered"],
  [{ nodeId: 'plain', check: 'http' }, 'unknown', "no check 'http' is registered"],
])('%j is %s', (target, kind, reason) => {
  expect(findRegistered(target, members)).toEqual({ kind, reason: expect.stringContaining(reason) });
});

test('it returns the registration as it was made', () => {
  expect(findRegistered({ nodeId: 'plain' }, members)).toEqual({ kind: 'found', registered: registered('plain') });
});
