/** A gateway with two threads, over TLS. Connections alternate, so any two in a row reach both threads. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { request, type RequestOptions } from 'node:https';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { buffer, json, text } from 'node:stream/consumers';
import { digestOfKey, drawApiKey, editUsers, hashPassword, withUser } from '@muster/accounts';
import type { RunningService } from '@muster/service-host';
import { TestAuthority, until } from '@muster/testing';
import { closeFrame } from '../src/proxy/web-socket-close.js';
import { gateways } from '../testing/running-gateway.js';
import { Upstream } from '../testing/upstream.js';

const KEY = drawApiKey();
const ADA = { name: 'ada', password: 'correct horse battery' };
const UPGRADE = { connection: 'Upgrade', upgrade: 'websocket' };
const world = gateways();
const routesFile = join(world.folder, 'routes.yaml');
const ROUTES = 'routes:\n  - { prefix: /shop, service: consumer }\n';
const held: ServerResponse[] = [];
let gateway: RunningService;
let tls: RequestOptions;

/** Each request has a connection of its own, and claims to come through a proxy, so that it has no local rights. */
const ask = (path: string, headers = {}, body?: object, options = tls): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const all = { 'x-forwarded-for': '127.0.0.2', 'content-type': 'application/json', ...headers };
    request(gateway.host.httpUrl + path, { ...options, method: body ? 'POST' : 'GET', headers: all, agent: false })
      .on('response', resolve)
      .on('upgrade', resolve)
      .on('error', reject)
      .end(JSON.stringify(body));
  });
const atBoth = (...asked: Parameters<typeof ask>): Promise<IncomingMessage[]> =>
  Promise.all([ask(...asked), ask(...asked)]);
const statuses = async (...asked: Parameters<typeof ask>): Promise<string> =>
  (await atBoth(...asked)).map((answer) => answer.resume().statusCode).join();
const metricIs = (line: string): Promise<unknown> =>
  until(line, async () => (await text(await ask('/metrics'))).includes(`\n${line}\n`));
const withKey = { authorization: `Bearer ${KEY}` };

async function member(): Promise<Upstream> {
  const upstream = await Upstream.start(({ url, headers }, response) => {
    if (url === '/held') held.push(response);
    else if (url === '/events') response.setHeader('Content-Type', 'text/event-stream').flushHeaders();
    else response.end(`${String(headers['x-muster-user'])} ${headers.authorization ?? headers.cookie ?? 'no proof'}`);
  });
  upstream.onUpgrade((_, socket) => {
    socket
      .on('error', () => {})
      .on('end', () => socket.end())
      .resume();
    socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
  });
  world.open.push(() => upstream.kill());
  return upstream;
}

beforeAll(async () => {
  const authority = await TestAuthority.create(world.folder);
  const { certFile, keyFile } = await authority.issue('gateway');
  tls = { ca: readFileSync(authority.caFile), cert: readFileSync(certFile), key: readFileSync(keyFile) };
  for (const [name, proof] of Object.entries({ ada: await hashPassword(ADA.password), ci: digestOfKey(KEY) }))
    await editUsers(join(world.folder, 'users'), (users) => withUser(users, { name, role: 'viewer', proof }));
  writeFileSync(routesFile, ROUTES);
  const coordinator = await world.coordinator(['consumer-1', { httpUrl: (await member()).url }]);
  gateway = await world.gateway([coordinator.url], {
    MUSTER_GATEWAY_THREADS: '2',
    MUSTER_GATEWAY_INFLIGHT_MAX: '4',
    MUSTER_GATEWAY_STREAM_AFTER_MS: '120000',
    MUSTER_GATEWAY_UPGRADES_MAX: '2',
    MUSTER_GATEWAY_CONNECT_TIMEOUT_MS: '60000',
    MUSTER_GATEWAY_HEADERS_TIMEOUT_MS: '120000',
    MUSTER_GATEWAY_ROUTES_FILE: routesFile,
    MUSTER_TLS_CERT_FILE: certFile,
    MUSTER_TLS_KEY_FILE: keyFile,
    MUSTER_TLS_CA_FILE: authority.caFile,
    MUSTER_TLS_CLIENT_CERTS: 'require',
  });
  await until('the gateway is ready', async () => (await statuses('/health/ready')) === '200,200');
});
afterAll(() => world.close());

test('both threads proxy, keep an API key to themselves, and are counted together', async () => {
  let inMainThread = 0;
  gateway.app.getHttpServer().on('request', () => (inMainThread += 1));
  for (const answer of await atBoth('/shop', withKey)) expect(await text(answer)).toBe('ci no proof');
  expect(inMainThread).toBe(1);
  await metricIs('gateway_requests_total{service="consumer",outcome="2xx"} 2');
  await metricIs('gateway_request_duration_seconds_count{service="consumer"} 2');
  expect(await json(await ask('/cluster/routes', withKey))).toMatchObject({ members: [{ answered: 2 }] });
});

