import type { WatchMessage } from '@muster/contracts';
import { until } from '@muster/testing';
import { memberOf, pulseOf, statusOf } from '../../testing/members.js';
import { MemberBodies } from './member-bodies.js';

test('after a pulse, the status is encoded ahead of the next request only if it is being polled', async () => {
  let serialised = 0;
  const toJSON = (): number => ++serialised;
  const fresh = () => statusOf(...Array.from({ length: 100 }, (_, at) => ({ ...memberOf(`m-${at}`), toJSON })));
  let status = fresh();
  const listeners: ((message: WatchMessage) => void)[] = [];
  const bodies = new MemberBodies({ listen: (listener) => void listeners.push(listener), status: () => status });
  const pulse = (): void => {
    status = fresh();
    for (const listener of listeners) listener(pulseOf(memberOf('m-0')));
  };
  pulse();
  await new Promise(setImmediate);
  expect(serialised).toBe(0);
  await bodies.status(status, status, 'gzip');
  pulse();
  await until('it is encoded again', () => serialised === 200);
  await bodies.status(status, status, 'gzip');
  expect(serialised).toBe(200);
});
