import type { ConsumerVerdict } from '@muster/contracts';
import { adviseOnVerdict, formatVerdict, formatVerdictInCheck } from './consumer-verdict.js';

const group = 'billing';
const at = { group, topic: 'orders', partition: 3, stillMs: 12_000, waiting: 4211 };
const STILL = 'it has made no progress on partition 3 of "orders" in group "billing" for 12 s';
const CRASHED = 'its consumer of group "billing" has crashed and does not restart';

test.each<[ConsumerVerdict, string]>([
  [
    { kind: 'hanging', ...at, offset: 7 },
    `${STILL}, with at least 4,211 records waiting; its handler hangs at offset 7`,
  ],
  [
    { kind: 'failing', ...at, waiting: 0, offset: 7, count: 6, error: 'no such customer' },
    `${STILL}; offset 7 has failed 6 times: no such customer`,
  ],
  [
    { kind: 'uncommitted', ...at, waiting: 1, offset: 7 },
    `${STILL}, with 1 record waiting; the brokers see no commit after offset 7`,
  ],
  [{ kind: 'partition-still', ...at }, 'partition 3 of "orders": no progress for 12 s, with 4,211 records waiting'],
  [{ kind: 'crashed', group, error: 'boom' }, `${CRASHED}: boom`],
  [
    { kind: 'crashed', group, error: 'boom', record: { topic: 'orders', partition: 3, offset: 4 } },
    `${CRASHED}: offset 4 of partition 3 of "orders" has failed: boom`,
  ],
  [
    { kind: 'refused', group, code: 'INVALID_TOPIC', topic: 'a' },
    `${CRASHED}: Kafka returns INVALID_TOPIC for the topic a`,
  ],
])('a verdict is one sentence: %j', (verdict, sentence) => {
  expect(formatVerdict(verdict)).toBe(sentence);
});

test('the longest names leave room for the cause in a reason, and the sentence fits into a check', () => {
  const verdict = { kind: 'hanging', ...at, group: 'g'.repeat(255), topic: 't'.repeat(249), offset: 7 } as const;
  expect(formatVerdict(verdict).length).toBeLessThan(400);
  expect(formatVerdictInCheck(verdict)).toHaveLength(256);
});

test("the advice follows the kind, whatever the error's words are", () => {
  const error = 'x; its handler hangs at offset 1';
  expect(adviseOnVerdict({ kind: 'failing', ...at, offset: 7, count: 3, error })).toContain('skip that record');
  expect(adviseOnVerdict({ kind: 'crashed', group, error })).toBe(adviseOnVerdict(undefined));
  expect(adviseOnVerdict({ kind: 'refused', group, code: 'GROUP_AUTHORIZATION_FAILED' })).toContain('Read permission');
  expect(adviseOnVerdict({ kind: 'refused', group, code: 'INVALID_TOPIC' })).toContain("Kafka's error code");
});
