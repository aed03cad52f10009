/** A table that sorts by a click on a column. On a phone each row takes two lines. */
import { type ReactNode, useState } from 'react';
import { Button } from './button.js';
import type { Tone } from './figures.js';
import styles from './table.module.css';

export interface Column<Row> {
  readonly name: string;
  readonly cell: (row: Row) => ReactNode;
  /** Numbers sort largest first, texts by the alphabet, and rows without a value last. */
  readonly sortBy?: (row: Row) => number | string | null | undefined;
  /** The first column always names the row. Of the others, a `figure` is the default. On a phone, a `text` has a line of its own. */
  readonly kind?: 'figure' | 'state' | 'count' | 'line' | 'bar' | 'text';
}

interface TableProps<Row> {
  /** In the order that applies until a column is chosen. */
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  readonly keyOf: (row: Row) => string;
  /** The key of the row to mark. */
  readonly current?: string | null | undefined;
  /** Further rows wait behind a button. */
  readonly shownMax?: number;
}

type Direction = 'ascending' | 'descending';
const collator = new Intl.Collator('en', { numeric: true });

function sorted<Row>(rows: readonly Row[], { sortBy }: Column<Row>, direction: Direction): Row[] {
  const sign = direction === 'ascending' ? 1 : -1;
  return rows.toSorted((a, b) => {
    const [first = null, second = null] = [sortBy?.(a), sortBy?.(b)];
    if (first === null || second === null) return Number(first === null) - Number(second === null);
    return sign * (typeof first === 'number' ? first - Number(second) : collator.compare(first, String(second)));
  });
}

export function Table<Row>({ rows, columns, keyOf, current, shownMax = 10 }: TableProps<Row>): ReactNode {
  const [sort, setSort] = useState<{ readonly at: number; readonly direction: Direction } | null>(null);
  const [isWhole, setIsWhole] = useState(false);
  const column = sort && columns[sort.at];
  const ordered = column ? sorted(rows, column, sort.direction) : rows;
  // The third click on a column brings back the first order.
  function turn(at: number): void {
    const [first, second] = at === 0 ? (['ascending', 'descending'] as const) : (['descending', 'ascending'] as const);
    if (sort?.at !== at) setSort({ at, direction: first });
    else setSort(sort.direction === first ? { at, direction: second } : null);
  }
  const classOf = (at: number): string | undefined => styles[at === 0 ? 'name' : (columns[at]?.kind ?? 'figure')];
  return (
    <>
      <table className={styles.table}>
        <thead>
          <tr>
            {columns.map(({ name, sortBy }, at) => (
              <Head
                key={name}
                name={name}
                className={classOf(at)}
                direction={sort?.at === at ? sort.direction : undefined}
                onSort={sortBy && (() => turn(at))}
              />
            ))}
          </tr>
        </thead>
        <tbody>
          {ordered.slice(0, isWhole ? undefined : shownMax).map((row) => (
            <tr key={keyOf(row)} aria-current={keyOf(row) === current || undefined}>
              {columns.map(({ name, cell }, at) => {
                const Cell = at === 0 ? 'th' : 'td';
                return (
                  <Cell key={name} scope={at === 0 ? 'row' : undefined} className={classOf(at)} data-name={name}>
                    {cell(row)}
                  </Cell>
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length > shownMax && (
        <Button className={styles.more} aria-expanded={isWhole} onClick={() => setIsWhole(!isWhole)}>
          {isWhole ? 'Show fewer' : `Show all ${rows.length}`}
        </Button>
      )}
    </>
  );
}

interface HeadProps {
  readonly name: string;
  readonly className: string | undefined;
  readonly direction: Direction | undefined;
  readonly onSort: (() => void) | undefined;
}

export const Head = ({ name, className = '', direction, onSort }: HeadProps): ReactNode => (
  <th scope="col" className={`${styles.head} ${className}`} aria-sort={direction}>
    {onSort === undefined ? (
      name
    ) : (
      <button type="button" onClick={onSort}>
        {name}
      </button>
    )}
  </th>
);

/** The figure of a cell, marked if it shows trouble. */
export const Toned = ({ tone, children }: { readonly tone: Tone; readonly children: ReactNode }): ReactNode => (
  <span className={tone && styles[tone]}>{children}</span>
);
