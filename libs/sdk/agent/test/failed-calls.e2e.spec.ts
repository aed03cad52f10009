/** Tests what the heartbeats of a real server say of failed calls that its requests survive. */
import { freePort } from '@muster/testing';
import { preloadFixture } from '../testing/preloaded.js';

const start = preloadFixture();
const SHOP = {
  'main.mjs': `import express from 'express';
    import http from 'node:http';
    import { once } from 'node:events';
    async function serve(answer) {
      const server = http.createServer(answer).listen(0, '127.0.0.1');
      await once(server, 'listening');
      return 'http://127.0.0.1:' + server.address().port;
    }
    const answer = (request, response) => response.writeHead(Number(request.url.slice(1))).end();
    const [bank, other] = [await serve(answer), await serve(answer)];
    const call = (url, status, method = 'POST') => fetch(url + '/' + status, { method }).then((reply) => reply.text());
    const ways = {
      fetch: () => call(bank, 503),
      http: async () => (await once(http.request(bank + '/503', { method: 'PUT' }).end(), 'response'))[0].resume(),
      read: () => call(bank, 503, 'GET'),
      retry: async () => (await call(bank, 503), await call(bank, 503), call(bank, 200)),
      fallback: async () => (await call(bank, 503), call(other, 200)),
      beside: () => Promise.all([call(bank, 503), call(other, 200, 'GET')]),
    };
    express().get('/:way', async ({ params }, to) => (await ways[params.way](), to.end()))
      .listen(Number(process.env.SHOP_PORT), '127.0.0.1');`,
};

test('only a write that its request has waited for and given up is lost, and retries are counted', async () => {
  const port = await freePort();
  const program = await start(SHOP, { env: { SHOP_PORT: String(port) } });
  await program.joined();
  for (const way of ['retry', 'read', 'fallback', 'beside', 'fetch', 'http'])
    await (await fetch(`http://127.0.0.1:${port}/${way}`)).text();
  const { results } = await program.beat((beat) => beat.results?.durations?.some(({ retried }) => retried));
  const bank = results?.durations?.find(({ retried }) => retried);
  expect(bank?.retried).toBe(2);
  const listUnwritten = (): string[] =>
    [...new Map(program.coordinator.beats.map((beat) => [beat.seq, beat])).values()]
      .flatMap((beat) => beat.results?.hurt ?? [])
      .flatMap(({ of, outcome, n }) => (outcome === 'unwritten' ? Array.from({ length: n }, () => of) : []));
  const sentCount = program.coordinator.beats.length;
  await program.beat(() => program.coordinator.beats.length > sentCount + 1 && listUnwritten().length >= 2);
  expect(listUnwritten()).toEqual([bank?.of, bank?.of]);
});
