/** What `muster run` is to do, from its options, the environment and the local cluster. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { Agent, type AgentOptions } from '@muster/agent';
import { isSwitchedOff, messageOf, urlHost } from '@muster/base';
import { ConfigError, loadConfig, savedText, sections, variableOf } from '@muster/config';
import { isCheckUrl } from '@muster/contracts';
import { bindHostFor, hostTowards, isHost, plainHost } from '@muster/net';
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
  const { env } = context;
  const { port, scheme, checkInterval = 1000, checkTimeout = 2000, leaveDelay = 500 } = flags;
  if ([checkInterval, checkTimeout].some((ms) => ms < CHECK_MS.least || ms > CHECK_MS.most))
    throw usage('--check-interval and --check-timeout must lie between 0.1s and 1h');
  const seeds = seedsOf(context, flags);
  const host = plainHost(
    flags.host ?? variableOf(env, 'MUSTER_NODE_ADVERTISE_HOST') ?? (await hostTowards(seeds.urls)),
  );
  const at = `${urlHost(host)}:${port}`;
  if (!isHost(host)) throw usage(`--host ${host} is not a host name or IP address: leave out scheme and port`);
  const address = port === undefined ? null : `${scheme}://${at}`;
  const urls = (flags.check ?? (address === null ? [] : [`tcp://${at}`])).map((given) => checkUrlOf(given, address));
  return {
    agent: {
      ...reporterOf(context, flags),
      runtime: recogniseRuntime(command),
      zone: flags.zone ?? zoneOf(context),
      ...(address !== null && (scheme === 'tcp' ? { rpcUrl: address } : { httpUrl: address })),
      probe: {
        host: bindHostFor(host),
        advertiseHost: host,
        port: probePortOf(context, flags),
      },
    },
    address,
    listensAt: port === undefined ? undefined : { host, port },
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

function probePortOf({ env }: CliContext, flags: RunFlags): number {
  const text = String(flags.probePort ?? variableOf(env, 'MUSTER_NODE_PROBE_PORT') ?? 0);
  const port = Number(text);
  if (!/^\d+$/.test(text) || port > 65_535)
    throw usage(`MUSTER_NODE_PROBE_PORT is ${text}: give it a whole number from 1 to 65535, or 0 for any`);
  if (port === flags.port) throw usage(`the probe port ${port} is the port of the program: give it another one`);
  return port;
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
