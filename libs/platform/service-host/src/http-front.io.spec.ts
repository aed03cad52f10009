import { Agent as HttpAgent, request as httpRequest } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { until } from '@muster/testing';
import { HttpFront } from './http-front.js';

/** Longer than a test may take: what ends sooner did not wait for it. */
const NEVER_MS = 600_000;

test('the end does not wait for connections without a request, whether they had one or not, as it does for requests under way', async () => {
  const front = new HttpFront(NEVER_MS);
  const port = await front.listen('127.0.0.1', 0);
  const agent = new HttpAgent({ keepAlive: true });
  await new Promise<void>((resolve, reject) =>
    httpRequest({ port, host: '127.0.0.1', agent }, (answer) => answer.resume().on('end', resolve))
      .on('error', reject)
      .end(),
  );
  const silent = connect(port, '127.0.0.1');
  await new Promise((resolve) => silent.once('connect', resolve));
  const cut = new Promise((resolve) => silent.once('close', resolve).on('error', () => undefined));
  await front.close();
  await cut;
  expect(silent.bytesRead).toBe(0);
  agent.destroy();
});

test('a request that came while the process stood still is answered, although its connection was idle before', async () => {
  const front = new HttpFront(NEVER_MS);
  const client = connect(await front.listen('127.0.0.1', 0), '127.0.0.1');
  await new Promise((resolve) => client.once('connect', resolve));
  const answered = new Promise((resolve, reject) => client.once('data', resolve).once('error', reject));
  const closed = front.close();
  client.write('GET / HTTP/1.1\r\nHost: front\r\n\r\n');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
  expect(String(await answered)).toMatch(/^HTTP\/1\.1 503 /);
  await closed;
});

test('a request on a kept-alive connection is answered just after the port has closed, and tells the caller to reconnect', async () => {
  const front = new HttpFront(NEVER_MS);
  const client = connect(await front.listen('127.0.0.1', 0), '127.0.0.1');
  const ask = (): Promise<string> =>
    new Promise((resolve, reject) => {
      client.once('data', (answer) => resolve(String(answer))).once('error', reject);
      client.once('end', () => reject(new Error('closed without an answer')));
      client.write('HEAD / HTTP/1.1\r\nHost: front\r\n\r\n');
    });
  expect(await ask()).toMatch(/^Connection: keep-alive/im);
  const closed = front.close();
  while (front.server.listening) await new Promise((resolve) => setImmediate(resolve));
  expect(await ask()).toMatch(/^Connection: close/im);
  await closed;
});

test('a connection that was made before the end is still taken, and its request answered', async () => {
  const front = new HttpFront(NEVER_MS);
  const port = await front.listen('127.0.0.1', 0);
  const client = connect(port, '127.0.0.1');
  client.write('GET / HTTP/1.1\r\nHost: front\r\n\r\n');
  const answered = new Promise((resolve, reject) => client.once('data', resolve).once('error', reject));
  // By then the kernel has established the connection, but the server has not accepted it.
  await new Promise<void>((resolve) => process.nextTick(resolve));
  await Promise.all([answered, front.close()]);
  expect(String(await answered)).toMatch(/^HTTP\/1\.1 503 /);
});

test('a web page of another origin changes nothing and upgrades nothing, and may ask; programs may do all', async () => {
  const front = new HttpFront();
  const port = await front.listen('127.0.0.1', 0);
  front.attach((_, response) => response.end());
  front.offerUpgrades((_, stream) => stream.end('HTTP/1.1 101 Hello\r\nConnection: Upgrade\r\nUpgrade: any\r\n\r\n'));
  front.openApplication();
  const answered = (method: string, headers: Record<string, string>): Promise<number | undefined> =>
    new Promise((resolve, reject) =>
      httpRequest({ port, host: '127.0.0.1', method, headers, agent: false })
        .on('upgrade', (answer, socket) => {
          socket.destroy();
          resolve(answer.statusCode);
        })
        .on('response', (answer) => answer.resume().on('end', () => resolve(answer.statusCode)))
        .on('error', reject)
        .end(),
    );
  // `curl --http2` offers that, and takes an ordinary answer.
  expect(await answered('GET', { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c' })).toBe(200);
  const origin = 'http://other.example';
  const upgrade = { connection: 'Upgrade', upgrade: 'any' };
  expect([await answered('POST', {}), await answered('GET', upgrade), await answered('GET', { origin })]).toEqual([
    200, 101, 200,
  ]);
  expect([await answered('POST', { origin }), await answered('GET', { ...upgrade, origin })]).toEqual([403, 403]);
  await front.close();
});

test.each([
  ['HTTP/2, which some clients offer with every request', 'h2c', '/ours'],
  ['a protocol on a path that takes none', 'any', '/other'],
])('an offer to speak %s is answered like any other request', async (_, upgrade, path) => {
  const front = new HttpFront();
  front.offerUpgrades(
    (_request, stream) => stream.end('HTTP/1.1 101 Hello\r\n\r\n'),
    ({ url }) => url === '/ours',
  );
  const client = connect(await front.listen('127.0.0.1', 0), '127.0.0.1');
  const answered = new Promise((resolve, reject) => client.once('data', resolve).once('error', reject));
  client.write(`GET ${path} HTTP/1.1\r\nHost: front\r\nConnection: Upgrade\r\nUpgrade: ${upgrade}\r\n\r\n`);
  expect(String(await answered)).toMatch(/^HTTP\/1\.1 503 /);
  client.destroy();
  await front.close();
});

test('many connections that end within a head are closed over several turns, each with its answer', async () => {
  const front = new HttpFront(NEVER_MS);
  const port = await front.listen('127.0.0.1', 0);
  let [accepted, postponed] = [0, 0];
  front.server.on('connection', () => (accepted += 1));
  front.server.on('clientError', (_error, socket) => (postponed += socket.destroyed ? 0 : 1));
  const clients = Array.from({ length: 100 }, () => connect(port, '127.0.0.1'));
  await until('all are connected', () => accepted === 100 && clients.every(({ connecting }) => !connecting));
  const answers = await Promise.all(clients.map((client) => text(client.end('GET / HT'))));
  await front.close();
  expect(new Set(answers.map((answer) => answer.slice(0, 12)))).toEqual(new Set(['HTTP/1.1 400']));
  expect(postponed).toBeGreaterThan(0);
});
