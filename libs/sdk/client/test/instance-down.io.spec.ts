/** What becomes of open requests and streams when their instance is declared DOWN. */
import { failureOf, until } from '@muster/testing';
import * as undici from 'undici';
import { clientOf, closeAll, later } from '../testing/cluster.js';
import { FakeWatchServer, memberAt } from '../testing/fake-watch-server.js';
import { TestServer } from '../testing/servers.js';

afterEach(closeAll);

test.each(['fetch', 'undici'])(
  'with %s, DOWN ends a silent stream and an unanswered POST, repeats neither, and leaves moving data alone',
  async (library) => {
    const seen: string[] = [];
    let finishAll = (): void => {};
    const finished = new Promise<void>((resolve) => (finishAll = resolve));
    const server = await TestServer.start(({ url = '' }, response) => {
      seen.push(url);
      if (url === '/post') return;
      response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: first\n\n');
      if (url === '/silent') return;
      if (url === '/unread') response.write('x'.repeat(1_000_000));
      const ticks = url === '/ticking' ? setInterval(() => response.write('data: tick\n\n'), 200) : undefined;
      void finished.then(() => (clearInterval(ticks), response.end('data: last\n\n')));
    });
    const watchServer = await FakeWatchServer.start([memberAt(server.url, { nodeId: 'billing-1' })]);
    const muster = clientOf(watchServer.url);
    const agent = new undici.Agent();
    for (const close of [() => watchServer.close(), () => server.close(), () => agent.destroy()]) later(close);
    const dispatcher = agent.compose(muster.interceptor('billing'));
    const ask = (path: string, init: { method?: string; body?: string } = {}) =>
      library === 'fetch'
        ? muster.service('billing').fetch(path, init)
        : undici.fetch(`http://billing${path}`, { ...init, dispatcher });
    const silent = failureOf((await ask('/silent')).text());
    const ticking = (await ask('/ticking')).text();
    const unread = await ask('/unread');
    const post = failureOf(ask('/post', { method: 'POST', body: 'hello' }));
    await until('all are under way', () => seen.length === 4);

    watchServer.set([
      memberAt(server.url, { nodeId: 'billing-1', status: 'DOWN' }),
      memberAt(server.url, { nodeId: 'billing-2' }),
    ]);

    const failure = (message: RegExp) => {
      const error = { code: 'MEMBER_FAILED', message: expect.stringMatching(message) };
      return library === 'fetch' ? error : { cause: error };
    };
    expect(await silent).toMatchObject(failure(/^billing-1 did not finish its answer \(it is DOWN/));
    expect(await post).toMatchObject(failure(/it is DOWN .* It may have acted on the request/));
    finishAll();
    expect(await ticking).toContain('data: last');
    expect(await unread.text()).toContain('data: last');
    expect(seen).toHaveLength(4);
  },
  20_000,
);
