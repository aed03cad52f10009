/** @quick */
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Certificate, TestAuthority } from '@muster/testing';
import { ClientTls } from './client-tls.js';
import { exchange } from './exchange.js';
import { Connections } from './request-of.js';
import { noWeakerThan } from './send-request.js';
import { pinOfAuthority } from './server-proof.js';
import { pinOf, withoutPin, withPin } from './token-pin.js';

const LIMITS = { timeoutMs: 30_000, bytesMax: 100 };
const SECRET = 'a-secret-of-some-length';
const folder = mkdtempSync(join(tmpdir(), 'pin-'));
const now = Date.now.bind(Date);
const servers: Server[] = [];
const read = (file: string): string => readFileSync(file, 'utf8');
const tokenOf = ({ caFile }: TestAuthority): string =>
  withPin(SECRET, pinOfAuthority(new X509Certificate(read(caFile))));
let ours: TestAuthority;
let theirs: TestAuthority;

beforeAll(async () => {
  // Both have one name, so that only their keys tell them apart.
  ours = await TestAuthority.create(mkdtempSync(join(folder, 'ours-')));
  theirs = await TestAuthority.create(mkdtempSync(join(folder, 'theirs-')));
});
afterEach(() => {
  Date.now = now;
  for (const server of servers.splice(0)) server.close();
});
afterAll(() => rmSync(folder, { recursive: true }));

async function listen(server: Server): Promise<string> {
  await new Promise<void>((resolve) => servers.push(server.listen(0, '127.0.0.1', resolve)));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Answers with the token and the caller's port. `heard` resolves with all that the first connection has sent. */
async function serve({ certFile, keyFile }: Certificate, sentAlong: TestAuthority) {
  const server = createServer({ cert: read(certFile) + read(sentAlong.caFile), key: read(keyFile) }, (from, to) =>
    to.end(`${from.headers.authorization} ${from.socket.remotePort}`),
  );
  const heard = new Promise<string>((resolve) => {
    let text = '';
    server.once('secureConnection', (socket) => socket.on('data', (piece) => (text += piece)));
    server.once('connection', (socket) => socket.on('close', () => resolve(text)));
  });
  return { at: await listen(server), heard };
}

test.each(['https', 'http'])('the pinned authority proves a server under any name, also at %s://', async (scheme) => {
  const { at } = await serve(await ours.issue('server', 'elsewhere', 'DNS:elsewhere.example'), ours);
  const { text } = await exchange(`${scheme}://${at}`, { ...LIMITS, token: tokenOf(ours) });
  expect(text).toMatch(`Bearer ${SECRET} `);
});

test('a certificate that is trusted for the host is proof too, and one for another host is not', async () => {
  const options = { ...LIMITS, token: tokenOf(ours), tls: new ClientTls({ caFile: theirs.caFile }).connect() };
  const right = await serve(await theirs.issue('ingress'), theirs);
  expect((await exchange(`https://${right.at}`, options)).status).toBe(200);
  const wrong = await serve(await theirs.issue('other', 'other', 'DNS:other.example'), theirs);
  await expect(exchange(`https://${wrong.at}`, options)).rejects.toThrow('its certificate is for other.example');
  expect(await wrong.heard).toBe('');
});

test.each(['its own authority', 'the pinned authority'])('a stranger who shows %s hears nothing', async (shown) => {
  const { at, heard } = await serve(await theirs.issue('server'), shown === 'its own authority' ? theirs : ours);
  let isConnected = false;
  const onConnected = (): void => void (isConnected = true);
  const request = { ...LIMITS, method: 'POST', body: 'data', token: tokenOf(ours), onConnected };
  await expect(exchange(`https://${at}`, request)).rejects.toThrow('so the token was not sent');
  expect([await heard, isConnected]).toEqual(['', false]);
});

test('a certificate of the pinned authority proves nothing once it has expired', async () => {
  const { at, heard } = await serve(await ours.issue('server'), ours);
  Date.now = () => now() + 3 * 86_400_000;
  await expect(exchange(`https://${at}`, { ...LIMITS, token: tokenOf(ours) })).rejects.toThrow('has expired');
  expect(await heard).toBe('');
});

test('a server without TLS gets no token with a pin, and gets one without', async () => {
  const at = await listen(createHttpServer((from, to) => to.end(from.headers.authorization)));
  await expect(exchange(`http://${at}`, { ...LIMITS, token: tokenOf(ours) })).rejects.toThrow(
    'it speaks only plain HTTP, so the token was not sent',
  );
  expect((await exchange(`http://${at}`, { ...LIMITS, token: SECRET })).text).toBe(`Bearer ${SECRET}`);
});

test('a proven connection is reused for its pin alone, and each new one is proven again', async () => {
  const { at } = await serve(await ours.issue('server'), ours);
  const keepAlive = new Connections(60_000);
  const ask = async (token: string) => (await exchange(`https://${at}`, { ...LIMITS, keepAlive, token })).text;
  const first = await ask(tokenOf(ours));
  expect(await ask(tokenOf(ours))).toBe(first);
  await expect(ask(SECRET)).rejects.toThrow('an authority that is not known here');
  await expect(ask(tokenOf(theirs))).rejects.toThrow('so the token was not sent');
  expect(await ask(tokenOf(ours))).not.toBe(first);
  keepAlive.agentFor('https:').destroy();
});

test('a request without a token can have a pin of its own', async () => {
  const { at } = await serve(await ours.issue('server'), ours);
  const tls = new ClientTls({ pin: pinOf(tokenOf(ours)) ?? '' }).connect();
  expect((await exchange(`http://${at}`, { ...LIMITS, tls })).text).toMatch(/^undefined /);
});

test('only 32 hexadecimal digits after a last tilde are a pin', () => {
  const pin = 'ab'.repeat(16);
  expect([`x~y~${pin}`, `x~${pin}0`, 'x~y', pin].map(pinOf)).toEqual([pin, null, null, null]);
  expect([withoutPin(`x~y~${pin}`), withPin(`x~${'0'.repeat(32)}`, pin)]).toEqual(['x~y', `x~${pin}`]);
});

test('an address from a seed with HTTPS is called by HTTPS', () => {
  expect(noWeakerThan('https://one', 'http://two:8081/')).toBe('https://two:8081/');
  expect(noWeakerThan('http://one', 'http://two:8081/')).toBe('http://two:8081/');
  expect(noWeakerThan('http://one', 'https://two:8081/')).toBe('https://two:8081/');
});
