import type { ConsumerGroup, ConsumerVerdict, GroupPartition } from '@muster/contracts';
import { groupIn, partitionsOf, standstillsOf, headingOf } from './findings.js';

const GROUP: ConsumerGroup = {
  kafka: 'main',
  group: 'billing',
  state: 'stuck',
  detail: '',
  lagRecords: null,
  lagSeconds: null,
  stuckPartitions: 1,
  members: [],
};
const AT = { group: 'billing', topic: 'orders', partition: 3, stillMs: 180_000, waiting: 0 };
const partition = (at: number, facts: Partial<GroupPartition> = {}): GroupPartition => ({
  topic: 'orders',
  partition: at,
  state: 'flowing',
  detail: '',
  lagRecords: 0,
  lagSeconds: 0,
  offset: 55,
  owner: null,
  ...facts,
});
const stuck = (reasonFacts: ConsumerVerdict | undefined, partitions: GroupPartition[] = []): ConsumerGroup => ({
  ...GROUP,
  reasons: [{ nodeId: 'billing-1', reason: 'the queue is jammed', reasonFacts }],
  partitions,
});

test.each<[ConsumerVerdict, object]>([
  [
    { kind: 'failing', ...AT, offset: 0, count: 6, error: 'bad offset 9 has failed: x' },
    { offset: 0, error: 'bad offset 9 has failed: x', stillMs: 180_000 },
  ],
  [
    { kind: 'failing', ...AT, offset: 7, count: 6, error: '' },
    { offset: 7, error: undefined },
  ],
  [
    { kind: 'hanging', ...AT, offset: 8 },
    { offset: 8, error: undefined },
  ],
  [{ kind: 'not-fetching', ...AT }, { offset: 55 }],
  [
    { kind: 'crashed', group: 'billing', error: 'boom', record: { topic: 'orders', partition: 3, offset: 4 } },
    { offset: 4, error: 'boom', stillMs: undefined },
  ],
])('the record is taken from the verdict %j', (verdict, facts) => {
  expect(standstillsOf(stuck(verdict, [partition(3)]))).toMatchObject([{ topic: 'orders', partition: 3, ...facts }]);
});

test.each([47, 249])(
  'the partition on which a consumer hangs is found in a topic whose name has %d characters',
  (length) => {
    const topic = 'shop.eu-central.orders.payment-confirmed.v2'.padEnd(length, '0');
    const group = stuck({ kind: 'hanging', ...AT, topic, offset: 8 }, [
      partition(2, { topic }),
      partition(3, { topic }),
    ]);
    expect(standstillsOf(group)).toMatchObject([{ topic, partition: 3, offset: 8 }]);
    expect(partitionsOf(group)).toMatchObject([
      { partition: 3, state: 'stuck' },
      { partition: 2, state: 'flowing' },
    ]);
  },
);

test('a reason without a verdict is shown whole', () => {
  expect(standstillsOf(stuck(undefined))).toMatchObject([
    { reason: 'The queue is jammed.', topic: undefined, offset: undefined },
  ]);
});

test('partitions are ordered by state and lag, and the report of an owner counts', () => {
  const all = [
    partition(10),
    partition(2),
    partition(1, { lagRecords: 9 }),
    partition(3),
    partition(4, { state: 'unowned' }),
  ];
  expect(
    partitionsOf(stuck({ kind: 'not-fetching', ...AT }, all)).map((one) => `${one.partition} ${one.state}`),
  ).toEqual(['3 stuck', '4 unowned', '1 flowing', '2 flowing', '10 flowing']);
});

test('a group is never taken from another Kafka than the one asked for', () => {
  const other = { ...GROUP, kafka: 'other' };
  expect([groupIn([GROUP, other], 'other'), groupIn([GROUP], 'other'), groupIn([other], null)]).toEqual([
    other,
    undefined,
    other,
  ]);
});

test('the headline gives state, reason and lag', () => {
  expect(headingOf(stuck({ kind: 'failing', ...AT, offset: 7, count: 6, error: '' })).headline).toBe(
    'A record keeps failing.',
  );
  expect(
    headingOf({ ...GROUP, state: 'unknown', detail: 'the group is rebalancing', lagRecords: 1200, lagSeconds: 4 }),
  ).toEqual({
    status: ['out of rotation', 'unknown'],
    headline: '',
    lead: 'The group is rebalancing. 1,200 records are waiting, the oldest for 4 s.',
  });
});
