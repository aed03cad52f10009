import type { LogRecord } from '@muster/contracts';
import { Registry } from 'prom-client';
import { LogPublisher } from './log-publisher.js';
import { publishRequest } from './publish-request.js';

const record: LogRecord = {
  v: 1,
  id: '',
  timeUnixMs: 1,
  level: 'info',
  service: 's',
  source: 's',
  producerId: 'p',
  message: 'm',
  attributes: {},
};

const idOf = (at: number): string => `00000000-0000-4000-8000-${String(at).padStart(12, '0')}`;

test.each([3, 20_000])('a backlog above a limit of %i records in flight is published whole', async (inFlightMax) => {
  const slices: number[] = [];
  const bus = { publish: async (_: string, { length }: readonly unknown[]) => void slices.push(length) };
  const publisher = new LogPublisher({ bus, inFlightMax, operation: () => {}, metrics: new Registry() });
  const records = () => Array.from({ length: 25_000 }, (_, at) => ({ ...record, id: idOf(at) }));
  const { count, ids } = await publishRequest(publisher, {
    origin: 'http',
    bytes: 3e6,
    records,
    claim: async () => {},
  });
  expect([count, ids.length, ids.at(-1)]).toEqual([25_000, 10_000, idOf(9999)]);
  expect(slices).toEqual([10_000, 10_000, 5000]);
  expect(publisher.pending()).toBe(0);
});
