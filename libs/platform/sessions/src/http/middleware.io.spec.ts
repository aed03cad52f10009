import { createServer, request as ask, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { once } from 'node:events';
import { openStore, type SharedStore } from '@muster/shared-store';
import { Sessions } from '../sessions.js';
import { sessionMiddleware, sessionOf } from './middleware.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-middleware-'));
let store: SharedStore;
let server: Server;

beforeAll(async () => {
  store = await openStore({ url: `sqlite:${join(folder, 'sessions.db')}`, namespace: 'http' });
  const middleware = sessionMiddleware(new Sessions({ store }));
  server = createServer((request, response) =>
    middleware(request, response, () => {
      const session = sessionOf(request);
      const work = async (): Promise<unknown> => {
        if (request.url === '/in') return (await session.signIn({ user: 'ada' })).user;
        if (request.url === '/out') return session.signOut();
        if (request.url === '/add') return (await session.change(({ sum }) => ({ sum: Number(sum ?? 0) + 1 }))).data;
        return (await session.read())?.user;
      };
      void work().then(
        (answer) => response.end(JSON.stringify(answer ?? null)),
        (error: Error) => response.writeHead(401).end(error.message),
      );
    }),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
});
afterAll(async () => {
  server.close();
  await store.close();
  rmSync(folder, { recursive: true, force: true });
});

interface Answer {
  readonly body: string;
  readonly cookie: string | undefined;
}

function get(path: string, headers: Record<string, string> = {}): Promise<Answer> {
  const { port } = server.address() as AddressInfo;
  return new Promise((resolve, reject) => {
    ask({ host: '127.0.0.1', port, path, headers }, (response) => {
      let body = '';
      response.setEncoding('utf8').on('data', (text: string) => (body += text));
      response.on('end', () => resolve({ body, cookie: response.headers['set-cookie']?.join('\n') }));
    })
      .on('error', reject)
      .end();
  });
}
const sent = (cookie: string | undefined): string => cookie?.split(';')[0] ?? '';

test('over plain HTTP the cookie has a name and flags that browsers take there', async () => {
  const { cookie } = await get('/in');
  expect(cookie).toMatch(/^session=[\w.-]+; Path=\/; HttpOnly; SameSite=Lax$/);
  expect((await get('/', { cookie: `other=1; ${sent(cookie)}` })).body).toBe('"ada"');
});

test('over HTTPS it is bound to the host, and one that plain HTTP could have set does not count', async () => {
  const https = { 'x-forwarded-proto': 'https' };
  const { cookie } = await get('/in', https);
  expect(cookie).toMatch(/^__Host-session=[\w.-]+; Path=\/; HttpOnly; SameSite=Lax; Secure$/);
  expect((await get('/', { ...https, cookie: sent(cookie) })).body).toBe('"ada"');
  expect((await get('/', { ...https, cookie: sent(cookie).replace('__Host-', '') })).body).toBe('null');
  // A proxy that does not say how it was reached: browsers name their origin when they sign in.
  expect((await get('/in', { origin: 'https://gateway.example.com' })).cookie).toContain('__Host-session=');
  expect((await get('/', { cookie: sent(cookie) })).body).toBe('"ada"');
  expect((await get('/out', { cookie: sent(cookie) })).cookie).toContain('__Host-session=; ');
});

test('a second sign-in gives another id, and signing out takes the cookie away', async () => {
  const first = sent((await get('/in')).cookie);
  const second = sent((await get('/in', { cookie: first })).cookie);
  expect((await get('/', { cookie: first })).body).toBe('null');
  expect((await get('/add', { cookie: second })).body).toBe('{"sum":1}');
  expect((await get('/out', { cookie: second })).cookie).toContain('session=; Path=/');
  expect((await get('/', { cookie: second })).body).toBe('null');
  expect((await get('/add', { cookie: second })).body).toContain('sign in again');
});

test('who asks for nothing of a session gets none', async () => {
  expect(await get('/')).toEqual({ body: 'null', cookie: undefined });
});
