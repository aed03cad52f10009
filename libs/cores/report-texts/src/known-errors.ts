/** This file holds the wording and the advice for each error whose code says exactly what is wrong with a server. */
import type { Failures } from '@muster/contracts';
import { type Address, findProductName, findServerError, type ServerError } from '@muster/reports';
import { extractHost, formatCommand } from './commands.js';
import { adviseOnBigKeys, type DatabaseAdvice, MYSQL, POSTGRES } from './database-advice.js';
import type { RuntimeAdvice } from './runtime-advice.js';

export interface KnownError {
  /** This phrase follows the name of the server in the title of a problem, such as "is read-only". */
  readonly state: string;
  /** The scheme of the server's URL, or else the port, decides what kind of server it is. */
  readonly advice: (place: string, scheme: string, ofCallers: RuntimeAdvice) => string;
  readonly isLock?: true;
}

const NEEDS_INFO = '(needs the ACL permission +info)';
/** These servers begin a connection in plain text, so openssl must be told how to switch to TLS. */
const STARTTLS_PROTOCOLS = new Map([
  ['PostgreSQL', 'postgres'],
  ['MySQL', 'mysql'],
  ['Mail server', 'smtp'],
]);
/** Mail servers speak TLS from the first byte on these ports. Amazon SES offers the second one. */
const IMPLICIT_TLS_PORT = /:2?465$/;

const describeReadOnly = (command: string, note = ''): KnownError => ({
  state: 'is read-only',
  advice: (place) =>
    `Check whether ${place} points to a replica, as after a failover${note}: ${command} If it does, connect the callers to the primary. Otherwise make it writable again.`,
});

const describeLock = ({ ifWaiting }: DatabaseAdvice): KnownError => ({
  state: 'has queries waiting for a lock',
  advice: () => ifWaiting,
  isLock: true,
});

const describeBadCertificate = (state: string, step: (ofCallers: RuntimeAdvice) => string): KnownError => ({
  state,
  advice: (place, scheme, ofCallers) =>
    `${step(ofCallers)} To see the certificate: ${formatCertificateCommand({ scheme, place })}`,
});

function formatCertificateCommand(server: Address): string {
  const { place } = server;
  const host = extractHost(place);
  const protocol = IMPLICIT_TLS_PORT.test(place) ? undefined : STARTTLS_PROTOCOLS.get(findProductName(server));
  return protocol === undefined
    ? formatCommand('certificate', { place, host })
    : formatCommand('certificate-starttls', { place, host, protocol });
}

const KNOWN_ERRORS: Readonly<Record<ServerError, KnownError>> = {
  'postgres-read-only': describeReadOnly(formatCommand('postgres-read-only')),
  'mysql-read-only': describeReadOnly(formatCommand('mysql-read-only')),
  'redis-read-only': describeReadOnly(formatCommand('redis-replication'), ` ${NEEDS_INFO}`),
  'mysql-option': { ...describeReadOnly(formatCommand('mysql-read-only')), state: 'may be read-only' },
  'postgres-lock': describeLock(POSTGRES),
  'mysql-lock': describeLock(MYSQL),
  'disk-full': {
    state: 'is out of disk space',
    advice: (place) => `Free up disk space on the server at ${place}, or expand its volume.`,
  },
  'postgres-protocol': {
    state: 'returns protocol errors',
    advice: (place) =>
      `If ${place} is a pooler such as PgBouncer, check the server behind it, then the pooler's log and limits.`,
  },
  'redis-memory': {
    state: 'is out of memory',
    advice: (place) =>
      `Delete keys or raise maxmemory. Enable eviction only if it is purely a cache. Check its memory use ${NEEDS_INFO}: ${formatCommand('redis-memory')} ${adviseOnBigKeys(place)}`,
  },
  'redis-cannot-save': {
    state: 'cannot save to disk',
    advice: () =>
      `Check the free space on its volume, and its log. It rejects writes until a save succeeds. To see the status of the last save ${NEEDS_INFO}: ${formatCommand('redis-persistence')}`,
  },
  'certificate-expired': describeBadCertificate(
    'has an expired certificate',
    () => 'Renew the certificate and reload the server, or ask its owner to.',
  ),
  'certificate-name': describeBadCertificate(
    'has a certificate for another host name',
    () => 'Connect with a host name that the certificate lists, or have it reissued with this one.',
  ),
  'certificate-untrusted': describeBadCertificate(
    'has an untrusted certificate',
    ({ trustStore }) => `Have the server send its full certificate chain, or add its CA to the callers' ${trustStore}.`,
  ),
};

export function findKnownError(failures: Failures | undefined): KnownError | undefined {
  const error = findServerError(failures);
  return error && KNOWN_ERRORS[error];
}
