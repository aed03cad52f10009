/**
 * This file recognizes the error codes that say exactly what is wrong with a server. The wording and advice for each
 * such error are in `known-errors.ts` of `@muster/report-texts`.
 */
import type { Failures } from '@muster/contracts';

const CODES = {
  'postgres-read-only': /^25006$/,
  'mysql-read-only': /^ER_READ_ONLY_MODE$/,
  'redis-read-only': /^READONLY$/,
  // This code does not prove that MySQL is read-only, because other server options cause the same code.
  'mysql-option': /^ER_OPTION_PREVENTS_STATEMENT$/,
  'postgres-lock': /^55P03$/,
  'mysql-lock': /^ER_LOCK_WAIT_TIMEOUT$/,
  'disk-full': /^(?:53100|ER_DISK_FULL)$/,
  'postgres-protocol': /^08P01$/,
  'redis-memory': /^OOM$/,
  'redis-cannot-save': /^MISCONF$/,
  'certificate-expired': /^CERT_HAS_EXPIRED$/,
  'certificate-name': /^ERR_TLS_CERT_ALTNAME_INVALID$/,
  'certificate-untrusted': /SELF_SIGNED_CERT|^UNABLE_TO_(?:GET_ISSUER_CERT|VERIFY_LEAF_SIGNATURE)/,
};

export type ServerError = keyof typeof CODES;

/**
 * Returns the server error that the code of these failures stands for, or undefined if the code is not in the table.
 */
export function findServerError(failures: Failures | undefined): ServerError | undefined {
  if (failures === undefined) return undefined;
  return (Object.keys(CODES) as ServerError[]).find((name) => CODES[name].test(failures.code));
}
