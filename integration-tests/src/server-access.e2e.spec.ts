/** Who may use `muster server`, with no other setting. */
import { execFile } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { programOf, TestServer, SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { eventually } from '@muster/testing';

let server: TestServer;
let home: Record<string, string>;
beforeEach(async () => {
  server = await TestServer.plan();
  home = { XDG_STATE_HOME: join(server.home, 'state') };
});
afterEach(() => server.close(), WAIT_MS);

const EVERYWHERE = ['--host', '::'];
const bearer = (token: string) => ({ authorization: `Bearer ${token}` });
const statusOf = async (path: string, headers = {}): Promise<number> =>
  (await fetch(server.url + path, { headers })).status;

/** Run from another folder, and without a token. */
async function muster(...args: string[]): Promise<string> {
  const where = args.includes('--url') ? [] : ['--data', server.home];
  const options = { cwd: tmpdir(), env: home };
  return (await promisify(execFile)(process.execPath, [programOf('cli'), ...args, ...where], options)).stdout.trim();
}

test(
  'a new server is closed on loopback too, its commands need no token, and its tokens change while it runs',
  async () => {
    const first = await server.start(home);
    expect([await statusOf('/cluster/status'), await statusOf('/metrics')]).toEqual([401, 401]);
    for (const path of ['/cluster/access', '/cluster/sealed-tokens'])
      expect((await fetch(`http://127.0.0.1:${server.port + 1}${path}`)).status).toBe(401);
    expect(statSync(join(server.home, 'tokens')).mode & 0o077).toBe(0);
    expect(first.output).toContain('muster token show agent');
    expect(first.output).not.toContain(server.tokenOf('agent'));

    await server.join('billing', { MUSTER_TOKEN: await muster('token', 'add', 'billing') });
    await muster('cordon', 'billing', '--url', `http://localhost:${server.port}`);
    expect(await muster('members')).toContain('cordoned');
    expect(await muster('token', 'list')).toMatch(/^billing .* agent of billing +- +billing$/m);

    const password = readFileSync(join(server.home, 'tokens', 'password'), 'utf8').trim();
    const body = new URLSearchParams({ name: 'operator', password });
    const signedIn = await fetch(`${server.url}/login`, { method: 'POST', body, redirect: 'manual' });
    const cookie = signedIn.headers.getSetCookie()[0]?.split(';', 1)[0] ?? '';
    expect(await statusOf('/cluster/problems', { cookie })).toBe(200);
    await muster('user', 'password', 'operator', '--generate');

    const old = await muster('token', 'show', 'viewer');
    const stream = (await fetch(`${server.url}/cluster/watch`, { headers: bearer(old) })).text().catch(String);
    const fresh = await muster('token', 'replace', 'viewer');
    const answers = () => Promise.all([old, fresh].map((token) => statusOf('/cluster/status', bearer(token))));
    const answersAre = (wanted: string) => eventually(wanted, answers, (seen) => seen.join() === wanted, WAIT_MS);
    await answersAre('200,200');
    await muster('token', 'revoke', old, '--yes');
    await Promise.all([answersAre('401,200'), stream]);

    await first.stop();
    const second = await server.start(home, ...EVERYWHERE);
    expect(second.output).not.toContain('tokens/password');
    expect(await answers()).toEqual([401, 200]);
    await server.answers('/cluster/members/billing', '"isAuthenticated":true');
    await muster('token', 'revoke', 'billing', '--yes');
    await server.answers('/cluster/members/billing', '"isAuthenticated":false');
  },
  2 * WAIT_MS,
);

test(
  'a folder that ran open is not closed unasked, says who lacks a token, and keeps a service when it is closed',
  async () => {
    const open = await server.startOpen(home, ...EVERYWHERE);
    const [, old] = await Promise.all([server.join('billing'), server.join('orders', { MUSTER_TOKEN: '' })]);
    const doctor = await muster('doctor').catch((error: { stdout: string }) => error.stdout);
    expect(doctor.match(/\w+ still lacks/g)).toEqual(['orders still lacks']);
    await muster('raft', 'snapshot', 'save', join(server.home, 'snapshot'));
    await Promise.all([old.stop(), open.stop()]);
    await expect(server.start({}, ...EVERYWHERE)).rejects.toThrow('MUSTER_ACCESS_OPEN=false');

    await server.start({ MUSTER_ACCESS_OPEN: 'false' }, ...EVERYWHERE);
    expect(await statusOf('/cluster/status')).toBe(401);
    expect(await server.answers('/cluster/members/billing', '"isAuthenticated":true')).not.toContain('"status":"DOWN"');
  },
  2 * WAIT_MS,
);
