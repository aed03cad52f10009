import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { coordinatorToken } from '@muster/service-host';
import { Registry } from 'prom-client';
import { gatewayAccess, reportOwnToken } from './gateway-access.js';

const SECRET = 'a secret of the cluster';
const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
const folder = mkdtempSync(join(tmpdir(), 'muster-access-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('a file of tokens that is of no use leaves the secrets of the cluster good, also those in a file', () => {
  const secretFile = join(folder, 'secrets');
  writeFileSync(secretFile, `# the new one\n${SECRET}\n`);
  const cluster = { secretFile } as Parameters<typeof gatewayAccess>[0]['cluster'];
  const access = gatewayAccess(
    { access: { rolesFile: join(folder, 'none'), openReads: true, openPosts: true, openMetrics: true }, cluster },
    silent,
  );
  expect(access.why('agent', `Bearer ${coordinatorToken(SECRET)}`)).toBeNull();
  expect(access.why('agent', 'Bearer somebody-elses-token')).not.toBeNull();
});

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
  const cluster = {} as Parameters<typeof gatewayAccess>[0]['cluster'];
  const metrics = new Registry();
  const warnings: unknown[] = [];
  const logger = { ...silent, warn: (...words: unknown[]) => void warnings.push(words.at(-1)) };
  reportOwnToken(settings, gatewayAccess({ access: settings, cluster }, silent), { logger, metrics });
  expect(warnings).toEqual(expected);
  expect(/lacks_role\{role="writer"\} 1/.test(await metrics.metrics())).toBe(expected.length > 0);
});
