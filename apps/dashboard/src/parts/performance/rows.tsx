/** Routes, callers or targets as a table: those in trouble first, then those that take the most time. */
import type { OperationRow, PerformanceRow } from '@muster/contracts';
import { formatMs, formatOperationErrors, formatStatuses } from '@muster/explain';
import { Fragment, type ReactNode } from 'react';
import { Link } from 'wouter';
import { Section } from '../page.js';
import { BarLegend, StackedBar } from '../stacked-bar.js';
import { type Column, Table, Toned } from '../table.js';
import { inOrderOfWeight, legendOf, timePartsOf } from './time-parts.js';
import { durationTextOf, workColumnsOf } from './work-columns.js';

interface RowsProps {
  readonly title: string;
  readonly rows: readonly PerformanceRow[];
  readonly hrefOf: (row: PerformanceRow) => string | undefined;
  readonly chosen?: string | null;
  readonly operations: readonly OperationRow[] | undefined;
}

type Percentile = 'p50Ms' | 'p95Ms';

/** The usual duration, if the row takes much longer now. */
export function exceededUsualOf(row: PerformanceRow, field: Percentile): number | undefined {
  const usualMs = row.usual?.[field];
  return row.isSlow && usualMs !== undefined && (row[field] ?? 0) >= 2 * usualMs ? usualMs : undefined;
}

const durationColumnOf = (name: string, field: Percentile): Column<PerformanceRow> => ({
  name,
  sortBy: (row) => row[field],
  cell: (row) => {
    const usualMs = exceededUsualOf(row, field);
    return (
      <Toned tone={usualMs === undefined ? undefined : 'doubt'}>
        {durationTextOf(row[field])}
        {usualMs !== undefined && <small>usually {formatMs(usualMs)}</small>}
      </Toned>
    );
  },
});

const FIGURES = [
  ...workColumnsOf((row: PerformanceRow) => row),
  durationColumnOf('Median', 'p50Ms'),
  durationColumnOf('p95', 'p95Ms'),
];
const totalMsOf = ({ count, meanMs }: PerformanceRow): number => count * (meanMs ?? 0);
/** The bar of a row that takes hardly any time stays visible. */
const LENGTH_MIN = 0.04;

/** The length of a bar is the time that the row takes in all, compared with the longest. */
function timeColumnOf(rows: readonly PerformanceRow[]): Column<PerformanceRow> {
  const longestMs = Math.max(1, ...rows.map(totalMsOf));
  return {
    name: 'Time',
    kind: 'bar',
    sortBy: totalMsOf,
    cell: (row) => <StackedBar parts={timePartsOf(row)} length={Math.max(LENGTH_MIN, totalMsOf(row) / longestMs)} />,
  };
}

export function Rows({ title, rows, hrefOf, chosen, operations }: RowsProps): ReactNode {
  if (rows.length === 0) return null;
  const legend = legendOf(rows);
  const first: Column<PerformanceRow> = {
    name: title,
    sortBy: ({ name }) => name,
    cell: (row) => <Name row={row} href={hrefOf(row)} note={formatOperationErrors(row, operations)} />,
  };
  return (
    <Section title={title} isQuiet>
      <Table
        rows={inOrderOfWeight(rows)}
        columns={[first, ...FIGURES, ...(legend.length > 0 ? [timeColumnOf(rows)] : [])]}
        keyOf={({ name }) => name}
        current={chosen}
      />
      {legend.length > 0 && <BarLegend parts={legend} />}
    </Section>
  );
}

interface NameProps {
  readonly row: PerformanceRow;
  readonly href: string | undefined;
  readonly note: string;
}

const Name = ({ row, href, note }: NameProps): ReactNode => (
  <>
    {href === undefined ? (
      row.name
    ) : (
      <Link href={href} onClick={() => scrollTo(0, 0)}>
        {row.name.split(/(?=\/)/).map((part, at) => (
          <Fragment key={at}>
            {at > 2 && <wbr />}
            {part}
          </Fragment>
        ))}
      </Link>
    )}
    <small>{formatStatuses(row)}</small>
    <small>
      <Toned tone="out">{note}</Toned>
    </small>
    {row.waiting ? <small>up to {row.waiting} waiting at once</small> : null}
  </>
);
