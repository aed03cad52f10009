import { passFor } from '@muster/config';
import { Access } from './access.js';
import { readTokens } from './tokens.js';

const TOKEN = 'a-token-of-this-test';

function accessWith(words: string, ownUrl?: string): Access {
  const read = readTokens(`${words} ${TOKEN}`);
  if (read.kind !== 'tokens') throw new Error(read.problems.join());
  return new Access({ tokens: () => read.tokens, ownUrl });
}

test.each([
  ['agent', 'x', 'producer', true],
  ['agent:*', 'x', 'producer', true],
  ['agent:billing-*', 'billing-1', 'shop', true],
  ['agent:billing-*', 'billing-1', 'consumer', false],
  ['agent:billing-*', 'billing-1', 'coordinator', false],
  ['agent:producer-*', 'producer-1', 'producer', true],
  ['agent:producer-*', 'producer-1', 'gateway', false],
  ['agent:billing-*,agent:producer-*', 'billing-1', 'producer', false],
  ['agent:billing-*,service:billing', 'billing-1', 'billing', true],
  ['agent:billing-*,service:billing', 'billing-1', 'shop', false],
  ['agent:intake-*,service:producer', 'intake-1', 'producer', true],
  ['agent,service:billing,service:shop', 'x', 'shop', true],
  ['agent,service:billing', 'x', 'consumer', false],
])('the token %s announces %s of %s: %s', (words, nodeId, service, isAllowed) =>
  expect(accessWith(words).why('agent', `Bearer ${TOKEN}`, [{ nodeId, service }]) === null).toBe(isAllowed),
);

test.each([
  'name:ada',
  'viewer,service:shop',
  'agent,service:Shop',
  'viewer,name:a,name:b',
  'viewer,name:',
  'viewer:x',
])('%s is no valid line', (words) => expect(() => accessWith(words)).toThrow('line 1'));

test('a pass grants one role of its token, at one address', () => {
  const here = 'http://10.0.0.1:8083';
  const status = (access: Access, role: 'viewer' | 'writer' | 'operator', pass: string): number =>
    access.why(role, `Bearer ${pass}`)?.statusCode ?? 200;
  const access = accessWith('operator', here);
  const pass = passFor(TOKEN, 'viewer', `${here}/logs`);
  expect((['viewer', 'writer', 'operator'] as const).map((role) => status(access, role, pass))).toEqual([
    200, 403, 403,
  ]);
  expect(status(access, 'viewer', passFor(TOKEN, 'viewer', 'http://10.0.0.2:8083'))).toBe(401);
  expect(status(accessWith('operator'), 'viewer', pass)).toBe(401);
  expect(status(accessWith('agent', here), 'viewer', pass)).toBe(401);
});
