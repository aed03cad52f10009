/** The columns that groups and partitions share. */
import type { ConsumerGroup } from '@muster/contracts';
import { formatNumber, formatSeconds } from '@muster/explain';
import { Badge } from '../../parts/badge.js';
import type { Column } from '../../parts/table.js';
import { GROUP_STATUSES } from './texts.js';

const WORST_FIRST = Object.keys(GROUP_STATUSES);

export const PROGRESS: readonly Column<Pick<ConsumerGroup, 'state' | 'lagRecords' | 'lagSeconds'>>[] = [
  {
    name: 'State',
    kind: 'state',
    sortBy: ({ state }) => -WORST_FIRST.indexOf(state),
    cell: ({ state }) => <Badge of={GROUP_STATUSES[state] ?? GROUP_STATUSES.unknown} />,
  },
  {
    name: 'Waiting',
    sortBy: ({ lagRecords }) => lagRecords,
    cell: ({ lagRecords }) => (lagRecords === null ? '–' : formatNumber(lagRecords)),
  },
  {
    name: 'Behind',
    sortBy: ({ lagSeconds }) => lagSeconds,
    cell: ({ lagSeconds }) => (lagSeconds === null ? '–' : formatSeconds(lagSeconds * 1000)),
  },
];
