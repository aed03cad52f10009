import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { access, tokenSource } from './access-section.js';
import { loadConfig } from './load-config.js';

const schema = z.strictObject({ access });
const load = (env: Record<string, string>) => loadConfig(schema, { env }).access;

test('the token comes from a variable that the command line knows too, or from a file', () => {
  expect(tokenSource(load({}))()).toBeUndefined();
  expect(tokenSource(load({ MUSTER_TOKEN: 'token-of-producer-1' }))()).toBe('token-of-producer-1');
  const folder = mkdtempSync(join(tmpdir(), 'muster-token-'));
  const path = join(folder, 'token');
  writeFileSync(path, '\uFEFFthe-token-in-a-file\r\n');
  expect(tokenSource(load({ MUSTER_ACCESS_TOKEN_FILE: path }))()).toBe('the-token-in-a-file');
  writeFileSync(path, 'two words');
  expect(() => tokenSource(load({ MUSTER_ACCESS_TOKEN_FILE: path }))).toThrow(/access\.tokenFile .*one token/);
  rmSync(folder, { recursive: true });
});

test.each([
  ['too short', { MUSTER_TOKEN: 'short-token' }],
  ['in a variable that is misspelt', { MUSTER_ACCES_TOKEN: 'token-of-producer-1' }],
])('a token that is %s is refused without being shown', (_, env: Record<string, string>) => {
  expect(() => load(env)).toThrow(/is a secret/);
  for (const token of Object.values(env)) expect(() => load(env)).not.toThrow(token);
});
