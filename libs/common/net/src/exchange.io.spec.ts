import { createServer, type RequestListener, type Server } from 'node:http';
import { text } from 'node:stream/consumers';
import { freePort } from '@muster/testing';
import { exchange } from './exchange.js';
import { Connections } from './request-of.js';

const LIMITS = { timeoutMs: 30_000, bytesMax: 100 };
const servers: Server[] = [];
afterEach(() => servers.splice(0).forEach((server) => server.close().closeAllConnections()));

async function serve(listener: RequestListener): Promise<string> {
  const port = await freePort();
  await new Promise<void>((resolve) => servers.push(createServer(listener).listen(port, '127.0.0.1', resolve)));
  return `http://127.0.0.1:${port}`;
}

test('a body is sent with its length in bytes, and an answer of any status is returned', async () => {
  const url = await serve((request, response) => {
    void text(request).then((body) => response.writeHead(503).end(`${request.headers['content-length']} ${body}`));
  });
  expect(await exchange(url, { ...LIMITS, method: 'POST', body: 'é' })).toMatchObject({ status: 503, text: '2 é' });
});

test.each<[string, RequestListener, string]>([
  ['never answers', () => {}, 'no answer within 300 ms'],
  ['stops within its answer', (_, response) => response.write('half'), 'no answer within 300 ms'],
])('a server that %s fails the request at its deadline', async (_, listener, message) => {
  await expect(exchange(await serve(listener), { ...LIMITS, timeoutMs: 300 })).rejects.toThrow(message);
});

test('a caller with connections of its own reuses them, and shares them with nobody', async () => {
  const url = await serve((request, response) => response.end(String(request.socket.remotePort)));
  const [one, other] = [new Connections(60_000), new Connections(60_000)];
  const ports: string[] = [];
  for (const keepAlive of [one, other, one]) ports.push((await exchange(url, { ...LIMITS, keepAlive })).text);
  expect([ports[2], new Set(ports).size]).toEqual([ports[0], 2]);
});

test('an answer above the limit is refused', async () => {
  const url = await serve((_, response) => response.end('x'.repeat(101)));
  await expect(exchange(url, LIMITS)).rejects.toThrow('its answer exceeds 100 bytes');
});

test('an abort fails the request with its reason', async () => {
  const stop = new AbortController();
  const url = await serve(() => stop.abort(new Error('another one leads now')));
  await expect(exchange(url, { bytesMax: 100, signal: stop.signal })).rejects.toThrow('another one leads now');
});

test('the caller learns whether a failed request may have arrived', async () => {
  let connections = 0;
  const options = { ...LIMITS, onConnected: () => void connections++ };
  await expect(exchange(`http://127.0.0.1:${await freePort()}`, options)).rejects.toThrow('ECONNREFUSED');
  expect(connections).toBe(0);
  await expect(exchange(await serve(({ socket }) => socket.destroy()), options)).rejects.toThrow('socket hang up');
  expect(connections).toBe(1);
});
