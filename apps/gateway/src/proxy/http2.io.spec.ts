/** Callers of HTTP/2 by prior knowledge, and members of HTTP/1.1. */
import { once } from 'node:events';
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type OutgoingHttpHeaders,
} from 'node:http2';
import { connect as connectTcp } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { until } from '@muster/testing';
import { startFronted } from '../../testing/fronted-proxy.js';
import { memberOf } from '../../testing/members.js';
import { type Handle, says, Upstream } from '../../testing/upstream.js';

const opened: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of opened.splice(0).toReversed()) await close();
});

const ignore = (): void => undefined;

async function gateway(handle: Handle, streamsMax?: number) {
  const shop = await Upstream.start(handle);
  const routes = [{ prefix: '/shop', target: '/', service: 'shop', allow: 'anyone' } as const];
  const fronted = await startFronted([memberOf('a', { service: 'shop', httpUrl: shop.url })], { routes, streamsMax });
  opened.push(
    () => fronted.close(),
    () => shop.kill(),
  );
  const open = (): ClientHttp2Session => {
    const session = connect(`http://127.0.0.1:${fronted.port}`).on('error', ignore);
    opened.push(() => session.destroy());
    return session;
  };
  return { ...fronted, shop, open, session: open() };
}

const request = (
  session: ClientHttp2Session,
  path: string,
  headers: OutgoingHttpHeaders = {},
  signal?: AbortSignal,
): ClientHttp2Stream => session.request({ ':path': path, ...headers }, { signal }).on('error', ignore);

async function ask(session: ClientHttp2Session, path: string, headers: OutgoingHttpHeaders = {}, body?: Buffer) {
  const stream = request(session, path, headers);
  if (!stream.writableEnded) stream.end(body);
  const [[head], answer] = await Promise.all([once(stream, 'response'), buffer(stream)]);
  return { head, answer, text: answer.toString() };
}

const closeCodeOf = (stream: ClientHttp2Stream): Promise<number> =>
  new Promise((resolve) => stream.resume().once('close', () => resolve(stream.rstCode)));

test('a request reaches a member of HTTP/1.1 with its host, cookies and body, and the answer keeps its headers', async () => {
  let got: object = {};
  const { session, port } = await gateway((incoming, response) => {
    got = { url: incoming.url, ...incoming.headers };
    response.writeHead(201, 'Made', [
      'ETag',
      'a',
      'ETag',
      'b',
      'Set-Cookie',
      'x=1',
      'Set-Cookie',
      'y=2',
      'Keep-Alive',
      'timeout=5',
    ]);
    incoming.pipe(response);
  });
  const body = Buffer.alloc(3_000_000, 'order ');
  const { head, answer } = await ask(session, '/shop/orders?a=1', { ':method': 'POST', cookie: ['a=1', 'b=2'] }, body);
  expect(got).toMatchObject({
    url: '/orders?a=1',
    cookie: 'a=1; b=2',
    'x-forwarded-host': `127.0.0.1:${port}`,
    via: '2.0 muster-gateway',
  });
  expect(head).toMatchObject({ ':status': 201, 'set-cookie': ['x=1', 'y=2'], 'x-muster-node': 'a' });
  expect(answer.equals(body)).toBe(true);
});

test.each([
  ['GET', 200, 'shop'],
  ['HEAD', 200, ''],
  ['GET', 204, ''],
  ['GET', 304, ''],
])('%s with the status %d ends cleanly', async (method, status, expected) => {
  const { session } = await gateway((_, response) => response.writeHead(status).end('shop'));
  expect(await ask(session, '/shop', { ':method': method })).toMatchObject({
    head: { ':status': status },
    text: expected,
  });
});

test("the gateway's own paths reach its application by HTTP/1.1, with the caller's address and forwarded headers", async () => {
  const { session } = await gateway(says('shop'));
  expect(
    JSON.parse((await ask(session, '/cluster/status', { cookie: ['a=1', 'b=2'], 'x-forwarded-for': '10.0.0.9' })).text),
  ).toMatchObject({
    httpVersion: '1.1',
    address: '127.0.0.1',
    headers: { cookie: 'a=1; b=2', 'x-forwarded-for': '10.0.0.9' },
  });
});

