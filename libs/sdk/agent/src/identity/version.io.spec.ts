import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { versionOf } from './version.js';

const root = mkdtempSync(join(tmpdir(), 'muster-version-'));
mkdirSync(join(root, 'dist'));
writeFileSync(join(root, 'package.json'), '\uFEFF{ "version": "2.4.1" }\r\n');
writeFileSync(join(root, 'dist', 'package.json'), '{ "type": "module" }');
afterAll(() => rmSync(root, { recursive: true }));

test.each([
  ['dist/main', {}, '2.4.1'],
  ['.', {}, '2.4.1'],
  ['dist/main.js', { version: 'abc' }, 'abc'],
  ['node_modules/jest/bin.js', {}, undefined],
])('the version of %s with the tags %j is %s', (file, tags, version) => {
  expect(versionOf({ tags }, join(root, file))).toBe(version);
});
