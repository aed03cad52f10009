import { merged, personOf } from './claims.js';

const settings = { groupsClaim: 'groups', operators: ['admins', 'ada@example.com'], viewers: ['staff', 'sub:7'] };

test.each([
  [
    'a group of operators',
    { sub: '1', preferred_username: 'ada', groups: ['staff', 'admins'] },
    { name: 'ada (1)', role: 'operator' },
  ],
  [
    'a verified address',
    { sub: '1', email: 'ada@example.com', email_verified: true },
    { name: 'ada@example.com', role: 'operator' },
  ],
  ['an address that anybody could claim', { sub: '1', email: 'ada@example.com' }, null],
  ['a group of viewers', { sub: '1', groups: 'staff' }, { name: '1', role: 'viewer' }],
  ['a subject', { sub: '7' }, { name: '7', role: 'viewer' }],
  ['a subject that is called like a group', { sub: 'admins' }, null],
  ['no list that names him', { sub: '2', groups: ['guests', 3, null] }, null],
])('somebody with %s is let in as such', (_, claims, person) => expect(personOf(claims, settings)).toEqual(person));

test('everybody whom the provider knows may read only where that was said', () => {
  expect(personOf({ sub: '9' }, { ...settings, viewers: ['*'] })).toEqual({ name: '9', role: 'viewer' });
  expect(personOf({ sub: '9' }, { ...settings, viewers: [], operators: ['*'] })).toBeNull();
  expect(personOf({}, { ...settings, viewers: ['*'] })).toBeNull();
});

test.each([
  ["Keycloak's roles", 'realm_access.roles', { realm_access: { roles: ['admins'] } }, 'operator'],
  [
    'roles of a client with dots',
    'resource_access.a.b.roles',
    { resource_access: { 'a.b': { roles: ['admins'] } } },
    'operator',
  ],
  ['a claim named by a URL', 'https://example.com/roles', { 'https://example.com/roles': ['admins'] }, 'operator'],
  ['a group as a path', 'groups', { groups: ['/admins'] }, 'operator'],
  ['a subgroup of that name', 'groups', { groups: ['/guests/admins'] }, undefined],
  ['an address with capitals', 'groups', { email: 'Ada@Example.com', email_verified: true }, 'operator'],
  ['a flag as text', 'groups', { email: 'ada@example.com', email_verified: 'true' }, 'operator'],
  ['the text false', 'groups', { email: 'ada@example.com', email_verified: 'false' }, undefined],
  ["Entra ID's flag", 'groups', { email: 'ada@example.com', xms_edov: true }, 'operator'],
])('%s', (_, groupsClaim, claims, role) =>
  expect(personOf({ sub: '1', ...claims }, { ...settings, groupsClaim })?.role).toBe(role),
);

test('an address never borrows its verification from another one', () => {
  const idToken = { sub: '1', email: 'ada@example.com' };
  expect(personOf(merged(idToken, { email: 'eve@example.com', email_verified: true }), settings)).toBeNull();
  expect(personOf(merged(idToken, { email_verified: true }), settings)).toBeNull();
});

describe('at Google', () => {
  const rules = { groupsClaim: 'groups', operators: ['Ada@Example.com', 'bob@gmail.com'], viewers: ['*'] };
  const account = (email: string, hd?: string) => ({
    iss: 'https://accounts.google.com',
    sub: '9',
    email,
    email_verified: true,
    hd,
  });

  test.each([
    ['a colleague of a listed person', account('grace@example.com', 'example.com'), 'viewer'],
    ['a listed private account', account('bob@gmail.com'), 'operator'],
    ['another private account', account('eve@gmail.com'), undefined],
    ["a private account with the company's address", account('eve@example.com'), undefined],
    ['another Workspace', account('eve@other.example', 'other.example'), undefined],
    ['a Workspace whose domain only ends alike', account('eve@ample.com', 'ample.com'), undefined],
  ])('with `*`, %s has the right role', (_, claims, role) => expect(personOf(claims, rules)?.role).toBe(role));

  test('`hd:` names a further Workspace, and means nothing at another provider', () => {
    const claims = account('grace@other.example', 'other.example');
    const further = { ...rules, viewers: ['hd:Other.example'] };
    expect(personOf(claims, further)?.role).toBe('viewer');
    expect(personOf({ ...claims, iss: 'https://id.example.com' }, further)).toBeNull();
  });
});
