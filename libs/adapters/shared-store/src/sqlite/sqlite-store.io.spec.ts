import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { eventually, failureOf } from '@muster/testing';
import { sharedStoreContract } from '../../testing/shared-store-contract.js';
import { openStore } from '../open-store.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-store-'));
const url = `sqlite:${join(folder, 'new', 'store.db')}`;
afterAll(() => rmSync(folder, { recursive: true, force: true }));

sharedStoreContract('SQLite', () => url);

test('writes remove what expired before', async () => {
  const file = join(folder, 'sweep.db');
  const store = await openStore({ url: `sqlite:${file}`, namespace: 'sweep' });
  for (const key of ['a', 'b', 'c']) await store.put(key, 'x', { ttlMs: 5 });
  const database = new DatabaseSync(file, { readOnly: true });
  await eventually(
    'only the last key is left',
    async () => {
      await store.put('d', 'x');
      return database.prepare('select count(*) as rows from entry').get()?.['rows'];
    },
    (rows) => rows === 1,
  );
  database.close();
  await store.close();
});

test('a writer waits for another one without holding up its process, and gives up in time', async () => {
  const file = join(folder, 'locked.db');
  const store = await openStore({ url: `sqlite:${file}`, namespace: 'locked', timeoutMs: 200 });
  await store.put('a', '1');
  const other = new DatabaseSync(file);
  other.exec('begin immediate');
  expect(await failureOf(store.put('a', '2'))).toMatchObject({
    code: 'STORE_UNAVAILABLE',
    message: `the shared store at ${file} is away: database is locked`,
  });
  expect((await store.get('a'))?.value).toBe('1');
  const waiting = store.put('a', '3');
  other.exec('rollback');
  expect(await waiting).toBeDefined();
  other.close();
  await store.close();
});

test('a file that is no database is named', async () => {
  const file = join(folder, 'text.db');
  writeFileSync(file, 'no database at all, but long enough to be looked at as one'.repeat(20));
  const store = await openStore({ url: `sqlite:${file}`, namespace: 'text' });
  expect((await failureOf(store.ping()))?.message).toBe(`the shared store at ${file} is away: file is not a database`);
  await store.close();
});
