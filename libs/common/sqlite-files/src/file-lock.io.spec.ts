/** @quick */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FileLock } from './file-lock.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-lock-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each(['release', 'close'] as const)('a lock has one holder, until it calls %s', (end) => {
  const [first, second] = [new FileLock(join(folder, end)), new FileLock(join(folder, end))];
  expect([first.take(), second.take()]).toEqual([true, false]);
  first[end]();
  expect([second.take(), first.take()]).toEqual([true, false]);
  for (const lock of [first, second]) lock.close();
});

test('a file that cannot be opened is an error, not a held lock', () => {
  expect(() => new FileLock(join(folder, 'missing', 'lock')).take()).toThrow('unable to open');
});
