import { Readable } from 'node:stream';
import { failureOf } from '@muster/testing';
import axios, { AxiosError } from 'axios';
import { clientOf, closeAll, clusterOf } from '../testing/cluster.js';

afterEach(closeAll);

test('axios asks an instance, and another one when that fails', async () => {
  const { watchServer, instances } = await clusterOf(2);
  if (instances[0] !== undefined) instances[0].behaviour = 'cutting';
  const billing = axios.create(clientOf(watchServer.url).service('billing').axios);
  const answers = await Promise.all(
    Array.from({ length: 8 }, () => billing.get('/invoices/7', { params: { full: 1 } })),
  );
  expect(new Set(answers.map(({ data }) => data))).toEqual(new Set(['billing-2']));
  expect(answers[0]?.headers['x-muster-node']).toBe('billing-2');
  expect(instances[1]?.seen[0]).toBe('GET /invoices/7?full=1');
});

test('axios posts objects and streams, and tells faults as its own', async () => {
  const { watchServer, instances } = await clusterOf(1);
  const billing = axios.create(clientOf(watchServer.url).service('billing').axios);
  await billing.post('pay', { amount: 7 });
  await billing.post('pay', Readable.from(['a', 'b']));
  expect(instances[0]?.seen).toEqual(['POST /pay {"amount":7}', 'POST /pay ab']);
  if (instances[0] !== undefined) instances[0].behaviour = 'silent';
  const late = await failureOf(billing.get('/', { timeout: 50 }));
  expect([late instanceof AxiosError, late]).toEqual([true, expect.objectContaining({ code: 'ETIMEDOUT' })]);
  await instances[0]?.close();
  expect(await failureOf(billing.get('/'))).toMatchObject({ isAxiosError: true, code: 'NO_MEMBER' });
});

test('axios hands retryOn on in its fetchOptions', async () => {
  const { watchServer, instances } = await clusterOf(2);
  if (instances[0] !== undefined) instances[0].behaviour = 'failing';
  const billing = axios.create({
    ...clientOf(watchServer.url).service('billing').axios,
    fetchOptions: { retryOn: [500] },
  });
  const answers = await Promise.all(Array.from({ length: 8 }, () => billing.get('/')));
  expect(new Set(answers.map(({ data }) => data))).toEqual(new Set(['billing-2']));
  expect(instances[0]?.seen).not.toEqual([]);
});
