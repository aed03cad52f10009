/** What `muster run` is to do, from its options, the environment and the local cluster. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { Agent, type AgentOptions } from '@muster/agent';
import { isSwitchedOff, messageOf, urlHost } from '@muster/base';
import { ConfigError, loadConfig, savedText, sections, variableOf } from '@muster/config';
import { isCheckUrl, PROOF_TAG } from '@muster/contracts';
import { bindHostFor, hostTowards, isHost, isProbePortReachable, plainHost } from '@muster/net';
import type { CheckTarget } from '@muster/prober';
import { z } from 'zod';
import type { CliContext } from '../../context.js';
import { CliError, EXIT } from '../../exit-codes.js';
import { type ConnectionFlags, coordinatorsOf, seedsOf, tlsOf, tokenOf } from '../../options/coordinator-connection.js';
import { recogniseRuntime } from './runtime.js';

export interface RunFlags extends ConnectionFlags {
  readonly service: string;
  readonly port?: number;
  readonly scheme: 'http' | 'https' | 'tcp';
  readonly check?: readonly string[];
  readonly checkInterval?: number;
  readonly checkTimeout?: number;
  readonly tag?: Readonly<Record<string, string>>;
  readonly nodeId?: string;
  readonly zone?: string;
  readonly host?: string;
  readonly advertisePort?: number;
  readonly probePort?: number;
  readonly leaveDelay?: number;
  readonly stopTimeout?: number;
  readonly errorMessages?: boolean;
  readonly spans?: boolean;
  readonly spansPort?: number;
}

export interface RunPlan {
  readonly agent: AgentOptions;
  /** Null if the program takes no requests. */
  readonly address: string | null;
  readonly listensAt: { readonly host: string; readonly port: number } | undefined;
  readonly checks: readonly (CheckTarget & { readonly name: string })[];
  readonly checkIntervalMs: number;
  readonly leaveDelayMs: number;
}

const CHECK_MS = { least: 100, most: 3_600_000 };

/** More tags than this leave no room for the proof beside those of the environment, the release and the address. */
const TAGS_BESIDE_PROOF_MAX = 27;

/** OTLP's own port for HTTP. A program that we did not start must be told a port in advance. */
const SIDECAR_SPANS_PORT = 4318;

const usage = (message: string): CliError => new CliError(EXIT.usage, message);

/** The options that say who reports, and to whom. */
export function reporterOf(context: CliContext, flags: Partial<RunFlags> & Pick<RunFlags, 'service'>): AgentOptions {
  const { env } = context;
  return {
    service: flags.service,
    nodeId: flags.nodeId ?? variableOf(env, 'MUSTER_NODE_ID') ?? undefined,
    tags: flags.tag,
    coordinators: coordinatorsOf(context, flags, (line) => context.terminal.complain(`muster run: ${line}`)),
    token: tokenOf(context, flags),
    tls: tlsOf(context, flags),
    errorMessages: isSwitchedOff(variableOf(env, 'MUSTER_ERROR_MESSAGES')) ? false : flags.errorMessages,
    // This process does nothing that could block its loop.
    worker: false,
  };
}

/** The agent checks its options. A fault should show before the program starts, not when it is ready. */
export function requireValid(options: AgentOptions): void {
  try {
    new Agent({ ...options, logger: false, vitalsOf: false }).stop();
  } catch (error) {
    throw usage(messageOf(error));
  }
}

export async function planOf(context: CliContext, flags: RunFlags, command: readonly string[] = []): Promise<RunPlan> {
  const { port, scheme, checkInterval = 1000, checkTimeout = 2000, leaveDelay = 500 } = flags;
  if ([checkInterval, checkTimeout].some((ms) => ms < CHECK_MS.least || ms > CHECK_MS.most))
    throw usage('--check-interval and --check-timeout must lie between 0.1s and 1h');
  const place = await placeOf(context, flags);
  const at = `${urlHost(place.localHost)}:${port}`;
  const localAddress = port === undefined ? null : `${scheme}://${at}`;
  const address = port === undefined ? null : `${scheme}://${urlHost(place.host)}:${place.advertisePort ?? port}`;
  const urls = (flags.check ?? (port === undefined ? [] : [`tcp://${at}`])).map((given) =>
    checkUrlOf(given, localAddress),
  );
  const hasRoom = Object.keys(flags.tag ?? {}).length <= TAGS_BESIDE_PROOF_MAX;
  return {
    agent: {
      ...reporterOf(context, flags),
      ...(place.holdsPort && hasRoom && { tags: { [PROOF_TAG]: 'port', ...flags.tag } }),
      runtime: recogniseRuntime(command),
      zone: flags.zone ?? zoneOf(context),
      ...(address !== null && (scheme === 'tcp' ? { rpcUrl: address } : { httpUrl: address })),
      probe: place.probe,
    },
    address,
    listensAt: port === undefined ? undefined : { host: place.localHost, port },
    checks: urls.map((url, index) => ({
      name: `${new URL(url).protocol.replace(/s?:/, '')}${index === 0 ? '' : `-${index + 1}`}`,
      url,
      timeoutMs: checkTimeout,
      // The program's certificate names its public address, which a local check does not use.
      verifyTls: false,
    })),
    checkIntervalMs: checkInterval,
    leaveDelayMs: leaveDelay,
  };
}

