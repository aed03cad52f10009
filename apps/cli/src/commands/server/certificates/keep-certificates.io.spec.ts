import { X509Certificate } from 'node:crypto';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClientTls, exchange, withPin } from '@muster/net';
import { pinIn, tlsFileOf } from '../../../local-cluster/server-authority.js';
import { serverSettings } from '../settings.js';
import { fingerprintIn, keepAuthority, keepCertificate } from './keep-certificates.js';
import { namesOf } from './rules.js';

const DAY_MS = 86_400_000;
const SECRET = 'the-secret-of-the-cluster';
const NAMES = ['127.0.0.1', 'box'];
const LIMITS = { timeoutMs: 30_000, bytesMax: 100 };
const folder = mkdtempSync(join(tmpdir(), 'certificates-'));
const servers: Server[] = [];
afterAll(() => {
  for (const server of servers) server.close();
  rmSync(folder, { recursive: true });
});

const settingsOf = (env: Record<string, string> = {}, host?: string) =>
  serverSettings({ env, cwd: mkdtempSync(join(folder, 'server-')) }, { number: 1, ...(host && { host }) });

async function prepared(secret = SECRET) {
  const settings = settingsOf();
  const pin = await keepAuthority(settings, secret);
  await keepCertificate(settings.home, NAMES, Date.now());
  return { ...settings, pin };
}

async function serve(home: string): Promise<string> {
  const [cert, key] = [tlsFileOf(home, 'server.crt'), tlsFileOf(home, 'server.key')].map((file) => readFileSync(file));
  const server = createServer({ cert, key }, (_, response) => response.end('ok'));
  await new Promise<void>((resolve) => servers.push(server.listen(0, '127.0.0.1', resolve)));
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("a certificate is accepted by its pin, and by the authority's file of another server with that secret", async () => {
  const [first, second] = [await prepared(), await prepared()];
  const url = await serve(first.home);
  expect([second.pin, pinIn(first.home)]).toEqual([first.pin, first.pin]);
  expect((await exchange(url, { ...LIMITS, token: withPin('token', first.pin) })).text).toBe('ok');
  const tls = new ClientTls({ caFile: tlsFileOf(second.home, 'ca.crt') }).connect();
  expect((await exchange(url, { ...LIMITS, tls })).text).toBe('ok');
  for (const key of ['ca.key', 'server.key'] as const) expect(statSync(tlsFileOf(first.home, key)).mode & 0o77).toBe(0);
});

test('the authority outlasts a change of the secret, and the loss of its certificate', async () => {
  const server = await prepared();
  writeFileSync(tlsFileOf(server.home, 'ca.crt'), '');
  expect(await keepAuthority(server, 'a-later-secret-of-the-cluster')).toBe(server.pin);
  rmSync(tlsFileOf(server.home, 'ca.key'));
  await expect(keepAuthority(server, 'a-later-secret-of-the-cluster')).rejects.toThrow('ca.key is missing');
});

test.each([
  ['stays while it is young', false, NAMES, 200],
  ['stays when a name is no longer wanted', false, ['box'], 0],
  ['is renewed months before its end', true, NAMES, 270],
  ['is renewed after its end', true, NAMES, 500],
  ['is renewed when the clock was set back', true, NAMES, -5],
  ['is renewed for a new name', true, [...NAMES, '10.0.0.5'], 0],
])('a certificate %s', async (_, isRenewed, names, days) => {
  const { home } = await prepared();
  const before = fingerprintIn(home);
  const thenUnixMs = Date.now() + days * DAY_MS;
  await keepCertificate(home, names, thenUnixMs);
  const { validFromDate, validToDate } = new X509Certificate(readFileSync(tlsFileOf(home, 'server.crt')));
  expect(fingerprintIn(home) !== before).toBe(isRenewed);
  expect(validFromDate.getTime() < thenUnixMs && thenUnixMs + 100 * DAY_MS < validToDate.getTime()).toBe(true);
});

test('a server with another secret than its peers makes no second authority, and takes a copy of theirs', async () => {
  const first = await prepared();
  const MUSTER_CLUSTER_COORDINATORS = `${await serve(first.home)},http://127.0.0.1:1`;
  const joining = settingsOf({ MUSTER_CLUSTER_COORDINATORS, MUSTER_BUS_URL: 'kafka://127.0.0.1:1' });
  await expect(keepAuthority(joining, 'a-later-secret-of-the-cluster')).rejects.toThrow('copy tls/ca.key');
  mkdirSync(join(joining.home, 'tls'), { recursive: true });
  copyFileSync(tlsFileOf(first.home, 'ca.key'), tlsFileOf(joining.home, 'ca.key'));
  expect(await keepAuthority(joining, 'a-later-secret-of-the-cluster')).toBe(first.pin);
});

test('a certificate bears every name of the server, and none that it cannot hold', async () => {
  const settings = settingsOf({ MUSTER_HTTP_NAMES: 'Muster.Example.com' }, '::');
  const names = namesOf(settings, { hostname: 'büro_1', addresses: ['10.0.0.5'] });
  expect(names).toEqual(['coordinator-1', 'localhost', '127.0.0.1', '::1', '10.0.0.5', 'muster.example.com']);
  await keepAuthority(settings, SECRET);
  await keepCertificate(settings.home, names, Date.now());
  const made = fingerprintIn(settings.home);
  await keepCertificate(settings.home, names, Date.now());
  expect(fingerprintIn(settings.home)).toBe(made);
});
