/** `muster run` and `muster lease` find a server by `MUSTER_URL` alone, as on another machine. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Service, TestServer, SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { repositoryFile } from './repository.js';

const MUSTER_TOKEN = 'a-token-for-all-agents';
let server: TestServer;

beforeAll(async () => {
  server = await TestServer.plan();
  const roles = join(server.home, 'roles');
  writeFileSync(roles, `agent ${MUSTER_TOKEN}\n`);
  await server.start({
    MUSTER_ACCESS_ROLES_FILE: roles,
    MUSTER_ACCESS_OPEN_READS: 'true',
    MUSTER_PROBLEMS_GRACE_MS: '0',
  });
}, WAIT_MS);
afterAll(() => server.close(), WAIT_MS);

async function muster(port: number, args: string, script: string): Promise<string> {
  const command = [repositoryFile('apps/cli/dist/main.js'), ...args.split(' '), '--', 'sh', '-c', script];
  const running = Service.run('muster', process.execPath, command, { MUSTER_URL: `127.0.0.1:${port}`, MUSTER_TOKEN });
  await running.succeeds(WAIT_MS);
  return running.report();
}

describe.each([
  ['gateway', 0],
  ['coordinator', 1],
])('where MUSTER_URL names the %s', (part, offset) => {
  test(
    'a wrapped program joins',
    async () => {
      const isListed = `curl -sf http://127.0.0.1:${server.port}/cluster/members/joined-${offset} >/dev/null`;
      const args = `run --service by-${part} --node-id joined-${offset}`;
      expect(await muster(server.port + offset, args, `until ${isListed}; do sleep 0.2; done`)).toMatch('code 0');
    },
    WAIT_MS,
  );

  test(
    'a program that fails before it has joined is reported',
    async () => {
      const args = `run --service broken-${part} --port 1`;
      expect(await muster(server.port + offset, args, 'exit 3')).toMatch('code 3');
      expect(await server.answers('/cluster/problems', `service/broken-${part}`)).toContain('code 3');
    },
    WAIT_MS,
  );

  test(
    'a script gets its lease',
    async () => {
      expect(await muster(server.port + offset, `lease ${part}`, 'test "$MUSTER_LEASE_TOKEN" -gt 0')).toMatch('code 0');
    },
    WAIT_MS,
  );
});
