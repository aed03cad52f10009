import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { WatchedText } from './watched-text.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-watched-'));
const path = join(folder, 'file');
afterAll(() => rmSync(folder, { recursive: true }));

/** The time limit of the test is the deadline. */
async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await pause(5);
}

const read = (text: string): string => {
  if (text === '') throw new Error('it is empty');
  return text.trim();
};

test('a file that changes is read anew, and one that makes no sense or is gone changes nothing', async () => {
  writeFileSync(path, 'one\n');
  const faults: string[] = [];
  const text = new WatchedText({ path, read, onFault: (reason) => faults.push(reason), intervalMs: 10 });
  expect(text.value).toBe('one');
  writeFileSync(`${path}.new`, 'second\n');
  renameSync(`${path}.new`, path);
  await until(() => text.value === 'second');
  writeFileSync(path, '');
  await until(() => faults.includes('it is empty'));
  rmSync(path);
  await until(() => faults.some((fault) => fault.includes('ENOENT')));
  expect(text.value).toBe('second');
  writeFileSync(path, 'third');
  await until(() => text.value === 'third');
  text.close();
});

test('a file that is not there stops the start', () => {
  expect(() => new WatchedText({ path: join(folder, 'none'), read })).toThrow('ENOENT');
});
