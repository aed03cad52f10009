/** Made-up consumer groups. */
import type { ConsumerGroup, ConsumerGroups } from '@muster/contracts';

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

const HANGS =
  'it holds partition 3 of "orders" for group "billing", has not moved for 12 s, and 4,211 records wait; its handler hangs at offset 90210';
const FAILS =
  'it holds partition 0 of "orders" for group "billing" and has not moved for 9 s; offset 731 has failed 6 times: cannot parse order 7';

export const CONSUMER_GROUPS: ConsumerGroups = {
  kafkas: [{ name: 'main', problem: '' }],
  groups: [
    {
      ...WELL,
      group: 'billing',
      state: 'stuck',
      detail: `billing-2: ${HANGS}`,
      reasons: [
        { nodeId: 'billing-2', reason: HANGS },
        { nodeId: 'billing-1', reason: FAILS },
      ],
      lagRecords: 4211,
      lagSeconds: 12,
      stuckPartitions: 2,
      members: ['billing-1', 'billing-2'],
    },
    { ...WELL, group: 'search-index', state: 'falling-behind', lagRecords: 182_044, lagSeconds: 340 },
    { ...WELL, group: 'ledger', lagRecords: 14, members: ['ledger-1'] },
    { ...WELL, group: 'mail', state: 'unknown', detail: 'the group is rebalancing' },
  ],
};
