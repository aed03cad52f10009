import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openStore, type SharedStore } from '@muster/shared-store';
import { Accounts } from './accounts.js';
import { editUsers } from './edit-users.js';
import { digestOfKey, drawApiKey, drawPassword, hashPassword, whyNoPassword } from './passwords.js';
import { Tries, TRY_LIMITS } from './tries.js';
import { readUsers, type User, withUser } from './users-file.js';

const PASSWORD = 'corrèct horse battery';
const KEY = drawApiKey();
const folder = mkdtempSync(join(tmpdir(), 'muster-accounts-'));
let users: User[];
const stores: SharedStore[] = [];

/** Each on a store of its own, as gateways are. */
async function accounts(namespace: string): Promise<Accounts> {
  const store = await openStore({ url: `sqlite:${join(folder, 'tries.db')}`, namespace, timeoutMs: 10_000 });
  stores.push(store);
  return new Accounts({ users: () => users, tries: new Tries(store, { ...TRY_LIMITS, ofBoth: 5, ofAddress: 12 }) });
}

beforeAll(async () => {
  users = [
    { name: 'ada', role: 'operator', proof: await hashPassword(PASSWORD) },
    { name: 'grafana', role: 'viewer', proof: digestOfKey(KEY) },
  ];
});
afterAll(async () => {
  await Promise.all(stores.map((store) => store.close()));
  rmSync(folder, { recursive: true, force: true });
});

test('the right password is right however it was typed, and nothing else is', async () => {
  const one = await accounts('right');
  const judge = async (name: string, password: string): Promise<string> =>
    (await one.judge({ name, password, address: String(Math.random()) })).kind;
  expect(await judge(' Ada', PASSWORD.normalize('NFD'))).toBe('user');
  for (const [name, password] of [
    ['ada', 'wrong'],
    ['ada', ''],
    ['ada', `${PASSWORD} `],
    ['ada', 'x'.repeat(1_000_000)],
    ['nobody', PASSWORD],
    ['', PASSWORD],
    ['grafana', KEY],
    ['grafana', digestOfKey(KEY)],
  ] as const)
    expect(await judge(name, password)).toBe('wrong');
});

test('guesses at all gateways count together, also many at once, and a right one begins anew', async () => {
  const gateways = await Promise.all([accounts('guess'), accounts('guess')]);
  const guess = (i: number, password = 'wrong'): Promise<{ kind: string }> =>
    (gateways[i % 2] ?? gateways[0]).judge({ name: 'ada', password, address: '203.0.113.5' });
  await Promise.all([0, 1, 2].map((i) => guess(i)));
  expect(await guess(0, PASSWORD)).toMatchObject({ kind: 'user' });
  const kinds = (await Promise.all(Array.from({ length: 8 }, (_, i) => guess(i)))).map(({ kind }) => kind);
  expect(kinds.toSorted()).toEqual([...Array(3).fill('too-many'), ...Array(5).fill('wrong')]);
  expect(await guess(1, PASSWORD)).toMatchObject({ kind: 'too-many', waitMs: expect.any(Number) });
  // Somebody else's guesses do not lock her out.
  expect(await gateways[0].judge({ name: 'ada', password: PASSWORD, address: '198.51.100.1' })).toMatchObject({
    kind: 'user',
  });
});

test('who tries many names from one address has to wait too', async () => {
  const one = await accounts('names');
  const kinds: string[] = [];
  for (let i = 0; i < 13; i++) kinds.push((await one.judge({ name: `user${i}`, password: 'x', address: '::1' })).kind);
  expect(kinds.slice(-2)).toEqual(['wrong', 'too-many']);
});

test('a program is known by its key', async () => {
  const one = await accounts('keys');
  expect(one.byKey(KEY)?.name).toBe('grafana');
  for (const key of ['', KEY.slice(0, -1), digestOfKey(KEY), PASSWORD]) expect(one.byKey(key)).toBeUndefined();
});

test('passwords that fall to the first guesses are refused with the reason', () => {
  for (const password of ['short', 'aaaaaaaaaaaaaaa', 'ada.lovelace1', 'x'.repeat(2000)])
    expect(whyNoPassword(password, 'ada.lovelace')).not.toBeNull();
  for (const password of [PASSWORD, drawPassword()]) expect(whyNoPassword(password, 'ada')).toBeNull();
});

test('edits at the same time all last, and the file keeps its mode', async () => {
  const path = join(folder, 'new', 'users');
  await Promise.all(
    ['a', 'b', 'c', 'd'].map((name) =>
      editUsers(path, (text) => withUser(text, { name, role: 'viewer', proof: digestOfKey(name) })),
    ),
  );
  const read = readUsers(readFileSync(path, 'utf8'));
  expect(read.kind === 'users' && read.users.map(({ name }) => name).toSorted()).toEqual(['a', 'b', 'c', 'd']);
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

test('an edit keeps the users of a file that was saved in UTF-16', async () => {
  const path = join(folder, 'wide-users');
  const viewer = (name: string): User => ({ name, role: 'viewer', proof: digestOfKey(name) });
  writeFileSync(path, `\uFEFF${withUser('', viewer('a')).replaceAll('\n', '\r\n')}`, 'utf16le');
  await editUsers(path, (text) => withUser(text, viewer('b')));
  expect(readUsers(readFileSync(path, 'utf8'))).toMatchObject({ kind: 'users', users: [viewer('a'), viewer('b')] });
});
