import { Access, readTokens } from '@muster/service-host';
import { anyOf } from './caller.js';
import { whyNotAllowed } from './may-call.js';
import { TokenCallers } from './token-callers.js';

const [VIEWER, OPERATOR, AGENT] = ['the-token-of-a-viewer', 'the-token-of-an-operator', 'the-token-of-an-agent'];
const read = readTokens(`viewer ${VIEWER}\noperator ${OPERATOR}\nagent ${AGENT}`);
const tokens = read.kind === 'tokens' ? read.tokens : [];
const withTokens = new TokenCallers({ access: new Access({ tokens: () => tokens }), isLocal: true });
const open = new TokenCallers({ access: new Access({ tokens: () => null }), isLocal: true });
const openToOthers = new TokenCallers({ access: new Access({ tokens: () => null }), isLocal: false });
const bearer = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });

test.each([
  ['viewer', bearer(VIEWER), ['viewer']],
  ['operator', bearer(OPERATOR), ['operator']],
  ['agent, which signs nobody in', bearer(AGENT), undefined],
  ['stranger', bearer('a-token-nobody-knows'), undefined],
  ['nobody', { headers: {} }, undefined],
])('a caller with the token of a %s', (_, request, roles) => expect(withTokens.caller(request)?.roles).toEqual(roles));

test.each([
  ['a program on the machine', { host: '127.0.0.1:8080' }, 'local'],
  ['the same by name', { host: 'localhost:8080' }, 'local'],
  ['somebody behind a proxy on the machine', { host: '127.0.0.1:8080', 'x-forwarded-for': '10.0.0.9' }, undefined],
  ['a page under a name that leads here', { host: 'evil.example:8080' }, undefined],
])('without tokens, at a gateway for its machine alone, %s is %s', (_, headers, name) => {
  expect(open.caller({ headers })?.name).toBe(name);
  expect(openToOthers.caller({ headers })).toBeUndefined();
});

test('a token of ours does not go on to services; one of theirs does', () => {
  const headers = (token: string) => ['Accept', '*/*', 'authorization', `Bearer ${token}`, 'X', 'y'];
  expect(withTokens.withoutProof(headers(OPERATOR))).toEqual(['Accept', '*/*', 'X', 'y']);
  expect(withTokens.withoutProof(headers(AGENT))).toEqual(['Accept', '*/*', 'X', 'y']);
  expect(withTokens.withoutProof(headers('one-of-the-service'))).toEqual(headers('one-of-the-service'));
  expect(open.withoutProof(headers(OPERATOR))).toEqual(headers(OPERATOR));
});

test('of several ways to sign in, the first that knows the caller counts, and none lets its proof go on', async () => {
  const ada = { name: 'ada', roles: ['viewer' as const] };
  const people = {
    caller: () => Promise.resolve(ada),
    withoutProof: (headers: readonly string[]) => headers.filter((one) => one !== 'Cookie' && one !== 'sid=1'),
  };
  const both = anyOf([withTokens, people]);
  const request = (headers: object) => headers as Parameters<typeof both.caller>[0];
  expect(await both.caller(request(bearer(OPERATOR)))).toMatchObject({ roles: ['operator'] });
  expect(await both.caller(request({ headers: {} }))).toBe(ada);
  expect(both.withoutProof(['Authorization', `Bearer ${VIEWER}`, 'Cookie', 'sid=1', 'A', 'b'])).toEqual(['A', 'b']);
});

test.each([
  ['anyone', undefined, undefined],
  ['signed-in', undefined, 401],
  ['signed-in', 'viewer', undefined],
  ['viewer', 'viewer', undefined],
  ['viewer', 'operator', undefined],
  ['operator', 'viewer', 403],
  ['operator', 'operator', undefined],
] as const)('a route for %s, asked by %s: %s', (allow, role, statusCode) => {
  const caller = role === undefined ? undefined : { name: 'ada', roles: [role] };
  expect(whyNotAllowed(allow, caller)?.statusCode).toBe(statusCode);
});
