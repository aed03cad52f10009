import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import http from 'node:http';
import { createServer, type Server } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ForwardProxy, freePort, Inbox, TestAuthority, until } from '@muster/testing';
import { egressFetch } from './egress-fetch.js';
import { exchange } from './exchange.js';
import { secureContextOf } from './pem.js';
import { proxyOf } from './proxy-of.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-proxy-'));
const urls = { http: '', https: '' };
let proxy: ForwardProxy;
let inbox: Inbox;
let secure: Server;
let ca: string;

beforeAll(async () => {
  const authority = await TestAuthority.create(folder);
  const { certFile, keyFile } = await authority.issue('hooks', 'hooks', 'DNS:hooks.test');
  ca = readFileSync(authority.caFile, 'utf8');
  const port = await freePort();
  secure = createServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) }, ({ headers }, response) =>
    response.end(JSON.stringify(headers)),
  );
  await new Promise<void>((resolve) => secure.listen(port, '127.0.0.1', resolve));
  urls.https = `https://hooks.test:${port}`;
});
afterAll(() => {
  secure.close();
  rmSync(folder, { recursive: true });
});
beforeEach(async () => {
  [proxy, inbox] = [await ForwardProxy.open(), await Inbox.open()];
  urls.http = inbox.url.replace('127.0.0.1', 'hooks.test');
});
afterEach(async () => {
  delete process.env['http_proxy'];
  await Promise.all([proxy.close(), inbox.close()]);
});

const through = (url: string, address = proxy.url, signal = AbortSignal.timeout(30_000)) =>
  exchange(url, {
    signal,
    bytesMax: 1000,
    tls: { secureContext: secureContextOf({ ca }) },
    proxy: proxyOf(new URL(url), { HTTP_PROXY: address, HTTPS_PROXY: address }),
  });

test('HTTPS is tunnelled: the proxy sees only the host, and the host does not see the log-in of the proxy', async () => {
  const { text } = await through(`${urls.https.replace('//', '//ada:pw@')}/secret`);
  const { host } = new URL(urls.https);
  expect(JSON.parse(text)).toEqual({ host, authorization: `Basic ${btoa('ada:pw')}`, connection: 'close' });
  expect(proxy.seen).toEqual([`CONNECT ${host}`]);
});

test('the certificate at the end of a tunnel must be for the host', async () => {
  await expect(through(urls.https.replace('hooks', 'other'))).rejects.toThrow('its certificate is for hooks.test');
});

test('HTTP is forwarded, with the log-in of the address as a header', async () => {
  await through(`${urls.http.replace('//', '//ada:pw@')}/a?b=c`);
  expect(proxy.seen).toEqual([`GET ${urls.http}/a?b=c`]);
  expect(inbox.received[0]?.headers).toMatchObject({
    host: new URL(urls.http).host,
    authorization: `Basic ${btoa('ada:pw')}`,
  });
});

describe.each(['http', 'https'] as const)('for %s', (scheme) => {
  const variable = `${scheme.toUpperCase()}_PROXY`;

  test('a proxy that is away or wants another log-in is named by its variable', async () => {
    await expect(through(urls[scheme], `me:pw@127.0.0.1:${await freePort()}`)).rejects.toThrow(
      new RegExp(`^the connection to the proxy in ${variable} failed \\(ECONNREFUSED\\)$`),
    );
    await expect(through(urls[scheme], proxy.url.replace('me:', 'you:'))).rejects.toThrow(
      `the proxy in ${variable} answered 407: it wants a valid log-in`,
    );
  });

  test('a request that gives up on a silent proxy leaves no connection', async () => {
    proxy.behaviour = 'silent';
    const deadline = new AbortController();
    const request = through(urls[scheme], proxy.url, deadline.signal);
    await until('the proxy is asked', () => proxy.seen[0]);
    deadline.abort(new Error('too late'));
    await expect(request).rejects.toThrow('too late');
    await until('the connection is closed', () => proxy.sockets.size === 0);
  });
});

test("requests inside the cluster take no proxy, even if Node's global agent does", async () => {
  const before = http.globalAgent;
  // As with NODE_USE_ENV_PROXY.
  http.globalAgent = new http.Agent({ proxyEnv: { HTTP_PROXY: proxy.url } });
  try {
    for (const keepAlive of [true, false]) await exchange(inbox.url, { timeoutMs: 30_000, bytesMax: 10, keepAlive });
  } finally {
    http.globalAgent = before;
  }
  expect([inbox.received.length, proxy.seen]).toEqual([2, []]);
});

test('egressFetch posts a form through the proxy, and gives its log-in to no other host that it is sent to', async () => {
  process.env['http_proxy'] = proxy.url;
  const next: Record<string, string> = { '/a': '/b', '/b': `${inbox.url}/c` };
  inbox.answer = (response, { path }) =>
    path in next ? response.writeHead(307, { location: next[path] }).end() : response.end('{"ok":true}');
  const answer = await egressFetch(`${urls.http}/a`, {
    method: 'POST',
    headers: { authorization: 'Basic x' },
    body: new URLSearchParams({ a: 'b c' }),
    signal: AbortSignal.timeout(30_000),
  });
  expect(await answer.json()).toEqual({ ok: true });
  expect(proxy.seen).toEqual([`POST ${urls.http}/a`, `POST ${urls.http}/b`]);
  expect(inbox.received.map(({ text, headers }) => [text, headers.authorization])).toEqual([
    ['a=b+c', 'Basic x'],
    ['a=b+c', 'Basic x'],
    ['a=b+c', undefined],
  ]);
});
