/** Made-up consumer groups. */
import type { ConsumerGroup, ConsumerGroups, ConsumerVerdict, GroupPartition } from '@muster/contracts';
import { formatVerdict } from '@muster/explain';

const WELL: ConsumerGroup = {
  kafka: 'main',
  group: '',
  state: 'flowing',
  detail: '',
  lagRecords: 0,
  lagSeconds: 0,
  stuckPartitions: 0,
  members: [],
};

const ORDERS = { group: 'billing', topic: 'orders' };
const HANGS: ConsumerVerdict = {
  kind: 'hanging',
  ...ORDERS,
  partition: 3,
  offset: 90_210,
  stillMs: 12_000,
  waiting: 4211,
};
const FAILS: ConsumerVerdict = {
  kind: 'failing',
  ...ORDERS,
  partition: 0,
  offset: 731,
  stillMs: 9000,
  waiting: 0,
  count: 6,
  error: 'cannot parse order 7',
};

const CONSUMER_GROUPS: ConsumerGroups = {
  kafkas: [{ name: 'main', problem: '' }],
  groups: [
    {
      ...WELL,
      group: 'billing',
      state: 'stuck',
      detail: `billing-2: ${formatVerdict(HANGS)}`,
      reasons: [
        { nodeId: 'billing-2', reason: formatVerdict(HANGS), reasonFacts: HANGS },
        { nodeId: 'billing-1', reason: formatVerdict(FAILS), reasonFacts: FAILS },
      ],
      lagRecords: 4301,
      lagSeconds: 12,
      stuckPartitions: 2,
      members: ['billing-1', 'billing-2'],
    },
    { ...WELL, group: 'search-index', state: 'falling-behind', lagRecords: 182_044, lagSeconds: 340 },
    { ...WELL, group: 'ledger', lagRecords: 14, members: ['ledger-1'] },
    { ...WELL, group: 'mail', state: 'unknown', detail: 'the group is rebalancing' },
    { ...WELL, kafka: null, group: 'receipts', lagRecords: null, lagSeconds: null, members: ['mailer-1', 'mailer-2'] },
  ],
};

function partitionsOf({ kafka, group, state, detail, members }: ConsumerGroup): GroupPartition[] {
  const length = kafka === null ? 0 : group === 'search-index' ? 1000 : 6;
  return Array.from({ length }, (_, partition): GroupPartition => {
    const nodeId = members[partition % members.length] ?? null;
    const owner = { clientId: nodeId ?? `indexer-${partition % 8}`, host: '/10.0.4.17', nodeId };
    const well = {
      topic: 'orders',
      partition,
      detail,
      lagRecords: 0,
      lagSeconds: 0,
      offset: 88_000 + partition,
      owner,
    };
    if (group === 'search-index' && partition === 871) return { ...well, state, lagRecords: 182_044, lagSeconds: 340 };
    if (group === 'ledger' && partition === 2) return { ...well, state, lagRecords: 14 };
    if (group !== 'billing') return { ...well, state: state === 'unknown' ? state : 'flowing' };
    if (partition === 3)
      return { ...well, state, detail: 'no progress for 12 s', lagRecords: 4211, lagSeconds: 12, offset: 90_210 };
    // The brokers do not show yet what billing-1 reports about partition 0.
    return {
      ...well,
      state: 'flowing',
      detail: '',
      ...(partition === 0 ? { lagRecords: 90, lagSeconds: 9, offset: 731 } : {}),
    };
  });
}

/** With a name: only that group, and its partitions. */
export function groupsAnswer(name: string | null): ConsumerGroups {
  if (name === null) return CONSUMER_GROUPS;
  const named = CONSUMER_GROUPS.groups.filter(({ group }) => group === name);
  return { ...CONSUMER_GROUPS, groups: named.map((one) => ({ ...one, partitions: partitionsOf(one) })) };
}
