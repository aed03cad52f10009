/** Limits a page in bytes, in SQL and after merging, so that 1,000 of the largest records need not fit into memory. Pure. */

/** A page ends with the row that reaches this size. */
export const PAGE_BYTES_MAX = 4 * 2 ** 20;

interface Sized {
  readonly bytes: number;
}

/** SQL for an estimate of the memory that a JSON column takes when parsed. Each member costs more than its text. */
export const bytesOfJson = (column: string): string =>
  `octet_length(${column}::text) + 48 * (octet_length(${column}::text) - octet_length(replace(${column}::text, '":', ':')))`;

/** Cuts the rows of `select`, which have a `time` and an `id`, and adds their `bytes`. */
export const withinPageBytes = (select: string, bytes: string, columns = '*'): string => `
  SELECT ${columns} FROM (
    SELECT *, sum(bytes) OVER (ORDER BY time DESC, id DESC) - bytes AS before
    FROM (SELECT *, ${bytes} AS bytes FROM (${select}) AS newest OFFSET 0) AS sized
  ) AS page WHERE before < ${PAGE_BYTES_MAX} ORDER BY time DESC, id DESC`;

export function withinBytes<Row extends Sized>(rows: readonly Row[]): Row[] {
  let total = 0;
  return rows.filter(({ bytes }) => (total += bytes) - bytes < PAGE_BYTES_MAX);
}

/** Such a page may have ended before its limit although more rows match. */
export const isOversize = (page: readonly Sized[]): boolean =>
  page.reduce((sum, { bytes }) => sum + bytes, 0) >= PAGE_BYTES_MAX;
