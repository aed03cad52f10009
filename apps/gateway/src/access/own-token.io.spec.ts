import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { accessOf } from '@muster/service-host';
import { Registry } from 'prom-client';
import { reportOwnToken } from './own-token.js';

const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
const folder = mkdtempSync(join(tmpdir(), 'muster-access-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.each([
  [{ openReads: true, openPosts: true }, []],
  [{}, [expect.stringMatching(/no token of its own.* has viewer and writer in/)]],
  [{ token: 'the-token-that-reads' }, [expect.stringMatching(/own token lacks a role.* has writer in/)]],
  [{ token: 'the-token-that-reads', openPosts: true }, []],
  [{ token: 'the-token-that-does-both' }, []],
])('a closed gateway checks its own token: %j', async (more, expected) => {
  const rolesFile = join(folder, 'roles');
  writeFileSync(rolesFile, 'agent,viewer the-token-that-reads\nagent,viewer,writer the-token-that-does-both\n');
  const settings = { rolesFile, openReads: false, openPosts: false, openMetrics: true, ...more };
  const metrics = new Registry();
  const warnings: unknown[] = [];
  const logger = { ...silent, warn: (...words: unknown[]) => void warnings.push(words.at(-1)) };
  reportOwnToken(settings, accessOf({ access: settings, cluster: {} }, silent), { logger, metrics });
  expect(warnings).toEqual(expected);
  expect(/lacks_role\{role="writer"\} 1/.test(await metrics.metrics())).toBe(expected.length > 0);
});
