/** Classifies database errors, by SQLSTATE where there is one. */

/**
 * - `data`: this record can never be stored.
 * - `timeout`: the statement took too long.
 * - `refused`: the server is reachable but cannot do it now (a full disk, a missing privilege).
 * - `lost`: the connection broke or the server changed, so the database must be reopened.
 */
export type DatabaseFault = 'data' | 'timeout' | 'refused' | 'lost';

const QUERY_CANCELED = '57014';
/**
 * 08: connection exceptions. 57P: server shutdown or startup, dropped database, idle session. 25006: read-only server,
 * such as the old primary after a failover. 25P03: idle-in-transaction timeout. 3D000, 3F000, 42P01: another server,
 * without our tables.
 */
const LOST = /^(08...|57P..|25006|25P03|3D000|3F000|42P01)$/;
const DAMAGED = /^XX00[12]$/;

export function faultOf(error: unknown): DatabaseFault {
  const state = sqlState(error);
  if (state === null || LOST.test(state)) return 'lost';
  if (state === QUERY_CANCELED) return 'timeout';
  // 22: a value that the type cannot hold; 23: a constraint is broken; 54: larger than an index row or a statement may
  // be.
  return /^(2[23]|54)/.test(state) ? 'data' : 'refused';
}

/** The files of the database are damaged. */
export const isDamage = (error: unknown): boolean => DAMAGED.test(sqlState(error) ?? '');

/** Requires a digit, because system and Node error codes can have five letters too (`EPIPE`). */
export function sqlState(error: unknown): string | null {
  const code = typeof error === 'object' && error !== null && 'code' in error ? error.code : undefined;
  return typeof code === 'string' && /^(?=.*\d)[0-9A-Z]{5}$/.test(code) ? code : null;
}

export function reasonOf(error: unknown): string {
  if (typeof error !== 'object' || error === null) return String(error);
  // A refused connection to a name with several addresses has its reasons inside and no message of its own.
  if ('errors' in error && Array.isArray(error.errors) && error.errors.length > 0) return reasonOf(error.errors[0]);
  const message = 'message' in error && typeof error.message === 'string' ? error.message : '';
  const code = 'code' in error && typeof error.code === 'string' ? error.code : '';
  return (
    [message, code !== '' && !message.includes(code) ? `(${code})` : ''].filter((part) => part !== '').join(' ') ||
    'unknown fault'
  );
}
