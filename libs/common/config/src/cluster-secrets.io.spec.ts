import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterSecrets } from './cluster-secrets.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-secrets-'));
const secretFile = join(folder, 'secrets');
afterAll(() => rmSync(folder, { recursive: true }));
const [OLD, NEW] = ['the old secret of all', 'the new secret of all'];

test('there may be none, one in the settings, or several in a file, the one to bring first', () => {
  expect(clusterSecrets({})()).toEqual([]);
  expect(clusterSecrets({ secret: OLD })()).toEqual([OLD]);
  writeFileSync(secretFile, `\uFEFF# since May\r\n${NEW} \r\n\r\n${OLD}\r\n${OLD}`);
  expect(clusterSecrets({ secretFile })()).toEqual([NEW, OLD]);
});

test.each([
  ['\n# nothing\n', 'there is no secret in it'],
  [`${OLD}\nshort\n`, 'line 2 must have 16 to 256 characters'],
  [Array.from({ length: 9 }, (_, at) => `${OLD} ${at}`).join('\n'), 'there are 9 secrets in it, and at most 8'],
])('%j stops the start, and no word of it is told', (text, reason) => {
  writeFileSync(secretFile, text);
  expect(() => clusterSecrets({ secretFile })).toThrow(reason);
});
