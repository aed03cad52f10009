/**
 * Decides which database formats this release can use. The format numbers are stored in the database, so that an older
 * release can tell whether a downgrade is safe. Most changes are backward compatible.
 */
import { AppError } from '@muster/service-host';

export interface Format {
  /** Grows with each release that changes the tables; see `docs/reference/stored-data.md`. */
  readonly format: number;
  /** The oldest format whose release still works on these tables, writes included. */
  readonly readableFrom: number;
}

/** The format of a database that records none, such as those of the first release. */
export const FIRST: Format = { format: 1, readableFrom: 1 };

/**
 * The format that this release writes. The first migration after a release raises `format`, unless it only adds what
 * that release ignores. It also raises
 * `readableFrom` to the same number if the previous release would fail on the new tables or write wrong data to
 * them.
 */
export const OWN: Format = { format: 2, readableFrom: 1 };

/**
 * The format while `log_record` stays a table because users have built on it. Releases of format 2 would miss its
 * records. It is the newest format that this release can use.
 */
export const KEPT_TABLE: Format = { format: 3, readableFrom: 3 };

export type Query = (sql: string, parameters?: unknown[]) => Promise<readonly Readonly<Record<string, unknown>>[]>;

/** Throws `DATABASE_FORMAT` if the format is too new for this release. `what` names the database in the message. */
export function refuseNewer(what: string, { format, readableFrom }: Format, own: Format): void {
  if (readableFrom > own.format)
    throw new AppError(
      'DATABASE_FORMAT',
      `${what} has format ${format}, which takes a release of format ${readableFrom} or later, and this one has format ${own.format}: start the newer release again, or go back to a copy from before it, see docs/reference/stored-data.md`,
      { statusCode: 503 },
    );
}

/** The format to record in place of `found`; null if `found` is at least as new as this release. */
export function raised(found: Format, own: Format): Format | null {
  if (found.format >= own.format) return null;
  return { format: own.format, readableFrom: Math.max(found.readableFrom, own.readableFrom) };
}

/**
 * Runs before migrations: refuses a format that is too new, then records the target format. An interrupted migration is
 * thus finished by this release, and refused by releases that could not read its result.
 */
export async function claimFormat(query: Query, own = OWN): Promise<void> {
  const found = await formatIn(query);
  refuseNewer('the database', found, own.format > KEPT_TABLE.format ? own : KEPT_TABLE);
  const next = raised(found, own);
  if (next === null) return;
  await query(`CREATE TABLE IF NOT EXISTS consumer_format (
    is_only_row boolean PRIMARY KEY DEFAULT true CHECK (is_only_row),
    format int NOT NULL,
    readable_from int NOT NULL
  )`);
  await query(
    'INSERT INTO consumer_format (format, readable_from) VALUES ($1, $2) ON CONFLICT (is_only_row) DO UPDATE SET format = excluded.format, readable_from = excluded.readable_from',
    [next.format, next.readableFrom],
  );
}

/** Records the format `KEPT_TABLE`, or reverts it. The format of a later release is left unchanged. */
export async function noteKeptTable(query: Query, isKept: boolean): Promise<void> {
  const [from, to] = isKept ? [OWN, KEPT_TABLE] : [KEPT_TABLE, OWN];
  await query('UPDATE consumer_format SET format = $1, readable_from = $2 WHERE format = $3', [
    to.format,
    to.readableFrom,
    from.format,
  ]);
}

/** Looks in the own schema only, because the search path may lead to the tables of another cluster. */
async function formatIn(query: Query): Promise<Format> {
  const [table] = await query(
    `SELECT to_regclass(quote_ident(current_schema()) || '.consumer_format') IS NOT NULL AS found`,
  );
  if (table?.['found'] !== true) return FIRST;
  const [row] = await query('SELECT format, readable_from FROM consumer_format');
  return row === undefined ? FIRST : { format: Number(row['format']), readableFrom: Number(row['readable_from']) };
}
