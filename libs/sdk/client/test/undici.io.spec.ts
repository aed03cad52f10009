import { createRequire } from 'node:module';
import { Readable } from 'node:stream';
import { failureOf } from '@muster/testing';
import * as undici8 from 'undici';
import { clientOf, closeAll, clusterOf, later } from '../testing/cluster.js';
import { TestServer } from '../testing/servers.js';

afterEach(closeAll);

/** The release that other packages here bring along. */
const undici7 = createRequire(new URL('../../../../package.json', import.meta.url))('undici') as typeof undici8;

async function billingThrough(undici: typeof undici8, count: number) {
  const { watchServer, instances } = await clusterOf(count);
  const agent = new undici.Agent();
  later(() => agent.close());
  const muster = clientOf(watchServer.url);
  return { instances, dispatcher: agent.compose(muster.interceptor('billing')) };
}

describe.each([
  ['8', undici8],
  ['7', undici7],
])('undici %s', (_name, undici) => {
  test('asks an instance, by request and by fetch', async () => {
    const { instances, dispatcher } = await billingThrough(undici, 1);
    const answer = await undici.request('http://billing/invoices/7?full=1', { dispatcher });
    expect([answer.statusCode, await answer.body.text()]).toEqual([200, 'billing-1']);
    const put = await undici.fetch('http://billing/pay', { method: 'PUT', body: 'paid', dispatcher });
    expect(await put.text()).toBe('billing-1');
    expect(instances[0]?.seen).toEqual(['GET /invoices/7?full=1', 'PUT /pay paid']);
  });

  test.each(['cutting', 'half'] as const)('gets a GET answered while an instance is %s', async (behaviour) => {
    const { instances, dispatcher } = await billingThrough(undici, 2);
    if (instances[0] !== undefined) instances[0].behaviour = behaviour;
    const ask = async () => (await undici.request('http://billing/', { dispatcher })).body.text();
    expect(new Set(await Promise.all(Array.from({ length: 8 }, ask)))).toEqual(new Set(['billing-2']));
  });

  test('tries a status of retryOn at another instance, and a POST only where it is idempotent', async () => {
    const statuses = async (options: object) => {
      const { instances, dispatcher } = await billingThrough(undici, 2);
      if (instances[0] !== undefined) instances[0].behaviour = 'failing';
      const ask = async () => (await undici.request('http://billing/', { dispatcher, ...options })).statusCode;
      const received: number[] = [];
      const areBothAsked = () => instances.every(({ seen }) => seen.length > 0);
      // The choice of an instance is random, so one round may miss one of them.
      for (let round = 0; round < 20 && !areBothAsked(); round += 1)
        received.push(...(await Promise.all(Array.from({ length: 8 }, ask))));
      expect(areBothAsked()).toBe(true);
      return new Set(received);
    };
    expect(await statuses({})).toEqual(new Set([200, 500]));
    expect(await statuses({ retryOn: [500] })).toEqual(new Set([200]));
    expect(await statuses({ retryOn: [500], method: 'POST', body: 'x' })).toEqual(new Set([200, 500]));
    expect(await statuses({ retryOn: [500], method: 'POST', body: 'x', idempotent: true })).toEqual(new Set([200]));
    await expect(statuses({ retryOn: 500 })).rejects.toThrow('retryOn is 500: list statuses, such as [502, 503]');
  });

  test('sends a POST once, but elsewhere when an instance is gone', async () => {
    const { instances, dispatcher } = await billingThrough(undici, 2);
    await instances[0]?.close();
    for (let count = 0; count < 6; count += 1) {
      const body = count % 2 === 0 ? 'ab' : Readable.from(['a', 'b']);
      const answer = await undici.request('http://billing/pay', { method: 'POST', body, dispatcher });
      expect(await answer.body.text()).toBe('billing-2');
    }
    if (instances[1] !== undefined) instances[1].behaviour = 'cutting';
    const failure = await failureOf(undici.request('http://billing/pay', { method: 'POST', body: 'x', dispatcher }));
    expect(failure).toMatchObject({ code: 'MEMBER_FAILED' });
    expect(instances[1]?.seen).toEqual([...Array.from({ length: 6 }, () => 'POST /pay ab'), 'POST /pay x']);
  });

  test('hands over a long answer as it comes, and ends it when its reader leaves', async () => {
    const { instances, dispatcher } = await billingThrough(undici, 1);
    if (instances[0] !== undefined) instances[0].behaviour = 'endless';
    const stop = new AbortController();
    const answer = await undici.fetch('http://billing/', { dispatcher, signal: stop.signal });
    const reader = answer.body?.getReader();
    expect((await reader?.read())?.value?.length).toBeGreaterThan(0);
    stop.abort();
    await expect(async () => {
      while (!(await reader?.read())?.done);
    }).rejects.toThrow('abort');
    await instances[0]?.until('its reader to be gone', (one) => one.cutCount === 1);
  });
});

test('the fetch of Node takes the dispatcher too, and other hosts are asked as ever', async () => {
  const { dispatcher } = await billingThrough(undici7, 1);
  const other = await TestServer.start((_request, response) => void response.end('other'));
  later(() => other.close());
  const ask = async (url: string) => (await fetch(url, { dispatcher } as object)).text();
  expect([await ask('http://billing/'), await ask(other.url)]).toEqual(['billing-1', 'other']);
});
