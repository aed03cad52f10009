/** The prober asks real servers who answers there. */
import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer, type Server as TcpServer } from 'node:net';
import { type Answerer, IDENTITY_HEADER, IDENTITY_PATH } from '@muster/contracts';
import { addressProber, Reach } from '@muster/prober';
import { freePort } from '@muster/testing';
import type { Undo } from '../hooks/guards.js';
import { answerIdentity } from './identity-answer.js';

const SHOP = { nodeId: 'shop-1', service: 'shop' };
const undo: Undo[] = [];
let seen: string[] = [];

const application: RequestListener = (request, response) => {
  seen.push(request.url ?? '');
  response.end('the application');
};
async function listening(server: Server | TcpServer): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  undo.push(() => void server.close());
  return (server.address() as AddressInfo).port;
}
function join(member = SHOP, tags: Record<string, string> = {}): void {
  undo.push(answerIdentity(() => ({ ...member, tags, httpUrl: 'http://shop.example:3000' })));
}
const ask = (port: number, timeLimitMs = 30_000, own = 'http://127.0.0.1'): Promise<readonly Answerer[] | null> =>
  new Promise((resolve) => addressProber(new Reach([own]), timeLimitMs).ask(`http://127.0.0.1:${port}`, resolve));

/** Sends the raw requests on one connection, and returns all that comes back. */
async function exchange(port: number, requestsFrom: (sourcePort: number) => string): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  socket.write(requestsFrom(socket.localPort ?? 0));
  return Buffer.concat(await socket.toArray()).toString();
}
const question = (host: string, sourcePort: number): string =>
  `GET ${IDENTITY_PATH} HTTP/1.1\r\nhost: ${host}\r\n${IDENTITY_HEADER}: ${sourcePort}\r\n\r\n`;

afterEach(() => {
  for (const step of undo.splice(0)) step();
  seen = [];
});

test('the agent names the members of its process, and the application notices nothing', async () => {
  const server = createServer(application);
  const port = await listening(server);
  join(SHOP, { 'muster-environment': 'staging' });
  join({ nodeId: 'cart-1', service: 'cart' });
  expect(await ask(port)).toEqual([
    { ...SHOP, environment: 'staging' },
    { nodeId: 'cart-1', service: 'cart' },
  ]);
  await exchange(port, (sourcePort) => question('localhost', sourcePort).repeat(3));
  expect([seen, Object.hasOwn(server, 'emit')]).toEqual([[], false]);
  expect(await (await fetch(`http://127.0.0.1:${port}${IDENTITY_PATH}`)).text()).toBe('the application');
});

test('a question that a proxy has passed on names nobody, and does not reach the application', async () => {
  const port = await listening(createServer(application));
  join();
  const proxy = createTcpServer((socket) => {
    const onward = connect(port, '127.0.0.1');
    socket
      .on('error', () => onward.destroy())
      .pipe(onward)
      .pipe(socket);
  });
  expect([await ask(await listening(proxy)), seen]).toEqual([[], []]);
});

test.each([
  ['shop.example', true],
  ['[::1]:3000', true],
  ['cart.example', false],
])('under the host name %s, it names itself: %s', async (host, isNamed) => {
  const port = await listening(createServer(application));
  join();
  expect((await exchange(port, (sourcePort) => question(host, sourcePort))).includes('shop-1')).toBe(isNamed);
});

test('a server without an agent, and one that hangs up, have answered without a name', async () => {
  expect(await ask(await listening(createServer(application)))).toEqual([]);
  expect(await ask(await listening(createTcpServer((socket) => socket.destroy())))).toEqual([]);
});

test('a closed port, a silent server and an address out of reach give no answer', async () => {
  expect(await ask(await freePort())).toBeNull();
  expect(await ask(await listening(createServer(() => undefined)), 50)).toBeNull();
  expect([await ask(await listening(createServer(application)), 30_000, 'http://10.0.0.1'), seen]).toEqual([null, []]);
});
