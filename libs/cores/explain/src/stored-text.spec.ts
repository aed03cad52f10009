import { briefly } from './brief.js';
import { formatServiceReason, rewordStored } from './stored-text.js';

const HOLDS = 'it holds partition 3 of "orders" for group "billing"';
const NO_PROGRESS = 'it has made no progress on partition 3 of "orders" in group "billing" for 12 s';

test.each([
  ['restarted without a word while HEALTHY', 'restarted without leaving while HEALTHY'],
  ['beats again after it was taken for dead', 'was marked down, and sends heartbeats again'],
  [
    'process is gone: its lane was closed, connection refused, as a, b saw, no heartbeat for 0.4 s (phi 0.1); last words: it was ended by SIGKILL',
    'process has ended: its connection closed, connection refused (seen by a, b), no heartbeat for 0.4 s (phi 0.1); exit reason: it was killed by SIGKILL',
  ],
  [
    'no heartbeat for 1.2 s (phi 3.0), its host closed its lane, no answer to a, b',
    'no heartbeat for 1.2 s (phi 3.0), its connection closed, no answer to a, b',
  ],
  ['its main loop has not moved for 2.0 s', 'its event loop has been blocked for 2.0 s'],
  ['health score 62: its event loop is late by 510 ms', 'health score 62: its event loop lags by 510 ms'],
  [
    '4 of 6 members of the cluster are silent at once',
    '4 of 6 members of the cluster stopped sending heartbeats at once',
  ],
  [
    'orders-1: it answered 31% of 2,400 requests with 500 in the last 30 s; the other three 0%',
    'orders-1: it returned 500 for 31% of 2,400 requests within 30 s; the other three 0%',
  ],
  ['back after DOWN', 'started again after it was DOWN'],
  ['it failed 50% of 20 operations in the last 5 s', '50% of its 20 operations failed within 5 s'],
  ['it needs 400 ms for an answer; the other three 5 ms', 'it took 400 ms to respond; the other three 5 ms'],
  ['a, b cannot connect to http://x:1: nobody listens there', 'a, b cannot connect to http://x:1: connection refused'],
  [
    `a consumer is stuck: ${HOLDS}, has not moved for 12 s, and at least 1,200 records wait; its handler hangs at offset 7`,
    `a consumer is stuck: ${NO_PROGRESS}, with at least 1,200 records waiting; its handler hangs at offset 7`,
  ],
  [`billing-1: ${HOLDS} and has not moved for 12 s`, `billing-1: ${NO_PROGRESS}`],
  [
    'partition 0 of "orders": has not moved for 30 s, and 1 record waits',
    'partition 0 of "orders": no progress for 30 s, with 1 record waiting',
  ],
])('the stored text "%s" is shown in ordinary words', (stored, shown) => expect(rewordStored(stored)).toBe(shown));

test.each([
  'drained by ada: restarted without a word, and its lane was closed',
  'cordoned by ada: its event loop is late',
  'the check "db" fails: it ended on an uncaught error',
])('what a user wrote in "%s" stays as it is', (text) => expect(rewordStored(text)).toBe(text));

test("the figures in a service's reason are not presented as current", () =>
  expect(
    formatServiceReason('a is DOWN; b and c answer slowly (b: it needs 400 ms for an answer; the other two 5 ms)'),
  ).toBe('a is DOWN; b and c answer slowly (b: when it began to fail, it took 400 ms to respond; the other two 5 ms)'));

test('the figures of the mark failing are not presented as current', () => {
  const detail = 'it answered 89% of 45 requests with 500 in the last 2 s';
  const failing = { cause: 'errors', detail, isOut: false, isTotal: false, sinceUnixMs: 0 } as const;
  expect(briefly({ status: 'DEGRADED', reason: detail, changedAtUnixMs: 0, failing }, 40_000)).toBe(
    'When it began to fail, it returned 500 for 89% of 45 requests within 2 s. It gets fewer requests.',
  );
});
