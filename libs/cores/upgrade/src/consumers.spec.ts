import type { Beat, CheckResult, ConsumerGroup, ConsumerVerdict } from '@muster/contracts';
import { formatVerdict } from '@muster/wording';
import { groupInVersion, upgradeBeat, upgradeGroup } from './consumers.js';

const group = 'billing';
const at = { group, topic: 'orders', partition: 3, stillMs: 12_000, waiting: 4211 };
const HOLDS = 'it holds partition 3 of "orders" for group "billing"';
const INSIDE = `${HOLDS}, has not moved for 12 s, and at least 4,211 records wait`;
const OUTSIDE = `${HOLDS}, has not moved for 12 s, and 4,211 records wait`;
const PARTITION = 'partition 3 of "orders": has not moved for 12 s, and 4,211 records wait';
const CRASHED = 'its consumer of group "billing" has crashed and does not restart';

const SENTENCES: [string, ConsumerVerdict][] = [
  [`${INSIDE}; its handler hangs at offset 7`, { kind: 'hanging', ...at, offset: 7 }],
  [
    `${HOLDS} and has not moved for 3 min; its handler outlasts the session timeout, so the group rebalances and repeats offset 7`,
    { kind: 'outlasting', ...at, stillMs: 180_000, waiting: 0, offset: 7 },
  ],
  [`${INSIDE}; it does not go on with offset -1`, { kind: 'not-advancing', ...at, offset: -1 }],
  [`${INSIDE}; offset 7 has failed 6 times`, { kind: 'failing', ...at, offset: 7, count: 6, error: '' }],
  [
    `${INSIDE}; offset 7 has failed 6 times: a; its handler hangs at offset 9`,
    { kind: 'failing', ...at, offset: 7, count: 6, error: 'a; its handler hangs at offset 9' },
  ],
  [`${INSIDE}; it has gone back to offset 7 15 times`, { kind: 'repeating', ...at, offset: 7, count: 15, error: '' }],
  [`${INSIDE}; it has stopped fetching although the brokers answer`, { kind: 'not-fetching', ...at }],
  [`${OUTSIDE}; the brokers see no commit after offset 7`, { kind: 'uncommitted', ...at, offset: 7 }],
  [`${OUTSIDE}; it does not give the partition up to the member that is to take it`, { kind: 'not-releasing', ...at }],
  [PARTITION, { kind: 'partition-still', ...at }],
  [`${PARTITION}; its owner does not give it up`, { kind: 'partition-withheld', ...at }],
  ['partition 3 of "orders": the group has been rebalancing for 12 s', { kind: 'rebalancing', ...at, waiting: 0 }],
  [`${CRASHED}: boom`, { kind: 'crashed', group, error: 'boom' }],
  [
    `${CRASHED}: offset 4 of partition 3 of "orders" has failed: boom`,
    { kind: 'crashed', group, error: 'boom', record: { topic: 'orders', partition: 3, offset: 4 } },
  ],
  [
    `${CRASHED}: its client has no codec for records that are compressed with Snappy`,
    { kind: 'no-codec', group, codec: 'Snappy' },
  ],
  [
    `${CRASHED}: Kafka returns INVALID_TOPIC for the topic a`,
    { kind: 'refused', group, code: 'INVALID_TOPIC', topic: 'a' },
  ],
];

const groupWith = (reason: string): ConsumerGroup => ({
  kafka: null,
  group,
  state: 'stuck',
  detail: '',
  lagRecords: null,
  lagSeconds: null,
  stuckPartitions: 1,
  members: ['billing-1'],
  reasons: [{ nodeId: 'billing-1', reason }],
});
const beatWith = (check: CheckResult): Beat => ({ vitals: { checks: [check] } }) as Beat;

test.each(SENTENCES)('a verdict of 2.0 is read, and written again in the same words: %s', (sentence, verdict) => {
  const upgraded = upgradeGroup(groupWith(sentence));
  expect(upgraded.reasons).toEqual([{ nodeId: 'billing-1', reason: formatVerdict(verdict), reasonFacts: verdict }]);
  expect(groupInVersion(upgraded, 6).reasons?.[0]?.reason).toBe(sentence);
  expect(groupInVersion(upgraded, 7)).toEqual(upgraded);
});

test('the check of a stuck consumer is the same behind the door, whichever release has sent it', () => {
  const verdict = { kind: 'hanging', ...at, offset: 7 } as const;
  const check = { name: 'consumes:billing', ok: false };
  const whole = beatWith({ ...check, detail: formatVerdict(verdict), verdict });
  expect(upgradeBeat(beatWith({ ...check, detail: `${INSIDE}; its handler hangs at offset 7` }))).toEqual(whole);
  expect(upgradeBeat(beatWith({ ...check, detail: 'a few words', verdict }))).toEqual(whole);
});

test("a user's own text stays as it is", () => {
  for (const check of [
    { name: 'consumes:billing', ok: false, detail: 'no progress for 6 s' },
    { name: 'database', ok: false, detail: PARTITION },
  ])
    expect(upgradeBeat(beatWith(check))).toEqual(beatWith(check));
  expect(upgradeGroup(groupWith('it is slow'))).toEqual(groupWith('it is slow'));
});
