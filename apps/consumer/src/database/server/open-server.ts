/** Connects to the first writable server in a URL, trying each host with each encryption mode that the URL allows. */
import { DataSource } from 'typeorm';
import { migrate, SHARED_OPTIONS } from '../data-source.js';
import { reasonOf } from '../error-facts.js';
import { MAY_WRITE, OpenDatabase } from '../open-database.js';
import { refuseOtherEncoding, REQUIRED_SETTINGS, setAll } from '../session.js';
import { advised, bothRefusals, isAboutEncryption, isNotAdmitted } from './advice.js';
import { BoundClient } from './bound-client.js';
import { type Encryption, parseServerUrl, type ServerUrl, type SessionSettings, toOptions } from './server-url.js';
import { sslOption } from './tls-options.js';

export interface ServerSettings {
  readonly url: string;
  /** Maximum number of connections. */
  readonly poolMax: number;
  readonly statementTimeoutMs: number;
  /** Schema of the tables; null falls back to the URL, then to the server's default. */
  readonly schema: string | null;
  /** SQL to run if the tables were just created; may be empty. */
  readonly whenMade?: string;
}

const CONNECT_MS_MAX = 5000;
/** TCP keep-alive delay, so that firewalls do not drop idle connections. Milliseconds. */
const KEEP_ALIVE_MS = 10_000;
/** Keeps a process that stalls in a transaction from holding locks that its successor needs. Milliseconds. */
const IDLE_IN_TRANSACTION_MS_MAX = 10_000;

export async function openServer(settings: ServerSettings): Promise<OpenDatabase> {
  const address = parseServerUrl(settings.url, process.env['PGSSLMODE']);
  const reasons: string[] = [];
  let last: unknown;
  for (const { name, url } of address.hosts) {
    try {
      return await openHost(url, address, settings);
    } catch (error) {
      last = error;
      reasons.push(`${name}: ${reasonOf(error)}`);
    }
  }
  throw reasons.length === 1 ? last : new Error(`no host can store: ${reasons.join('; ')}`, { cause: last });
}

async function openHost(url: string, address: ServerUrl, settings: ServerSettings): Promise<OpenDatabase> {
  const [first = 'off', second] = address.encryptions;
  try {
    return await openWith(url, address, first, settings);
  } catch (error) {
    if (second === undefined || !(isAboutEncryption(error) || isNotAdmitted(error))) throw advised(error);
    return openWith(url, address, second, settings).catch((later: unknown) => {
      throw bothRefusals(error, later, second);
    });
  }
}

async function openWith(
  url: string,
  address: ServerUrl,
  encryption: Encryption,
  settings: ServerSettings,
): Promise<OpenDatabase> {
  const schema = settings.schema ?? address.schema;
  const session: SessionSettings = {
    statement_timeout: String(settings.statementTimeoutMs),
    ...address.session,
    ...REQUIRED_SETTINGS,
    // Extensions are usually in `public`.
    ...(schema === null ? {} : { search_path: `"${schema}",public` }),
  };
  const extra = {
    // As TypeORM's option `url`, it would be parsed once more, and by other rules.
    connectionString: url,
    max: settings.poolMax,
    connectionTimeoutMillis: CONNECT_MS_MAX,
    keepAlive: true,
    keepAliveInitialDelayMillis: KEEP_ALIVE_MS,
    ssl: sslOption(address, encryption),
    sslnegotiation: address.sslnegotiation,
    enableChannelBinding: address.channelBinding !== 'disable' && encryption !== 'off',
    ...(address.channelBinding === 'require' && { Client: BoundClient }),
  };
  const options = { ...SHARED_OPTIONS, ...(schema === null ? {} : { schema }) };
  const dataSource = await connected(address.startOptions, session, (startOptions) =>
    new DataSource({ ...options, extra: { ...extra, options: startOptions } }).initialize(),
  );
  try {
    await refuseOtherEncoding((sql) => dataSource.query(sql));
    const isPooled = !(await keeps(dataSource, session));
    const localSettings = setAll('transaction', {
      ...session,
      idle_in_transaction_session_timeout: String(IDLE_IN_TRANSACTION_MS_MAX),
    });
    if (schema !== null) await makeSchema(dataSource, schema);
    const layout = await migrate(dataSource, { begin: setAll('transaction', session), whenMade: settings.whenMade });
    const database = new OpenDatabase(dataSource, { isPooled, localSettings, isEmbedded: false, layout });
    await database.run((manager) => manager.query(MAY_WRITE), CONNECT_MS_MAX);
    return database;
  } catch (error) {
    await dataSource.destroy();
    throw error;
  }
}

/** Poolers reject or ignore session settings at startup. After a rejection, this connects without them. */
async function connected(
  startOptions: string,
  session: SessionSettings,
  connect: (startOptions: string) => Promise<DataSource>,
): Promise<DataSource> {
  try {
    return await connect(`${startOptions} ${toOptions(session)}`.trim());
  } catch (error) {
    if (!/unsupported startup parameter/.test(reasonOf(error))) throw error;
    return connect(startOptions);
  }
}

async function keeps(dataSource: DataSource, session: SessionSettings): Promise<boolean> {
  const rows: { name: string; setting: string }[] = await dataSource.query(
    'SELECT name, setting FROM pg_settings WHERE name = ANY($1)',
    [Object.keys(session)],
  );
  const current = new Map(rows.map(({ name, setting }) => [name, setting]));
  return Object.entries(session).every(([name, value]) => current.get(name) === value);
}

/** Creates the schema if it is missing. Without the privilege, the server's error says so. */
async function makeSchema(dataSource: DataSource, schema: string): Promise<void> {
  const [row]: { missing: boolean }[] = await dataSource.query('SELECT to_regnamespace($1) IS NULL AS missing', [
    `"${schema}"`,
  ]);
  if (row?.missing === true) await dataSource.query(`CREATE SCHEMA IF NOT EXISTS "${schema}"`);
}
