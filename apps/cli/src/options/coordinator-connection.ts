/** How `muster run` and `muster lease` reach the coordinators, as an agent would. */
import { resolve } from 'node:path';
import { type AgentOptions, type CoordinatorSource, preloads } from '@muster/agent';
import { variableOf } from '@muster/config/values';
import { coordinatorSource, withScheme } from '@muster/net';
import type { TlsFlags } from '../cluster-client/tls-files.js';
import type { CliContext } from '../context.js';
import { CliError, EXIT } from '../exit-codes.js';
import { COORDINATOR_COUNT, coordinatorUrlsAt } from '../local-cluster/cluster-plan.js';
import { SERVER_PORT, serverAt } from '../local-cluster/running-servers.js';
import { findHome, readState, stateFileOf } from '../local-cluster/state-file.js';
import { splitUrls, usableUrl } from './cluster-urls.js';
import { givenToken } from './credentials.js';
import { localTokenFile } from './local-token.js';

export interface ConnectionFlags extends TlsFlags {
  readonly coordinator?: readonly string[];
  readonly data?: string;
  readonly tokenFile?: string;
}

type Seeds = Parameters<typeof preloads.followSeeds>[0];

/**
 * In order of precedence: `--coordinator`, `--data`, `MUSTER_CLUSTER_COORDINATORS`, `MUSTER_URL`, and the local cluster.
 * The variables rank as in the preload. Only `MUSTER_URL` is incomplete, because it may name any gateway or coordinator.
 */
export function seedsOf(context: CliContext, { coordinator, data }: ConnectionFlags): Seeds {
  const named = urlsIn(coordinator?.join() ?? '', '--coordinator');
  if (named.length > 0) return { urls: named, isComplete: true };
  for (const name of data === undefined ? ['MUSTER_CLUSTER_COORDINATORS', 'MUSTER_URL'] : []) {
    const urls = urlsIn(variableOf(context.env, name) ?? '', name);
    if (urls.length > 0) return { urls, isComplete: name !== 'MUSTER_URL' };
  }
  return { urls: localCoordinators(context, data), isComplete: true };
}

/** The coordinators, or a search for them. `say` gets each new reason why the search has failed. */
export function coordinatorsOf(
  context: CliContext,
  flags: ConnectionFlags,
  say: (line: string) => void,
): CoordinatorSource {
  const seeds = seedsOf(context, flags);
  if (seeds.isComplete) return coordinatorSource(seeds.urls);
  const token = tokenOf(context, flags);
  const access = { token: typeof token === 'function' ? token : () => token, tls: tlsOf(context, flags) };
  let lastFault: string | null = null;
  return preloads.followSeeds(seeds, access, (fault) => {
    if (fault !== null && fault !== lastFault) say(`MUSTER_URL leads to no coordinator yet: ${fault}`);
    lastFault = fault;
  });
}

function urlsIn(text: string, source: string): readonly string[] {
  const given = splitUrls(text);
  const urls = source === 'MUSTER_URL' ? given.map(withScheme) : given;
  for (const url of urls) usableUrl(url.replace(/^dns\+/, ''), source);
  return urls;
}

function localCoordinators({ env, cwd }: CliContext, data: string | undefined): readonly string[] {
  const home = findHome(cwd, data);
  const state = readState(home) ?? (data === undefined ? (serverAt(env, SERVER_PORT)?.state ?? null) : null);
  if (state === null && data !== undefined)
    throw new CliError(EXIT.noCluster, `no local cluster is running there (there is no ${stateFileOf(home)})`);
  const local = state?.processes.flatMap(({ role, httpUrl }) => (role === 'coordinator' ? (httpUrl ?? []) : [])) ?? [];
  return local.length > 0 ? local : coordinatorUrlsAt(0, COORDINATOR_COUNT);
}

/** The file with the agent's token: the named one, else that of the local server at `urls`. Undefined if there is none. */
export function tokenFileOf(context: CliContext, flags: ConnectionFlags, urls: readonly string[]): string | undefined {
  const named = flags.tokenFile ?? variableOf(context.env, 'MUSTER_ACCESS_TOKEN_FILE');
  if (named !== null) return named;
  return givenToken(context, {}) === null ? localTokenFile(context, { urls, data: flags.data }, 'agent') : undefined;
}

/** A file is read at every use, so that the token can be renewed. */
export function tokenOf(context: CliContext, flags: ConnectionFlags): AgentOptions['token'] {
  const tokenFile = tokenFileOf(context, flags, seedsOf(context, flags).urls);
  const first = givenToken(context, { tokenFile }) ?? undefined;
  return tokenFile === undefined ? first : () => givenToken(context, { tokenFile }) ?? undefined;
}

export function tlsOf({ env, cwd }: CliContext, flags: ConnectionFlags): AgentOptions['tls'] {
  const fileOf = (given: string | undefined, name: string): string | undefined => {
    const file = given ?? variableOf(env, `MUSTER_TLS_${name}_FILE`);
    return file === null ? undefined : resolve(cwd, file);
  };
  return {
    caFile: fileOf(flags.caFile, 'CA'),
    certFile: fileOf(flags.certFile, 'CERT'),
    keyFile: fileOf(flags.keyFile, 'KEY'),
    serverName: variableOf(env, 'MUSTER_TLS_SERVER_NAME') ?? undefined,
  };
}
