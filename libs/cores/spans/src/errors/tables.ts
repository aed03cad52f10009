/**
 * Lists what the errors of each language mean. A span has no code for most errors, so the tables go by the type, and by
 * the fixed phrases of operating systems, runtimes and PostgreSQL. No phrase of an application belongs here.
 */
import type { FailureClass } from '@muster/contracts';

export type Table<Meaning> = readonly (readonly [RegExp, Meaning])[];

export const lookUp = <Meaning>(table: Table<Meaning>, text: string): Meaning | undefined =>
  table.find(([pattern]) => pattern.test(text))?.[1];

const PYTHON_TYPES: Table<FailureClass> = [
  [/^(?:Type|Attribute|Name|UnboundLocal|Key|Index|ZeroDivision|Recursion|Import|ModuleNotFound)Error$/, 'bug'],
  [/\.(?:Connect(?:ion)?Error|NewConnectionError|ClientConnectorError|ServerDisconnectedError)$/, 'connect'],
  [/^(?:Connection\w*Error|BrokenPipeError)$|\.(?:gaierror|RemoteDisconnected|RemoteProtocolError)$/, 'connect'],
  [/^(?:httpx|httpcore)\.(?:Read|Write)Error$|\.(?:KafkaConnectionError|NoBrokersAvailable)$/, 'connect'],
  [/^pymongo\.errors\.(?:AutoReconnect|ConnectionFailure)$|^smtplib\.SMTPServerDisconnected$/, 'connect'],
  [/^redis\.[\w.]*AuthenticationError$|^smtplib\.SMTPAuthenticationError$/, 'auth'],
];
const JAVA_TYPES: Table<FailureClass> = [
  [/^java\.lang\.(?:NullPointer|ClassCast|\w*IndexOutOfBounds|Arithmetic|UnsupportedOperation)Exception$/, 'bug'],
  [/^java\.lang\.(?:NoSuch(?:Method|Field)|NoClassDefFound|StackOverflow|AbstractMethod)Error$/, 'bug'],
  [/^java\.net\.(?:Connect|NoRouteToHost|Socket|UnknownHost)Exception$/, 'connect'],
  [/\.(?:ClosedChannel|SSLHandshake|NoHttpResponse|Communications|\w*Connection(?:Failure)?)Exception$/, 'connect'],
];
const GO_TYPES: Table<FailureClass> = [
  [/^\*?runtime\.\w*(?:Error|errorString)$/, 'bug'],
  [/^context\.deadlineExceededError$/, 'timeout'],
  [/^\*(?:net\.(?:Op|DNS)Error|pgconn\.ConnectError)$/, 'connect'],
];

export const TYPES: Table<FailureClass> = [
  // HikariCP throws this if it has no connection in time. If a refusal is the reason, that is the exception's cause.
  [/Time(?:out|dOut)(?:Error|Exception)?$|\.SQLTransientConnectionException$/, 'timeout'],
  ...PYTHON_TYPES,
  ...JAVA_TYPES,
  ...GO_TYPES,
];

/** The drivers of databases, whose errors are the server's words. The meaning is the scheme of that server. */
export const DRIVERS: Table<string> = [
  [/^\*?(?:psycopg2?|asyncpg|pg8000|org\.postgresql|pgconn|pq)\./, 'postgres'],
  [/^\*?(?:pymysql|MySQLdb|mysql|com\.mysql|org\.mariadb)\./, 'mysql'],
  [/^(?:redis|io\.lettuce)\./, 'redis'],
  [/^(?:pymongo|com\.mongodb)\./, 'mongodb'],
];

export interface SystemError {
  readonly class: FailureClass;
  readonly code: string;
  /** These words replace the message, which mostly quotes a whole URL. */
  readonly words: string;
}

const system = (kind: FailureClass, code: string, words: string): SystemError => ({ class: kind, code, words });

export const SYSTEM_ERRORS: Table<SystemError> = [
  [
    /connection ?refused|connection to \S+ refused|connect call failed|net\.ConnectException: $/i,
    system('connect', 'ECONNREFUSED', 'connection refused'),
  ],
  [
    /no such host|name or service not known|failure in name resolution|translate host name|UnknownHostException/i,
    system('connect', 'ENOTFOUND', 'host not found'),
  ],
  [/no route to host|network is unreachable/i, system('connect', 'EHOSTUNREACH', 'no route to host')],
  [
    /connection ?reset|broken pipe|server closed the connection|connection was closed in the middle|: EOF$/i,
    system('connect', 'ECONNRESET', 'connection reset'),
  ],
  [
    /context deadline exceeded|i\/o timeout|Client\.Timeout exceeded|connection timed out|: timeout expired/i,
    system('timeout', 'timeout', 'timed out'),
  ],
  [/certificate has expired/i, system('connect', 'CERT_HAS_EXPIRED', 'certificate has expired')],
  [
    /certificate verify failed: (?:Hostname|IP address) mismatch|x509: certificate is valid for/,
    system('connect', 'ERR_TLS_CERT_ALTNAME_INVALID', 'certificate is for another name'),
  ],
  [
    /certificate verify failed: (?:self.signed|unable to get)|signed by unknown authority|PKIX path building failed/,
    system('connect', 'UNABLE_TO_GET_ISSUER_CERT', 'certificate is not trusted'),
  ],
  [/no space left on device/i, system('disk', 'ENOSPC', 'no space left on device')],
  [/too many open files/i, system('local', 'EMFILE', 'too many open files')],
];

