import { coordinatorToken, grantFor, mayAct, maySpeakFor, readTokens, type Role, tokensOfSecret } from './tokens.js';

const TOKEN = 'a-token-of-16-or-more';

function grants(text: string, authorization = `Bearer ${TOKEN}`) {
  const read = readTokens(text);
  if (read.kind === 'unreadable') throw new Error(read.problems.join('; '));
  return grantFor(read.tokens, authorization);
}

test.each([
  ['a line', `operator ${TOKEN}`],
  [
    'blanks, tabs, capitals, comments, a byte order mark and lines of Windows',
    `\uFEFF# ours\r\n\r\n \tOperator \t${TOKEN} \r\n`,
  ],
  ['one of several, so that tokens can be renewed', `operator another-token-of-ours\noperator ${TOKEN}`],
])('a token is found in %s', (_, text) => expect(grants(text)?.roles).toEqual(['operator']));

test.each([
  ['another token', 'Bearer another-token-of-ours'],
  ['a part of it', `Bearer ${TOKEN.slice(0, -1)}`],
  ['more than it', `Bearer ${TOKEN}x`],
  ['another scheme', `Basic ${TOKEN}`],
  ['nothing', ''],
  ['a scheme alone', 'Bearer '],
])('%s grants nothing', (_, authorization) => expect(grants(`operator ${TOKEN}`, authorization)).toBeNull());

test.each([
  ['no token', 'operator', /^line 1 is not of the form 'ROLE TOKEN'/],
  ['an unknown role', `\nadmin ${TOKEN}`, /^line 2 .*agent, viewer, operator/],
  ['a node for somebody who is none', `viewer:n1 ${TOKEN}`, /^line 1/],
  ['more than a role and a token', `operator ${TOKEN} ada`, /^line 1/],
  ['a short token', 'operator short', /fewer than 16/],
  ['nothing', '# none yet\n', /no token/],
])('a file with %s is refused, and no token is shown', (_, text, says) => {
  const read = readTokens(text);
  expect(read).toMatchObject({ kind: 'unreadable', problems: [expect.stringMatching(says)] });
  expect(JSON.stringify(read)).not.toContain(TOKEN);
});

test.each<[granted: string, role: Role, may: boolean]>([
  ['agent', 'agent', true],
  ['agent', 'operator', false],
  ['agent', 'viewer', false],
  ['viewer', 'viewer', true],
  ['viewer', 'operator', false],
  ['viewer', 'agent', false],
  ['operator', 'operator', true],
  ['operator', 'viewer', true],
  ['operator', 'agent', false],
  ['agent,viewer', 'viewer', true],
])('%s as %s: %p', (granted, role, may) => {
  const grant = grants(`${granted} ${TOKEN}`);
  expect(grant !== null && mayAct(grant, role)).toBe(may);
});

test.each([
  ['agent', 'any', true],
  ['agent:p-1', 'p-1', true],
  ['agent:p-1', 'p-10', false],
  ['agent:p-*', 'p-10', true],
  ['agent:p-*', 'q', false],
  ['agent:p-1,agent:q', 'q', true],
  ['agent:p-1,agent', 'q', true],
])('the token of %s speaks for %s: %p', (granted, nodeId, may) => {
  const grant = grants(`${granted} ${TOKEN}`);
  expect(grant !== null && maySpeakFor(grant, nodeId)).toBe(may);
});

test('the secret of the cluster grants all, and what coordinators bring each other no orders', () => {
  const secret = 'a secret with blanks';
  const tokens = tokensOfSecret(secret);
  expect(grantFor(tokens, `Bearer ${secret}`)?.roles).toContain('operator');
  expect(grantFor(tokens, `Bearer ${coordinatorToken(secret)}`)?.roles).toEqual(['agent', 'viewer']);
});

test('a pin counts for nothing, in the file and in the header', () => {
  const [pinned, otherwise] = [`${TOKEN}~${'a'.repeat(32)}`, `${TOKEN}~${'b'.repeat(32)}`];
  for (const listed of [TOKEN, pinned])
    for (const sent of [TOKEN, pinned, otherwise])
      expect(grants(`agent ${listed}`, `Bearer ${sent}`)?.roles).toEqual(['agent']);
  expect(readTokens(`agent short~${'a'.repeat(32)}`).kind).toBe('unreadable');
});
