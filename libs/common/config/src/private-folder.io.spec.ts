import { chmodSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makePrivateFolder } from './private-folder.js';

const parent = mkdtempSync(join(tmpdir(), 'muster-private-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));
const modeOf = (path: string): string => (statSync(path).mode & 0o777).toString(8);

test('a new folder and its new parents are private', () => {
  makePrivateFolder(join(parent, 'new', 'data'));
  expect([modeOf(join(parent, 'new')), modeOf(join(parent, 'new', 'data'))]).toEqual(['700', '700']);
});

test.each([
  ['755', [], '700'],
  ['775', [], '770'],
  ['755', ['raft.sqlite'], '755'],
])('a folder of mode %s with the files %j gets mode %s', (before, files, after) => {
  const folder = mkdtempSync(join(parent, 'data-'));
  chmodSync(folder, before);
  for (const name of files) writeFileSync(join(folder, name), '');
  makePrivateFolder(folder);
  expect(modeOf(folder)).toBe(after);
});
