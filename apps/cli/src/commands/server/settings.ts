/** What `muster server` itself has to know of flags, environment and settings file. Its parts read the rest. */
import { resolve } from 'node:path';
import { httpSection, loadConfig, sections, variableOf, withoutSecrets } from '@muster/config';
import { isHost, plainHost } from '@muster/net';
import { z } from 'zod';
import type { CliContext } from '../../context.js';
import { CliError, EXIT } from '../../exit-codes.js';
import { SERVER_PORT } from '../../local-cluster/running-servers.js';
import { DEFAULT_HOME } from '../../local-cluster/state-file.js';
import { findSettings, type FoundSettings } from './settings-file.js';

export interface ServerFlags {
  readonly kafka?: string;
  readonly host?: string;
  readonly port?: number;
  readonly data?: string;
  readonly config?: string;
  readonly number: number;
}

export interface ServerSettings {
  readonly config: z.output<typeof schema>;
  /** The environment that the coordinator and the gateway inherit. */
  readonly env: CliContext['env'];
  readonly number: number;
  /** Absolute. */
  readonly home: string;
  /** Whether a flag or a setting names `home`. */
  readonly isHomeChosen: boolean;
  readonly found: FoundSettings;
  readonly host: string;
  /** The gateway's port. The coordinator has the next one. */
  readonly port: number;
  /** Brokers for `groups.kafka`; null leaves that setting as it is. */
  readonly kafka: string | null;
  readonly isAlone: boolean;
}

/** A setting whose default differs from that of a single service. */
const unset = z.string().min(1).optional().meta({ doc: 'The server chooses the default.' });
const schema = z.strictObject({
  access: sections.access,
  accounts: sections.accounts,
  cluster: sections.cluster,
  tls: sections.tls,
  node: sections.node.extend({ dataDir: unset }),
  http: httpSection(SERVER_PORT).extend({ host: unset }),
  bus: sections.bus.extend({ url: unset }),
  raft: sections.raft,
  log: sections.log.extend({ level: unset, format: unset }),
});

const BROKER = /^([\w.-]+|\[[0-9a-f:]+\]):\d{1,5}$/i;

/** Throws a `ConfigError` or a `CliError`. */
export function serverSettings(context: Pick<CliContext, 'env' | 'cwd'>, flags: ServerFlags): ServerSettings {
  const found = settingsFileOf(context, flags);
  const file = found.file === null ? {} : { MUSTER_CONFIG: found.file };
  // These two name servers of the application, on which Muster must not come to depend by accident.
  const env = { ...context.env, ...file, KAFKA_BROKERS: undefined, REDIS_URL: undefined };
  const config = loadConfig(schema, { env });
  const { cluster, bus, http, node } = config;
  // The image sets the variable, because nobody reaches the loopback address of a container.
  const host = plainHost(flags.host ?? http.host ?? variableOf(env, 'MUSTER_CLI_SERVER_HOST') ?? '127.0.0.1');
  const port = flags.port ?? http.port;
  const isAlone = cluster.coordinators.length === 1;
  if (!isHost(host))
    refuse(`cannot listen on "${host}": give an address without scheme and port, such as 10.0.0.5, or :: for all`);
  if (port < 1 || port > 65_534) refuse(`http.port is ${port}: a server needs a fixed port, and the next one too`);
  if (cluster.backend !== undefined || cluster.enabled === false)
    refuse('cluster.backend and cluster.enabled are for gateways without coordinators: leave them out');
  if (isAlone && flags.number > 1)
    refuse(`--number ${flags.number} needs the addresses of all servers in MUSTER_CLUSTER_COORDINATORS`);
  if (!isAlone && bus.url === undefined)
    refuse('several servers need a bus in common: set MUSTER_BUS_URL=kafka://HOST:PORT at each');
  if (flags.number > 1 && (cluster.secret ?? cluster.secretFile) === undefined)
    refuse(`--number ${flags.number} needs MUSTER_CLUSTER_SECRET: it is in the file "secret" of the first server`);
  const chosen = flags.data ?? node.dataDir;
  const folder = { home: resolve(context.cwd, chosen ?? DEFAULT_HOME), isHomeChosen: chosen !== undefined };
  return {
    config,
    env,
    found,
    number: flags.number,
    ...folder,
    host,
    port,
    isAlone,
    kafka: brokersOf(context.env, flags),
  };
}

function settingsFileOf({ env, cwd }: Pick<CliContext, 'env' | 'cwd'>, flags: ServerFlags): FoundSettings {
  const named = flags.config ?? variableOf(env, 'MUSTER_CONFIG');
  if (named !== null) return { file: resolve(cwd, named), passedOver: null };
  return findSettings(cwd, resolve(cwd, flags.data ?? variableOf(env, 'MUSTER_NODE_DATA_DIR') ?? DEFAULT_HOME));
}

function brokersOf(env: CliContext['env'], { kafka }: ServerFlags): string | null {
  const given = kafka ?? (variableOf(env, 'MUSTER_GROUPS_KAFKA') === null ? variableOf(env, 'KAFKA_BROKERS') : null);
  if (given === null) return null;
  const brokers = given.replace(/^kafka:\/\//, '').split(/\s*,\s*/);
  if (brokers.every((broker) => BROKER.test(broker))) return brokers.join();
  const source = kafka === undefined ? 'KAFKA_BROKERS' : '--kafka';
  return refuse(`${source} is "${withoutSecrets(given)}": it must be HOST:PORT, or several with commas between them`);
}

function refuse(message: string): never {
  throw new CliError(EXIT.usage, message);
}
