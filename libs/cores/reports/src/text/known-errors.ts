/** This file holds the wording and the advice for each error whose code says exactly what is wrong with a server. */
import type { Failures } from '@muster/contracts';
import { stripPort } from '../addresses.js';
import { findServerError, type ServerError } from '../server-errors.js';
import { type DatabaseAdvice, MYSQL, POSTGRES } from './database-advice.js';

export interface KnownError {
  /** This phrase follows the name of the server in the title of a problem, such as "is read-only". */
  readonly state: string;
  readonly advice: (place: string) => string;
}

const describeReadOnly = (command: string): KnownError => ({
  state: 'is read-only',
  advice: (place) =>
    `After a failover, or by a wrong setting, ${place} may lead to a replica. Check with ${command}, then let the callers connect to the primary.`,
});

const describeLock = ({ ifWaiting }: DatabaseAdvice): KnownError => ({
  state: 'keeps queries waiting for a lock',
  advice: () => ifWaiting,
});

const describeBadCertificate = (state: string, step: string): KnownError => ({
  state,
  advice: (place) =>
    `${step} To see it (a database or mail server may need -starttls): echo | openssl s_client -connect ${place} -servername ${stripPort(place)} | openssl x509 -noout -dates -issuer -ext subjectAltName`,
});

const KNOWN_ERRORS: Readonly<Record<ServerError, KnownError>> = {
  'postgres-read-only': describeReadOnly(
    "SELECT pg_is_in_recovery(), current_setting('default_transaction_read_only')",
  ),
  'mysql-read-only': describeReadOnly('SELECT @@read_only, @@innodb_read_only'),
  'redis-read-only': describeReadOnly('INFO replication'),
  'mysql-option': { ...describeReadOnly('SELECT @@read_only'), state: 'may be read-only' },
  'postgres-lock': describeLock(POSTGRES),
  'mysql-lock': describeLock(MYSQL),
  'disk-full': {
    state: 'is out of disk space',
    advice: (place) => `Free some space on the server at ${place}, or enlarge its volume.`,
  },
  'postgres-protocol': {
    state: 'fails its queries',
    advice: (place) =>
      `If ${place} is a pooler such as PgBouncer, check the server behind it, then the pooler's log and limits.`,
  },
  'redis-memory': {
    state: 'is out of memory',
    advice: () =>
      'Find what fills it with INFO memory and redis-cli --bigkeys, or raise maxmemory. Only a pure cache may evict keys instead.',
  },
  'redis-cannot-save': {
    state: 'cannot save to its disk',
    advice: () =>
      'It refuses writes until it can. Look at INFO persistence, its log, and the free space of its volume.',
  },
  'certificate-expired': describeBadCertificate(
    'has an expired certificate',
    'Renew the certificate, and reload the server.',
  ),
  'certificate-name': describeBadCertificate(
    'has a certificate for another name',
    'Call it by a name in its certificate, or add this one.',
  ),
  'certificate-untrusted': describeBadCertificate(
    'has a certificate that its callers do not trust',
    'Let the server send its whole chain, or give the callers its CA in NODE_EXTRA_CA_CERTS.',
  ),
};

export function findKnownError(failures: Failures | undefined): KnownError | undefined {
  const error = findServerError(failures);
  return error && KNOWN_ERRORS[error];
}
