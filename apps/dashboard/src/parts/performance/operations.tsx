/** The operations that take the most time, as a table. */
import type { OperationRow } from '@muster/contracts';
import { formatOperationPlace, formatShare } from '@muster/explain';
import type { ReactNode } from 'react';
import { Section } from '../page.js';
import { type Column, Table, Toned } from '../table.js';
import { durationTextOf, workColumnsOf } from './work-columns.js';

const COLUMNS: readonly Column<OperationRow>[] = [
  {
    name: 'Operations',
    sortBy: ({ name }) => name,
    cell: (row) => (
      <>
        <Toned tone={row.waiting ? 'doubt' : undefined}>{row.name}</Toned>
        <small>{formatOperationPlace(row)}</small>
      </>
    ),
  },
  ...workColumnsOf((row: OperationRow) => row, 'Errors'),
  { name: 'Mean', sortBy: ({ meanMs }) => meanMs, cell: ({ meanMs }) => durationTextOf(meanMs) },
  { name: 'Time share', sortBy: ({ share }) => share, cell: ({ share }) => formatShare(share) },
];

export const Operations = ({ rows }: { readonly rows: readonly OperationRow[] }): ReactNode => (
  <Section title="Operations" isQuiet>
    <Table rows={rows} columns={COLUMNS} keyOf={({ peer, name }) => peer + name} shownMax={20} />
  </Section>
);
