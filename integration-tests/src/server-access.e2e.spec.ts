/** `muster server` beyond loopback, with no other setting. */
import { execFile } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { programOf, TestServer, SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { eventually } from '@muster/testing';

let server: TestServer;
beforeEach(async () => void (server = await TestServer.plan()));
afterEach(() => server.close(), WAIT_MS);

const EVERYWHERE = ['--host', '::'];
const fileOf = (name: string): string => readFileSync(join(server.home, 'tokens', name), 'utf8').trim();
const joinLineIn = (output: string): Record<string, string> =>
  Object.fromEntries([...output.matchAll(/(MUSTER_URL|MUSTER_TOKEN)=(\S+)/g)].map(([, name, value]) => [name, value]));
const statusOf = async (path: string): Promise<number> => (await fetch(server.url + path)).status;

test(
  'a new server is closed, its printed line joins a service, and the command line needs no token',
  async () => {
    const home = { XDG_STATE_HOME: join(server.home, 'state') };
    const first = await server.start(home, ...EVERYWHERE);
    expect([await statusOf('/cluster/status'), await statusOf('/metrics')]).toEqual([401, 401]);
    expect(statSync(join(server.home, 'tokens')).mode & 0o077).toBe(0);

    server.token = fileOf('viewer');
    await server.join('billing', joinLineIn(first.output));
    const muster = (...args: string[]) =>
      promisify(execFile)(process.execPath, [programOf('cli'), ...args], { cwd: tmpdir(), env: home });
    await muster('cordon', 'billing', '--url', `http://localhost:${server.port}`);
    expect((await muster('members', '--data', server.home)).stdout).toContain('cordoned');

    const body = new URLSearchParams({ name: 'operator', password: fileOf('password') });
    const signedIn = await fetch(`${server.url}/login`, { method: 'POST', body, redirect: 'manual' });
    const headers = { cookie: signedIn.headers.getSetCookie()[0]?.split(';', 1)[0] ?? '' };
    expect((await fetch(`${server.url}/cluster/problems`, { headers })).status).toBe(200);

    await first.stop();
    const onLoopback = await server.start(home);
    expect(onLoopback.output).not.toContain(fileOf('agent'));
    expect(await statusOf('/cluster/status')).toBe(401);
    await server.answers('/cluster/members/billing', '"isAuthenticated":true');
  },
  2 * WAIT_MS,
);

test(
  'a folder that ran without tokens refuses, and its two steps close it and keep a service',
  async () => {
    await (await server.start({})).stop();
    await expect(server.start({}, ...EVERYWHERE)).rejects.toThrow('MUSTER_ACCESS_OPEN=true');

    const open = await server.start({ MUSTER_ACCESS_OPEN: 'true' }, ...EVERYWHERE);
    await server.join('billing', joinLineIn(open.output));
    await open.stop();
    await expect(server.start({}, ...EVERYWHERE)).rejects.toThrow('MUSTER_ACCESS_OPEN=false');

    await server.start({ MUSTER_ACCESS_OPEN: 'false' }, ...EVERYWHERE);
    expect(await statusOf('/cluster/status')).toBe(401);
    server.token = fileOf('viewer');
    const member = await eventually(
      'the member to show its token',
      () => server.read('/cluster/members/billing'),
      (text) => text.includes('"isAuthenticated":true'),
      WAIT_MS,
    );
    expect(member).not.toContain('"status":"DOWN"');
  },
  2 * WAIT_MS,
);
