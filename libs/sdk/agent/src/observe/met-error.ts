/** An error that work has met on its way, whether or not the work then fails. */
import { causesOf } from './failure.js';

export interface MetError {
  /** See `countedErrorSchema`. */
  readonly source: 'call' | 'file' | 'thrown' | 'log';
  /** A `LoggedLine` for a line without an error object. */
  readonly error: unknown;
  readonly via?: string;
  readonly operation?: string | undefined;
  readonly isWrite?: boolean;
  readonly isCallFailure?: boolean;
}

/** Of PostgreSQL, MySQL and MariaDB, MongoDB, Prisma and SQLite. */
const DUPLICATE_KEY_CODES: ReadonlySet<unknown> = new Set([
  '23505',
  'ER_DUP_ENTRY',
  11_000,
  'P2002',
  'SQLITE_CONSTRAINT_UNIQUE',
  'SQLITE_CONSTRAINT_PRIMARYKEY',
]);

export const isDuplicateKey = ({ error }: MetError): boolean =>
  causesOf(error).some(({ code }) => DUPLICATE_KEY_CODES.has(code));

/** An error that is logged or wrapped after its call has failed is still one error. */
export function isRepetition({ error }: MetError, earlier: readonly MetError[]): boolean {
  const causes: readonly unknown[] = causesOf(error);
  return earlier.some((met) => causes.includes(met.error));
}
