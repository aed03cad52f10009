/** What the writer must know of a table that a topic is stored in. */
import type { BusRecord } from '@muster/contracts';
import type { Layout } from '../database/layout/layout.js';

export type DecodedRow =
  | { readonly kind: 'row'; readonly row: Readonly<Record<string, unknown>> }
  | { readonly kind: 'poison'; readonly reason: string }
  /** The record belongs to a part that other databases hold. */
  | { readonly kind: 'skipped' };

export interface SinkTable {
  /** The row that a record becomes, or why it never can. */
  readonly decode: (record: BusRecord) => DecodedRow;
  /** Resolves when the table is ready for these records. */
  readonly admit?: (records: readonly BusRecord[]) => Promise<void>;
  insertOf(rows: readonly Readonly<Record<string, unknown>>[], layout: Layout): Insert;
}

export interface Insert {
  /**
   * Common table expressions that store the rows, one of them named `stored` with one row per row that was new. They
   * read `moved` (empty when the position could not be moved, so that nothing is stored then), $2 topic and $3 partition.
   */
  readonly sql: string;
  /** The values of the SQL parameters from $8 on. */
  readonly parameters: readonly unknown[];
  /** See `FREQUENT`. */
  readonly isFrequent?: boolean;
}
