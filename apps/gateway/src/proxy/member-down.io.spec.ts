/** What becomes of open requests and streams when their member is declared DOWN. */
import { text } from 'node:stream/consumers';
import { failureOf, until } from '@muster/testing';
import { memberOf } from '../../testing/members.js';
import { proxyTo, upstream } from '../../testing/opened.js';
import { says } from '../../testing/upstream.js';

test('DOWN ends a silent event stream and an unanswered POST, repeats neither, and leaves moving data alone', async () => {
  let finishAll = (): void => {};
  const finished = new Promise<void>((resolve) => (finishAll = resolve));
  const lost = await upstream((request, response) => {
    const query = request.url?.split('?')[1];
    if (query === 'upload') return void text(request).then(() => response.end('uploaded'));
    if (query === 'post') return void request.resume();
    response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: first\n\n');
    if (query !== 'ticking') return;
    const ticks = setInterval(() => response.write('data: tick\n\n'), 200);
    void finished.then(() => (clearInterval(ticks), response.end('data: last\n\n')));
  });
  const other = await upstream(says('other'));
  const member = { service: 'chat', httpUrl: lost.url };
  const routes = [{ prefix: '/chat', service: 'chat', target: '/', allow: 'anyone' } as const];
  const proxy = await proxyTo([memberOf('chat-1', member)], {}, { routes });
  const url = `http://127.0.0.1:${proxy.port}/chat`;
  const body = new ReadableStream({
    start(controller) {
      const pieces = setInterval(() => controller.enqueue(Buffer.from('piece')), 200);
      void finished.then(() => (clearInterval(pieces), controller.close()));
    },
  });
  const silent = failureOf((await fetch(`${url}?silent`)).text());
  const ticking = (await fetch(`${url}?ticking`)).text();
  const post = fetch(`${url}?post`, { method: 'POST', body: 'hello' });
  const upload = fetch(`${url}?upload`, { method: 'POST', body, duplex: 'half' });
  await until('all are under way', () => lost.requestCount === 4);

  const peer = memberOf('chat-2', { ...member, httpUrl: other.url });
  proxy.proxy.update([memberOf('chat-1', { ...member, status: 'DOWN' }), peer], []);

  expect(await silent).toMatchObject({ message: 'terminated' });
  expect(await (await post).json()).toMatchObject({
    statusCode: 502,
    code: 'MEMBER_FAILED',
    message: expect.stringMatching(/it is DOWN .* It may have acted on the request/),
  });
  finishAll();
  expect(await ticking).toContain('data: last');
  expect(await (await upload).text()).toBe('uploaded');
  expect(other.requestCount).toBe(0);
}, 20_000);
