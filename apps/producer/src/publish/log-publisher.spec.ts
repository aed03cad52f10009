import { BusError, type LogRecord } from '@muster/contracts';
import { Registry } from 'prom-client';
import { LogPublisher, outgoingOf } from './log-publisher.js';

const record: LogRecord = {
  v: 1,
  id: 'a0000000-0000-4000-8000-000000000001',
  timeUnixMs: 0,
  level: 'info',
  service: 's',
  source: 's',
  producerId: 'p',
  message: 'm',
  attributes: {},
};

test('above the limit on records under way a call is refused at once, and counted; below it is taken again', async () => {
  const { promise: answered, resolve: answer } = Promise.withResolvers<void>();
  const operations: boolean[] = [];
  const publisher = new LogPublisher({
    bus: { publish: () => answered },
    inFlightMax: 3,
    operation: (ok) => operations.push(ok),
    metrics: new Registry(),
  });
  const first = publisher.publish([record, record], 'http');
  expect([publisher.hasRoomFor(1), publisher.hasRoomFor(2)]).toEqual([true, false]);
  await expect(publisher.publish([record, record], 'http')).rejects.toMatchObject({
    code: 'BUS_BACKPRESSURE',
    retriable: true,
    message: expect.stringContaining('2 records wait for the bus, 2 more would exceed producer.inFlightMax (3)'),
  });
  expect([publisher.pending(), publisher.totals()]).toEqual([2, { produced: 4, acknowledged: 0, failed: 2 }]);
  answer();
  await first;
  await publisher.publish([record, record], 'http');
  expect([publisher.pending(), publisher.totals()]).toEqual([0, { produced: 6, acknowledged: 4, failed: 2 }]);
  expect(operations).toEqual([false, true, true]);
});

test('a call that fails in a later slice says that the earlier ones are stored, and counts them so', async () => {
  let calls = 0;
  const failure = new BusError('BUS_DOWN', true, 'no broker answers; nothing was stored');
  const publisher = new LogPublisher({
    bus: { publish: () => (++calls === 2 ? Promise.reject(failure) : Promise.resolve()) },
    inFlightMax: 100,
    operation: () => {},
    metrics: new Registry(),
  });
  const slices = [3, 2, 4].map((length) => Array.from({ length }, () => outgoingOf(record)));
  await expect(publisher.publishSlices(9, slices, 'http')).rejects.toMatchObject({
    code: 'BUS_DOWN',
    retriable: true,
    message:
      'BUS_DOWN: of 9 records the first 3 were stored, and the last 4 were not sent; records 4 to 5 failed (no broker answers; nothing was stored)',
  });
  expect([calls, publisher.totals()]).toEqual([2, { produced: 9, acknowledged: 3, failed: 6 }]);
});
