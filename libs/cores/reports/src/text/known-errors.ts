/** Errors whose code says what is wrong with a server, each with its own next step. */
import type { Failures } from '@muster/contracts';
import { hostIn } from '../addresses.js';
import { type DatabaseAdvice, MYSQL, POSTGRES } from './database-advice.js';

export interface KnownError {
  readonly code: RegExp;
  /** Follows the name of the server in a title. */
  readonly state: string;
  readonly advice: (place: string) => string;
}

const readOnly = (code: RegExp, command: string): KnownError => ({
  code,
  state: 'is read-only',
  advice: (place) =>
    `After a failover, or by a wrong setting, ${place} may lead to a replica. Check with ${command}, then let the callers connect to the primary.`,
});

const locked = (code: RegExp, { ifWaiting }: DatabaseAdvice): KnownError => ({
  code,
  state: 'keeps queries waiting for a lock',
  advice: () => ifWaiting,
});

const certificate = (code: RegExp, state: string, step: string): KnownError => ({
  code,
  state,
  advice: (place) =>
    `${step} To see it (a database or mail server may need -starttls): echo | openssl s_client -connect ${place} -servername ${hostIn(place)} | openssl x509 -noout -dates -issuer -ext subjectAltName`,
});

const KNOWN_ERRORS: readonly KnownError[] = [
  readOnly(/^25006$/, "SELECT pg_is_in_recovery(), current_setting('default_transaction_read_only')"),
  readOnly(/^ER_READ_ONLY_MODE$/, 'SELECT @@read_only, @@innodb_read_only'),
  readOnly(/^READONLY$/, 'INFO replication'),
  // MySQL gives this code also for other options.
  { ...readOnly(/^ER_OPTION_PREVENTS_STATEMENT$/, 'SELECT @@read_only'), state: 'may be read-only' },
  locked(/^55P03$/, POSTGRES),
  locked(/^ER_LOCK_WAIT_TIMEOUT$/, MYSQL),
  {
    code: /^(?:53100|ER_DISK_FULL)$/,
    state: 'is out of disk space',
    advice: (place) => `Free some space on the server at ${place}, or enlarge its volume.`,
  },
  {
    code: /^08P01$/,
    state: 'fails its queries',
    advice: (place) =>
      `If ${place} is a pooler such as PgBouncer, check the server behind it, then the pooler's log and limits.`,
  },
  {
    code: /^OOM$/,
    state: 'is out of memory',
    advice: () =>
      'Find what fills it with INFO memory and redis-cli --bigkeys, or raise maxmemory. Only a pure cache may evict keys instead.',
  },
  {
    code: /^MISCONF$/,
    state: 'cannot save to its disk',
    advice: () =>
      'It refuses writes until it can. Look at INFO persistence, its log, and the free space of its volume.',
  },
  certificate(/^CERT_HAS_EXPIRED$/, 'has an expired certificate', 'Renew the certificate, and reload the server.'),
  certificate(
    /^ERR_TLS_CERT_ALTNAME_INVALID$/,
    'has a certificate for another name',
    'Call it by a name in its certificate, or add this one.',
  ),
  certificate(
    /SELF_SIGNED_CERT|^UNABLE_TO_(?:GET_ISSUER_CERT|VERIFY_LEAF_SIGNATURE)/,
    'has a certificate that its callers do not trust',
    'Let the server send its whole chain, or give the callers its CA in NODE_EXTRA_CA_CERTS.',
  ),
];

export const knownErrorOf = (failures: Failures | undefined): KnownError | undefined =>
  failures && KNOWN_ERRORS.find(({ code }) => code.test(failures.code));