test('both threads speak HTTP/2 by ALPN, and check its callers as they do others', async () => {
  const { ca, cert, key } = tls;
  const askByHttp2 = async (path: string, headers = {}, options: object = { ca, cert, key }): Promise<unknown> => {
    const session = connectHttp2(gateway.host.httpUrl, options);
    const [head] = await once(
      session.request({ ':path': path, 'x-forwarded-for': '127.0.0.2', ...headers }),
      'response',
    );
    session.destroy();
    return head[':status'];
  };
  const inTurn = async (...asked: Parameters<typeof askByHttp2>) =>
    [await askByHttp2(...asked), await askByHttp2(...asked)].join();
  expect(await inTurn('/shop', withKey)).toBe('200,200');
  expect(await inTurn('/shop')).toBe('401,401');
  expect(await inTurn('/cluster/routes', withKey)).toBe('200,200');
  expect(await inTurn('/shop', withKey, { ca })).toBe('403,403');
  expect(await inTurn('/cluster/routes', withKey, { ca })).toBe('403,403');
});

test('the limit on requests holds for both threads together', async () => {
  const waiting = [statuses('/shop/held', withKey), statuses('/shop/held', withKey)];
  await until('the member has four', () => held.length === 4);
  expect(await statuses('/shop', withKey)).toBe('503,503');
  for (const response of held.splice(0)) response.end();
  expect(await Promise.all(waiting)).toEqual(['200,200', '200,200']);
  await metricIs('gateway_requests_inflight 0');
});

test("the gateway's own paths see the client's certificate, address and protocol", async () => {
  const uncertified = (path: string): Promise<string> => statuses(path, withKey, undefined, { ca: tls.ca });
  expect(await uncertified('/cluster/status')).toBe('403,403');
  expect(await uncertified('/shop')).toBe('403,403');
  expect(await uncertified('/health/live')).toBe('200,200');
  expect(await statuses('/cluster/status', UPGRADE)).toBe('200,200');
  for (const [path, status] of [
    ['/health/live', 200],
    ['/cluster/status', 400],
  ]) {
    const sockets = [1, 2].map(() => connect(gateway.port, '127.0.0.1'));
    for (const socket of sockets) socket.write(`GET ${path} HTTP/1.0\r\n\r\n`);
    for (const socket of sockets) expect(await text(socket)).toContain(`HTTP/1.1 ${status} `);
  }
});

test('a reader of the live view that leaves frees its place', async () => {
  const readers = await atBoth('/cluster/watch');
  await metricIs('gateway_watchers 2');
  for (const reader of readers) reader.destroy();
  await metricIs('gateway_watchers 0');
});

test('a sign-out counts in both threads, and ends their WebSockets and event streams', async () => {
  const signedIn = await ask('/login', {}, ADA);
  const cookie = signedIn.headers['set-cookie']?.[0]?.split(';')[0];
  const { csrfToken } = (await json(signedIn)) as { csrfToken: string };
  for (const answer of await atBoth('/shop', { cookie })) expect(await text(answer)).toBe('ada no proof');
  const sockets: Socket[] = (await atBoth('/shop', { cookie, ...UPGRADE })).map(({ socket }) => socket);
  await metricIs('gateway_upgrades_open 2');
  expect(await statuses('/shop', { cookie, ...UPGRADE })).toBe('503,503');
  const cuts = (await atBoth('/shop/events', { cookie })).map((stream) => once(stream, 'error'));
  expect((await ask('/logout', { cookie }, { csrfToken })).resume().statusCode).toBe(204);
  expect(await statuses('/shop', { cookie })).toBe('401,401');
  for (const socket of sockets) expect(await buffer(socket)).toEqual(closeFrame(null));
  await Promise.all(cuts);
});

test('a changed route counts in both threads', async () => {
  writeFileSync(routesFile, ROUTES.replace(' }', ', allow: anyone }'));
  await until('the route is open', async () => (await statuses('/shop')) === '200,200');
});

test('a shutdown waits for the request of a worker thread', async () => {
  const server = gateway.app.getHttpServer();
  // Only the worker's request goes on.
  server.removeAllListeners('request').on('request', (_, response) => response.destroy());
  const answers = Promise.any([ask('/shop/held', withKey), ask('/shop/held', withKey)]);
  await until('the member has it', () => held.length === 1);
  const closed = world.open.pop()?.();
  await once(server, 'close');
  for (const response of held) response.end('late');
  expect(await text(await answers)).toBe('late');
  await closed;
});