test('an answer that breaks off is reset, and an upload that is reset never arrives whole', async () => {
  const uploads: boolean[] = [];
  const { session, shop } = await gateway((incoming, response) => {
    if (incoming.method === 'GET') response.write('half', () => response.destroy());
    else incoming.resume().on('close', () => uploads.push(incoming.complete));
  });
  expect(await closeCodeOf(request(session, '/shop'))).toBe(constants.NGHTTP2_INTERNAL_ERROR);
  const leaving = new AbortController();
  request(session, '/shop', { ':method': 'POST' }, leaving.signal).write('half');
  await until('the member has the upload', () => shop.requestCount === 2);
  leaving.abort();
  await until('the member has lost it', () => uploads.length > 0);
  expect(uploads).toEqual([false]);
});

test('a caller that closes its connection ends its requests at the member', async () => {
  let isClosed = false;
  const { session, shop } = await gateway((_, response) => response.on('close', () => (isClosed = true)));
  request(session, '/shop');
  await until('the member has the request', () => shop.requestCount === 1);
  session.destroy();
  expect(await until('it has ended', () => isClosed)).toBe(true);
});

test('HTTP/1.1 is still served when its first bytes come one by one, and begin like the preface', async () => {
  const { port } = await gateway(says('shop'));
  const socket = connectTcp({ port, host: '127.0.0.1', noDelay: true });
  for (const piece of ['P', 'R', 'OPFIND /shop HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n'])
    await new Promise((resolve) => socket.write(piece, () => setImmediate(resolve)));
  expect(await text(socket)).toMatch(/^HTTP\/1.1 200 .*shop$/s);
});

describe('limits', () => {
  test('large headers get an answer that names the limit', async () => {
    const { session } = await gateway(says('shop'));
    expect(await ask(session, '/shop', { note: 'x'.repeat(20_000) })).toMatchObject({
      head: { ':status': 431 },
      text: expect.stringContaining('16 KB'),
    });
    expect((await ask(session, '/shop', { note: 'x'.repeat(15_000) })).text).toBe('shop');
  });

  test('a connection with all its streams open holds up no other', async () => {
    const { session, shop, open } = await gateway(({ url }, response) => url === '/held' || response.end('shop'), 5);
    await once(session, 'remoteSettings');
    for (let at = 0; at < 20; at++) request(session, '/shop/held');
    await until('five are at the member', () => shop.requestCount === 5);
    expect([(await ask(open(), '/shop')).text, shop.requestCount]).toEqual(['shop', 6]);
  });

  test('a flood of resets loses its connection, reaches no member, and leaves others served', async () => {
    const { port, shop, session } = await gateway(says('shop'));
    const frame = (type: number, flags: number, id: number, payload: Buffer): Buffer => {
      const head = Buffer.from([0, 0, payload.length, type, flags, 0, 0, 0, 0]);
      head.writeUInt32BE(id, 5);
      return Buffer.concat([head, payload]);
    };
    // GET, http, the path and an authority, as HPACK writes them.
    const get = Buffer.from('\x82\x86\x04\x05/shop\x01\x01a', 'latin1');
    const flood = Array.from({ length: 20_000 }, (_, at) => [
      frame(1, 5, 2 * at + 1, get),
      frame(3, 0, 2 * at + 1, Buffer.of(0, 0, 0, 8)),
    ]);
    const received: Buffer[] = [];
    const socket = connectTcp(port, '127.0.0.1')
      .on('error', ignore)
      .on('data', (chunk: Buffer) => received.push(chunk));
    opened.push(() => socket.destroy());
    socket.write(
      Buffer.concat([
        Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
        frame(4, 0, 0, Buffer.alloc(0)),
        ...flood.flat(),
      ]),
    );
    const goAwayHead = frame(7, 0, 0, Buffer.alloc(0)).subarray(3);
    await until('the caller is told to go away', () => Buffer.concat(received).includes(goAwayHead));
    expect((await ask(session, '/shop')).text).toBe('shop');
    expect(shop.requestCount).toBeLessThan(10);
  });
});
