import { once } from 'node:events';
import { Agent, get, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { until } from '@muster/testing';
import { HttpFront } from './http-front.js';
import { letFinish } from './stop-deadlines.js';

test('a front that closes cuts each request at its own deadline, and waits for no connection that is kept alive', async () => {
  const front = new HttpFront(50);
  const held = new Map<string, ServerResponse>();
  front.offerRaw(({ url = '' }, response) => {
    if (url !== '/usual') letFinish(response, (stopMs) => stopMs + (url === '/short' ? 400 : 600_000));
    if (url !== '/waiting') response.flushHeaders();
    held.set(url, response);
    return true;
  });
  const port = await front.listen('127.0.0.1', 0);
  const agent = new Agent({ keepAlive: true });
  const ask = async (path: string): Promise<string> => {
    const [answer] = (await once(get({ host: '127.0.0.1', port, path, agent }), 'response')) as [IncomingMessage];
    return `${await text(answer).catch(() => 'cut')} ${answer.headers.connection}`;
  };
  const [usual, short, begun, waiting] = ['/usual', '/short', '/begun', '/waiting'].map(ask);
  await until('all have arrived', () => held.size === 4);
  const closed = front.close();
  expect([await usual, await short, front.awaitsRequests]).toEqual(['cut keep-alive', 'cut keep-alive', true]);
  for (const path of ['/begun', '/waiting']) held.get(path)?.end('done');
  expect([await begun, await waiting]).toEqual(['done keep-alive', 'done close']);
  await closed;
  expect(front.awaitsRequests).toBe(false);
});
