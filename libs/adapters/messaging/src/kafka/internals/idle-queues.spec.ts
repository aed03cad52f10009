import { createRequire } from 'node:module';
import { restIdleQueues } from './idle-queues.js';

interface Queue {
  readonly throttleCheckTimeoutId: unknown;
  maybeThrottle(ms: number): void;
  checkPendingRequests(): void;
  push(request: object): void;
}
const RequestQueue = createRequire(import.meta.url)('kafkajs/src/network/requestQueue') as new (
  options: object,
) => Queue;

test('an empty queue has no timer, and a request that the broker throttled is still sent', async () => {
  await restIdleQueues();
  const queue = new RequestQueue({ logger: { debug: () => undefined } });
  queue.checkPendingRequests();
  expect(queue.throttleCheckTimeoutId).toBeNull();
  queue.maybeThrottle(50);
  await new Promise((sendRequest) => queue.push({ entry: { correlationId: 1 }, expectResponse: true, sendRequest }));
  expect(queue.throttleCheckTimeoutId).toBeNull();
});
