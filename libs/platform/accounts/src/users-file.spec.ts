import fc from 'fast-check';
import { digestOfKey, drawApiKey } from './passwords.js';
import { readUsers, type User, userName, withoutUser, withUser } from './users-file.js';

const proof = digestOfKey(drawApiKey());
const ada: User = { name: 'ada', role: 'operator', proof };

test('a user is found as he was written, between comments that stay', () => {
  const text = withUser('# ours\r\n\r\nviewer Bob sha256:' + 'a'.repeat(64), ada);
  expect(readUsers(text)).toEqual({
    kind: 'users',
    users: [{ name: 'bob', role: 'viewer', proof: `sha256:${'a'.repeat(64)}` }, ada],
  });
  const changed = withUser(text, { ...ada, role: 'viewer' });
  expect(changed).toContain('# ours');
  expect(changed.match(/^\w+ ada /gm)).toEqual(['viewer ada ']);
  expect(readUsers(withoutUser(changed, 'ada'))).toMatchObject({ users: [{ name: 'bob' }] });
});

test('whatever is added and removed, the file stays readable', () => {
  const user = fc.record({
    name: fc.constantFrom('ada', 'bob', 'ü', 'x@y.z'),
    role: fc.constantFrom('viewer' as const, 'operator' as const),
    proof: fc.constant(proof),
  });
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.boolean(), user)), (steps) => {
      const text = steps.reduce(
        (held, [isAdded, one]) => (isAdded ? withUser(held, one) : withoutUser(held, one.name)),
        '',
      );
      const expected = new Map<string, User>();
      for (const [isAdded, one] of steps) {
        if (isAdded) expected.set(one.name, one);
        else expected.delete(one.name);
      }
      const read = readUsers(text);
      expect(read.kind === 'users' && read.users.toSorted((a, b) => (a.name < b.name ? -1 : 1))).toEqual(
        [...expected.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1)),
      );
    }),
  );
});

test.each([
  ['no hash', 'operator ada'],
  ['a password as it is', 'operator ada correct-horse-battery'],
  ['an unknown role', `admin ada ${proof}`],
  ['a name with a blank', `operator ada lovelace ${proof}`],
  ['another kind of hash', 'operator ada $2b$10$abcdefghijklmnopqrstuv'],
])('a line with %s is named, and not shown', (_, line) => {
  const read = readUsers(`# first\n${line}`);
  expect(read).toEqual({ kind: 'unreadable', problems: [expect.stringMatching(/^line 2 is not of the form/)] });
  expect(JSON.stringify(read)).not.toContain('correct-horse');
});

test.each([
  ['Ada', 'ada'],
  [' ada ', 'ada'],
  ['U\u0308mit', 'ümit'],
  ['ada@example.com', 'ada@example.com'],
  ['ada lovelace', null],
  ['', null],
  ['#ada', null],
  ['a'.repeat(65), null],
  ['ada\u0000', null],
])('%j is the name %j', (text, name) => expect(userName(text)).toBe(name));
