import type { Logger } from '@muster/contracts';
import { BrokerClock } from './broker-clock.js';

const HOUR_MS = 3_600_000;

function clock() {
  const sample: string[] = [];
  const note = (_: object, message: string): void => void sample.push(message);
  const logger: Logger = { debug: () => {}, info: note, warn: note, error: note };
  return { clock: new BrokerClock(logger), sample };
}

it.each([
  ['between sending and acknowledgement', 1000, 1500, 1200, 0],
  ['before it was sent', 1000, 1500, 900, 100],
  ['after it was acknowledged', 1000, 1500, 1700, -200],
])('a record that got its time %s says as much', (_, sent, acknowledged, broker, aheadMs) => {
  const { clock: it } = clock();
  it.sample(sent, acknowledged, broker);
  expect(it.aheadMs).toBe(aheadMs);
});

it('a clock that is far off is told once, and once that it is right again', () => {
  const { clock: it, sample } = clock();
  for (const skewMs of [10, 2 * HOUR_MS, 2 * HOUR_MS + 5, 0, -HOUR_MS]) it.sample(skewMs + 5000, skewMs + 5010, 5005);
  expect(sample).toEqual([
    'the clock of this machine is 7200 s ahead of that of Kafka: set one of them',
    'the clock of this machine and that of Kafka agree again',
    'the clock of this machine is 3600 s behind that of Kafka: set one of them',
  ]);
});