/** Reads the zone as a service does. Other variables are left out, because they may be meant for the program. */
function zoneOf({ env, cwd }: CliContext): string {
  const named = ['MUSTER_NODE_ZONE', 'MUSTER_NODE_ZONE_FILE'].map((name) => [name, variableOf(env, name) ?? '']);
  try {
    return loadConfig(z.strictObject({ node: sections.node }), {
      env: Object.fromEntries(named),
      readFile: (path) => savedText(readFileSync(resolve(cwd, path))),
    }).node.zone;
  } catch (error) {
    throw error instanceof ConfigError ? usage(error.problems.join('\n')) : error;
  }
}

interface Place {
  /** Others reach the program at this host, and at this port if it is not the program's own. */
  readonly host: string;
  readonly advertisePort: number | undefined;
  /** The wrapper checks the program at this host, because a published port may be out of reach from inside. */
  readonly localHost: string;
  /** True if the announced address is surely that of the program itself, and not that of a proxy. */
  readonly holdsPort: boolean;
  readonly probe: AgentOptions['probe'];
}

async function placeOf(context: CliContext, flags: RunFlags): Promise<Place> {
  const seeds = seedsOf(context, flags);
  const givenHost = flags.host ?? variableOf(context.env, 'MUSTER_NODE_ADVERTISE_HOST') ?? undefined;
  const host = plainHost(givenHost ?? (await hostTowards(seeds.urls)));
  if (!isHost(host))
    throw usage(
      `--host ${host} is not a host name or IP address: leave out the scheme, and give a port in --advertise-port`,
    );
  if (flags.advertisePort !== undefined && flags.port === undefined)
    throw usage('--advertise-port needs --port, the port on which the program listens');
  const advertisePort = flags.advertisePort ?? (portIn(context, 'MUSTER_NODE_ADVERTISE_PORT') || undefined);
  const probePort = flags.probePort ?? portIn(context, 'MUSTER_NODE_PROBE_PORT');
  if (probePort === flags.port)
    throw usage(`the probe port ${probePort} is the port of the program: give it another one`);
  const isProbed = isProbePortReachable({ host: givenHost, advertisePort, probePort });
  return {
    host,
    advertisePort,
    localHost: advertisePort === undefined ? host : plainHost(await hostTowards(seeds.urls)),
    holdsPort: flags.port !== undefined && givenHost === undefined && advertisePort === undefined,
    probe: isProbed && { host: bindHostFor(host), advertiseHost: host, port: probePort },
  };
}

/** Returns 0 if the variable is not set. */
function portIn({ env }: CliContext, variable: string): number {
  const text = variableOf(env, variable) ?? '0';
  if (/^\d+$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw usage(`${variable} is ${text}: give it a whole number from 1 to 65535`);
}

/** Returns the port on which spans are received, where 0 stands for any. */
export function spansPortOf(flags: RunFlags, command: readonly string[]): number {
  const port = flags.spansPort ?? (command.length === 0 ? SIDECAR_SPANS_PORT : 0);
  if (port === flags.port)
    throw usage(`the port ${port} for spans is the port of the program: give another --spans-port`);
  return port;
}

function checkUrlOf(given: string, address: string | null): string {
  if (given.startsWith('/') && address?.startsWith('http') !== true)
    throw usage(`--check ${given} is a path: give --port too, or the whole URL`);
  const text = given.startsWith('/') ? `${address}${given}` : given;
  if (isCheckUrl(text)) return text;
  throw usage(
    `--check ${given} cannot be checked: write /path, http://host:port/path, tcp://host:port or grpc://host:port/service`,
  );
}
