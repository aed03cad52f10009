/** Tests consumer ports, the bus and remedies. Fake timers let the test decide when consumers are polled. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { type MessageBus, type RecordBatch, RetryLater, type SubscribeOptions } from '@muster/contracts';
import { until } from '@muster/testing';
import { recorder } from '../../testing/agents.js';
import type { CheckFunction } from '../vitals/checks.js';
import { Remedies } from './remedies.js';
import { Watches } from './watches.js';

const { jest } = import.meta as unknown as { jest: typeof globalThis.jest };
const AT = { topic: 'orders', partition: 3 };

beforeEach(
  () =>
    void jest.useFakeTimers({
      doNotFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'nextTick', 'queueMicrotask'],
    }),
);
afterEach(() => void jest.useRealTimers());

function watching(coordinators: string[] = []) {
  const checks = new Map<string, CheckFunction>();
  const logger = recorder();
  const host = {
    nodeId: () => 'billing-2',
    logger,
    tls: undefined,
    coordinators: () => coordinators,
    token: () => 'secret',
    leave: () => Promise.resolve(),
  };
  const remedies = new Remedies(host);
  const watches = new Watches(logger, {
    registerCheck(name, check) {
      checks.set(name, check);
      return () => void checks.delete(name);
    },
    sendCheck: () => undefined,
    remedy: (watch) => void remedies.consider(watch),
  });
  const after = (seconds: number) => {
    jest.advanceTimersByTime(seconds * 1000);
    return Object.fromEntries([...checks].map(([name, check]) => [name, check()]));
  };
  return { watches, after, logger };
}

test.each([7, '7', 7n])(
  'a consumer port accepts the offset %p, and leaves no check or timer behind when closed',
  (offset) => {
    const { watches, after } = watching();
    const port = watches.port('billing', {});
    watches.port('billing', {}).assigned([]);
    for (let attempt = 0; attempt < 3; attempt++) port.failed({ ...AT, offset }, { message: 'no such account' });
    expect(after(8)).toEqual({
      'consumes:billing': {
        ok: false,
        detail: expect.any(String),
        verdict: expect.objectContaining({ kind: 'failing', offset: 7, count: 3, error: 'no such account' }),
      },
      'consumes:billing #2': { ok: true, detail: 'idle' },
    });
    port.progress({ ...AT, offset });
    expect(after(1)['consumes:billing']).toEqual({ ok: true, detail: 'flowing' });
    watches.close();
    expect([after(1), jest.getTimerCount()]).toEqual([{}, 0]);
  },
);

test('the member id of a stuck consumer is sent in a separate check', () => {
  const { watches, after } = watching();
  const port = watches.port('billing', {});
  port.joined('m-1');
  port.started({ ...AT, offset: 0 });
  expect(after(8)).toMatchObject({ 'consumes:billing': { ok: false }, 'joined:billing': { ok: true, detail: 'm-1' } });
  port.progress({ ...AT, offset: 0 });
  expect(after(1)).toEqual({ 'consumes:billing': { ok: true, detail: 'flowing as m-1' } });
});

test('an unknown consumer or an invalid option is refused with an error that names the cause', () => {
  const { watches } = watching();
  expect(() => watches.consumer({} as never, {})).toThrow('for other clients use consumerPort');
  expect(() => watches.port('', {})).toThrow('give the id of the consumer group');
  expect(() => watches.port('a', { patienceMs: Number.NaN })).toThrow('patienceMs is NaN');
  expect(() => watches.port('a', { remedy: 'restart' as never })).toThrow("remedy is 'restart'");
  expect(() => watches.port('a', { patience: 1 } as never)).toThrow('no option patience');
});

test('a handler on the bus is not stuck while it waits for its database or for the brokers', async () => {
  const { watches, after } = watching();
  let state = 'down';
  let given: SubscribeOptions | undefined;
  const subscribe = (options: SubscribeOptions) =>
    Promise.resolve((given = options)).then(() => ({ assigned: () => [AT] }));
  const bus = { subscribe, status: () => ({ state }) } as unknown as MessageBus;
  const outcomes = [() => Promise.reject(new RetryLater('no database')), () => new Promise<void>(() => undefined)];
  await watches.bus(
    bus,
    {},
  )({ topics: ['orders'], group: 'store', from: 'earliest', onBatch: () => outcomes.shift()!() });
  const batch = { ...AT, records: [{ offset: 5n }], highWatermark: 9n } as unknown as RecordBatch;
  await expect(given?.onBatch(batch)).rejects.toThrow(RetryLater);
  expect(after(300)).toEqual({ 'consumes:store': { ok: true, detail: 'waiting' } });
  void given?.onBatch(batch);
  expect(after(300)).toEqual({ 'consumes:store': { ok: true, detail: 'waiting' } });
  state = 'up';
  expect(after(61)).toEqual({
    'consumes:store': {
      ok: false,
      detail: expect.any(String),
      verdict: expect.objectContaining({ kind: 'hanging', offset: 5, waiting: 4 }),
    },
  });
});

test('a remedy is applied only once a coordinator has given the turn', async () => {
  const asked: unknown[] = [];
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      asked.push([request.url, request.headers.authorization, body]);
      response
        .writeHead(asked.length === 1 ? 404 : 200)
        .end(JSON.stringify({ granted: asked.length === 3, waitMs: 1000 }));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { watches, after, logger } = watching([`http://127.0.0.1:${(server.address() as AddressInfo).port}/`]);
  let askedBefore = 0;
  const port = watches.port('billing', {
    remedy: () => {
      askedBefore = asked.length;
      port.close();
    },
  });
  port.started({ ...AT, offset: 0 });
  await until('the remedy has closed the watch', () => !('consumes:billing' in after(1)), Infinity);
  server.close();
  expect(askedBefore).toBe(3);
  expect(asked[0]).toEqual(['/cluster/groups/remedy', 'Bearer secret', { nodeId: 'billing-2', group: 'billing' }]);
  expect(logger.lines).toContain('the remedy of a stuck consumer was not applied');
});
