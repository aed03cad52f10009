/** How `muster run` and `muster lease` reach the coordinators, as an agent would. */
import { resolve } from 'node:path';
import type { AgentOptions } from '@muster/agent';
import { variableOf } from '@muster/config';
import type { TlsFlags } from '../cluster-client/tls-files.js';
import type { CliContext } from '../context.js';
import { CliError, EXIT } from '../exit-codes.js';
import { COORDINATOR_COUNT, coordinatorUrlsAt } from '../local-cluster/cluster-plan.js';
import { SERVER_PORT, serverAt } from '../local-cluster/running-servers.js';
import { findHome, readState, stateFileOf } from '../local-cluster/state-file.js';
import { usableUrl } from './cluster-urls.js';
import { givenToken } from './credentials.js';
import { localTokenFile } from './local-token.js';

export interface ConnectionFlags extends TlsFlags {
  readonly coordinator?: readonly string[];
  readonly data?: string;
  readonly tokenFile?: string;
}

export function coordinatorsOf({ env, cwd }: CliContext, { coordinator, data }: ConnectionFlags): readonly string[] {
  const source = coordinator === undefined ? 'MUSTER_CLUSTER_COORDINATORS' : '--coordinator';
  const listed = coordinator?.join() ?? (data === undefined ? variableOf(env, source) : null) ?? '';
  const urls = listed.split(/[\s,"']+/).filter((url) => url !== '');
  for (const url of urls) usableUrl(url.replace(/^dns\+/, ''), source);
  if (urls.length > 0) return urls;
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
  const tokenFile = tokenFileOf(context, flags, coordinatorsOf(context, flags));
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
