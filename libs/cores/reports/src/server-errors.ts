/** Error codes that say what is wrong with a server. Their words and advice are in `text/known-errors.ts`. */
import type { Failures } from '@muster/contracts';

const CODES = {
  'postgres-read-only': /^25006$/,
  'mysql-read-only': /^ER_READ_ONLY_MODE$/,
  'redis-read-only': /^READONLY$/,
  // MySQL gives this code for `read_only`, and also for other options.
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

/** Returns undefined for a code that says no more than its class. */
export function findServerError(failures: Failures | undefined): ServerError | undefined {
  if (failures === undefined) return undefined;
  return (Object.keys(CODES) as ServerError[]).find((name) => CODES[name].test(failures.code));
}
