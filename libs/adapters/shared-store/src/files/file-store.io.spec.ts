import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { eventually, failureOf, launch } from '@muster/testing';
import { sharedStoreContract } from '../../testing/shared-store-contract.js';
import { openStore } from '../open-store.js';

const HOLDER = fileURLToPath(new URL('../../testing/holder.mjs', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'muster-store-'));
const url = `file:${folder}`;
afterAll(() => rmSync(folder, { recursive: true, force: true }));

sharedStoreContract('files', () => url);

test('writes remove what expired before', async () => {
  const store = await openStore({ url, namespace: 'sweep' });
  const files = (): string[] =>
    readdirSync(join(folder, 'sweep'), { recursive: true, encoding: 'utf8' }).filter((name) =>
      /\/[0-9a-f]{64}/.test(name),
    );
  for (const key of ['a', 'b', 'c']) await store.put(key, 'x', { ttlMs: 5 });
  await eventually(
    'only the last key is left',
    async () => {
      await store.put('d', 'x');
      return files();
    },
    (left) => left.length === 1,
  );
  await store.close();
});

test('a process that is killed while it writes leaves its lock to the next one, and no half value', async () => {
  const store = await openStore({ url, namespace: 'killed', timeoutMs: 300 });
  await store.put('a', '1');
  const holder = launch(process.execPath, [HOLDER, join(folder, 'killed', 'lock')], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(holder.stdout, 'data');
  expect(await failureOf(store.put('a', '2'))).toMatchObject({
    code: 'STORE_UNAVAILABLE',
    message: `the shared store at ${folder} is away: another process holds its lock`,
  });
  expect((await store.get('a'))?.value).toBe('1');
  const ended = once(holder, 'exit');
  holder.kill('SIGKILL');
  await ended;
  expect(await store.put('a', '3')).toBeDefined();
  await store.close();
});
