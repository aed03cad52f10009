/** What the consumer's statements need of a database and its sessions, whatever defaults an administrator has set. */
import { AppError } from '@muster/service-host';
import pg from 'pg';
import type { Query } from './format.js';
import type { SessionSettings } from './server/server-url.js';

/**
 * Spelled as `pg_settings` shows them. The time zone and the styles of intervals and bytes do not affect our
 * statements. They stay as they are, because triggers of users run in our sessions.
 */
export const REQUIRED_SETTINGS: SessionSettings = {
  client_encoding: 'UTF8',
  // The driver parses no other style.
  DateStyle: 'ISO, MDY',
  // Times are read as floating-point milliseconds.
  extra_float_digits: '1',
  // Writers wait for a lock, and must then see what its holder committed.
  default_transaction_isolation: 'read committed',
  // Any other value drops random results of a search.
  gin_fuzzy_search_limit: '0',
  quote_all_identifiers: 'off',
  standard_conforming_strings: 'on',
};

export const setAll = (scope: 'transaction' | 'session', settings: SessionSettings): string =>
  `SELECT ${Object.entries(settings)
    .map(
      ([name, value]) =>
        `set_config(${pg.escapeLiteral(name)}, ${pg.escapeLiteral(value)}, ${scope === 'transaction'})`,
    )
    .join(', ')}`;

/** SQL_ASCII stores the bytes that it is given. Every other encoding but UTF8 would reject some records. */
export async function refuseOtherEncoding(query: Query): Promise<void> {
  const [row] = await query(`SELECT current_setting('server_encoding') AS encoding`);
  const encoding = String(row?.['encoding']);
  if (encoding === 'UTF8' || encoding === 'SQL_ASCII') return;
  throw new AppError(
    'DATABASE_FORMAT',
    `the database has the encoding ${encoding}, which cannot hold all text: use one made with CREATE DATABASE … ENCODING 'UTF8' TEMPLATE template0, and copy existing data there with pg_dump`,
    { statusCode: 503 },
  );
}