/** These types of Python and Java carry an error of the operating system, without saying which. */
export const SYSTEM_TYPES =
  /^(?:OSError|IOError)$|\.SSL\w*Error$|\._(?:InactiveRpcError|MultiThreadedRendezvous)$|\.AioRpcError$|\.(?:IO|FileSystem|FileNotFound)Exception$|^\*(?:url|fs|os)\./;

/** Python's drivers name a class after each SQLSTATE. The other drivers pass on only the server's sentence. */
export const SQLSTATES: Table<string> = [
  [/UndefinedColumn|\bcolumn .{1,200} does not exist/, '42703'],
  [/UndefinedTable|\brelation .{1,200} does not exist/, '42P01'],
  [/UniqueViolation|duplicate key value violates/, '23505'],
  [/InvalidPassword|password authentication failed/, '28P01'],
  [/InvalidAuthorization|no pg_hba\.conf entry|is not permitted to log in/, '28000'],
  [/TooManyConnections|too many (?:clients|connections)|remaining connection slots/, '53300'],
  [/LockNotAvailable|canceling statement due to lock timeout/, '55P03'],
  [/QueryCanceled|canceling statement due to/, '57014'],
  [/AdminShutdown|terminating connection due to/, '57P01'],
  [/CannotConnectNow|the database system is /, '57P03'],
  [/ReadOnlySqlTransaction|in a read-only transaction/i, '25006'],
  [/DiskFull|could not extend file/, '53100'],
  [/ConnectionDoesNotExist|connection (?:is|already|has been) closed|An I\/O error occurred while sending/, '08003'],
];

export interface Reply {
  readonly class: FailureClass;
  readonly code: string;
}

const reply = (kind: FailureClass, code: string): Reply => ({ class: kind, code });

/** These replies of other servers are failures. They get the codes that Node's drivers give them. */
export const REPLIES: Readonly<Record<string, Table<Reply>>> = {
  // Python's driver replaces the first word of some replies by a class.
  redis: [
    [/\.OutOfMemoryError: |(?:: |^)OOM command not allowed/, reply('remote', 'OOM')],
    [/\.ReadOnlyError: |: READONLY /, reply('remote', 'READONLY')],
    [/\.BusyLoadingError: |: LOADING /, reply('remote', 'LOADING')],
    [/\.ClusterDownError: |: CLUSTERDOWN /, reply('remote', 'CLUSTERDOWN')],
    [/\.MasterDownError: |: MASTERDOWN /, reply('remote', 'MASTERDOWN')],
    [/: MISCONF /, reply('remote', 'MISCONF')],
    [/: NOREPLICAS /, reply('remote', 'NOREPLICAS')],
    [/: BUSY /, reply('remote', 'BUSY')],
    [/: (?:ERR )?max number of clients reached/, reply('overload', 'ERR')],
  ],
  // Python's drivers begin their message with the number of the error.
  mysql: [
    [/^\S+ \(1054,/, reply('schema', 'ER_BAD_FIELD_ERROR')],
    [/^\S+ \(1146,/, reply('schema', 'ER_NO_SUCH_TABLE')],
    [/^\S+ \((?:104[45]|1698),/, reply('auth', 'ER_ACCESS_DENIED_ERROR')],
    [/^\S+ \((?:1040|1203|1226),/, reply('overload', 'ER_CON_COUNT_ERROR')],
    [/^\S+ \(1205,/, reply('timeout', 'ER_LOCK_WAIT_TIMEOUT')],
    [/^\S+ \(1290,/, reply('remote', 'ER_OPTION_PREVENTS_STATEMENT')],
    [/^\S+ \(1836,/, reply('remote', 'ER_READ_ONLY_MODE')],
    [/^\S+ \(1021,/, reply('remote', 'ER_DISK_FULL')],
    [/^\S+ \(200[23],/, reply('connect', 'ECONNREFUSED')],
    [/^\S+ \(20(?:06|13),/, reply('connect', 'PROTOCOL_CONNECTION_LOST')],
  ],
};

/** Go and the core of gRPC name the host and port to which they could not connect in these forms. */
export const UNREACHED =
  /(?:\bdial tcp |failed to connect to all addresses; last error: \w+: ipv[46]:)(\S+):(\d{1,5}): /;
/** libpq begins its message so. Any later part of a driver's message may quote a user's value. */
export const UNREACHED_BY_DRIVER =
  /^(?:connection failed: )?connection to server at "([^"]+)"(?: \(\S+\))?, port (\d{1,5}) failed/;

/** The caller has given up. That counts against the server only if the caller had waited for a while. */
export const CANCELLATION = /CancelledError|CancellationException|InterruptedException|context canceled/;
