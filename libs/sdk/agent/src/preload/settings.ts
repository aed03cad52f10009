/** Reads the settings of the preload from the environment and the program's `package.json`. This file is pure. */
import { isSwitchedOff } from '@muster/base';
import { type ClientTlsOptions, isHost, plainHost, withScheme } from '@muster/net';
import type { Seeds } from '../lane/discovery.js';
import { attributeOf, type Environment, pairsIn, valueOf } from '../identity/variables.js';
import type { Program } from './program.js';

/**
 * This variable marks child processes whose parent is the member. It lacks the prefix `MUSTER_`, because Muster's
 * services refuse unknown variables with that prefix.
 */
export const PARENT_VARIABLE = '_MUSTER_PARENT';
/** Returns the value for `PARENT_VARIABLE`. A child with another `MUSTER_SERVICE` or `MUSTER_JOB` does not match it. */
export function parentMark(env: Environment): string {
  const job = valueOf(env, 'MUSTER_JOB');
  return `service=${valueOf(env, 'MUSTER_SERVICE') ?? ''}${job === undefined ? '' : `,job=${job}`}`;
}

export interface Settings {
  readonly service: string;
  readonly seeds: Seeds;
  readonly tags: Readonly<Record<string, string>>;
  readonly program: string | undefined;
  readonly nodeId: string | undefined;
  readonly zone: string | undefined;
  readonly zoneFile: string | undefined;
  readonly host: string | undefined;
  /** Others reach the process at this port, such as one that Docker publishes, and not at the one on which it listens. */
  readonly advertisePort: number | undefined;
  readonly listenPort: number | undefined;
  readonly probePort: number | undefined;
  readonly token: string | undefined;
  readonly tokenFile: string | undefined;
  readonly tls: ClientTlsOptions;
  readonly errorMessages: boolean;
}

/** Returns the service's name. A name from npm or OpenTelemetry is made valid: `@shop/Order_API` gives `order-api`. */
export function serviceOf(env: Environment, { name }: Pick<Program, 'name'>): string | undefined {
  const fitted = (valueOf(env, 'OTEL_SERVICE_NAME') ?? attributeOf(env, 'service.name') ?? name)
    ?.replace(/^@[^/]*\//, '')
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replaceAll(/^-|-$/g, '')
    .replace(/^\d/, 'service-$&')
    .slice(0, 63);
  return valueOf(env, 'MUSTER_SERVICE') ?? (fitted || undefined);
}

/** Reads all settings. If one of them is wrong, it throws an error that says what the user has to change. */
export function settingsOf(env: Environment, program: Pick<Program, 'name' | 'version' | 'path'>): Settings {
  const value = (name: string): string | undefined => valueOf(env, `MUSTER_${name}`);
  const service = serviceOf(env, program);
  if (service === undefined) throw new Error('no package.json names this service: set MUSTER_SERVICE');
  if (!/^[a-z][a-z0-9-]{0,62}$/.test(service))
    throw new Error(`MUSTER_SERVICE is '${service}': use 1-63 lower-case letters, digits or -, starting with a letter`);
  const host = plainHost(value('NODE_ADVERTISE_HOST') ?? '') || undefined;
  if (host !== undefined && !isHost(host))
    throw new Error(
      'MUSTER_NODE_ADVERTISE_HOST is no host name or IP address: leave out the scheme, and give a port in MUSTER_NODE_ADVERTISE_PORT',
    );
  const version = value('SERVICE_VERSION') ?? attributeOf(env, 'service.version') ?? program.version;
  requireChoice(env, 'MUSTER_JOIN', ['ready', 'start', 'never']);
  requireChoice(env, 'MUSTER_ERROR_MESSAGES', ['true', 'false']);
  requireChoice(env, 'MUSTER_READINESS', ['true', 'false']);
  return {
    service,
    seeds: seedsOf(env),
    tags: { ...(version !== undefined && { version }), ...tagsIn(value('NODE_TAGS')) },
    program: program.path,
    nodeId: value('NODE_ID'),
    zone: value('NODE_ZONE'),
    zoneFile: value('NODE_ZONE_FILE'),
    host,
    advertisePort: portOf(env, 'MUSTER_NODE_ADVERTISE_PORT'),
    listenPort: portOf(env, 'MUSTER_LISTEN_PORT'),
    probePort: portOf(env, 'MUSTER_NODE_PROBE_PORT'),
    token: value('TOKEN'),
    tokenFile: value('ACCESS_TOKEN_FILE'),
    tls: {
      caFile: value('TLS_CA_FILE'),
      certFile: value('TLS_CERT_FILE'),
      keyFile: value('TLS_KEY_FILE'),
      serverName: value('TLS_SERVER_NAME'),
    },
    errorMessages: !isSwitchedOff(value('ERROR_MESSAGES')),
  };
}

export function seedsOf(env: Environment): Seeds {
  const isComplete = valueOf(env, 'MUSTER_CLUSTER_COORDINATORS') !== undefined;
  const name = isComplete ? 'MUSTER_CLUSTER_COORDINATORS' : 'MUSTER_URL';
  const urls = (valueOf(env, name) ?? '')
    .split(/[\s,"']+/)
    .filter((url) => url !== '')
    .map(withScheme);
  if (urls.length === 0) throw new Error('MUSTER_URL is not set: give it the address of a gateway or coordinator');
  const wrong = urls.find((url) => !/^(dns\+)?https?:\/\//.test(url) || !URL.canParse(url.replace(/^dns\+/, '')));
  if (wrong === undefined) return { urls, isComplete };
  throw new Error(`${name} holds '${wrong.replace(/^.*@/, '')}', which is no address: write it as http://host:port`);
}

export function tagsIn(text: string | undefined): Record<string, string> {
  const pairs = pairsIn(text);
  if (pairs.every((pair) => pair.length === 2)) return Object.fromEntries(pairs) as Record<string, string>;
  throw new Error(`MUSTER_NODE_TAGS is '${text}': write it as key=value,key=value`);
}

function portOf(env: Environment, name: string): number | undefined {
  const text = valueOf(env, name) ?? '0';
  if (/^\d+$/.test(text) && Number(text) <= 65_535) return Number(text) || undefined;
  throw new Error(`${name} is '${text}': give it a whole number from 1 to 65535`);
}

function requireChoice(env: Environment, name: string, choices: readonly string[]): void {
  const text = valueOf(env, name);
  if (text !== undefined && !choices.includes(text))
    throw new Error(`${name} is '${text}': give it one of ${choices.join(', ')}`);
}
