import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { coordinatorToken } from '@muster/observability';
import { gatewayAccess } from './gateway-access.js';

const SECRET = 'a secret of the cluster';
const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
const folder = mkdtempSync(join(tmpdir(), 'muster-access-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('a file of tokens that is of no use leaves the secrets of the cluster good, also those in a file', () => {
  const secretFile = join(folder, 'secrets');
  writeFileSync(secretFile, `# the new one\n${SECRET}\n`);
  const cluster = { secretFile } as Parameters<typeof gatewayAccess>[0]['cluster'];
  const access = gatewayAccess(
    { access: { rolesFile: join(folder, 'none'), openReads: true, openPosts: true }, cluster },
    silent,
  );
  expect(access.why('agent', `Bearer ${coordinatorToken(SECRET)}`)).toBeNull();
  expect(access.why('agent', 'Bearer somebody-elses-token')).not.toBeNull();
});
