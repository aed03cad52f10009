/** How `muster run` and `muster lease` reach the coordinators, as an agent would. */
import { resolve } from 'node:path';
import type { AgentOptions } from '@muster/agent';
import { variableOf } from '@muster/config';
import type { TlsFlags } from '../cluster-client/tls-files.js';
import type { CliContext } from '../context.js';
import { CliError, EXIT } from '../exit-codes.js';
import { COORDINATOR_COUNT, coordinatorUrlsAt } from '../local-cluster/cluster-plan.js';
import { findHome, readState, stateFileOf } from '../local-cluster/state-file.js';
import { usableUrl } from './cluster-urls.js';
import { tokenFor } from './credentials.js';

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
  const state = readState(home);
  if (state === null && data !== undefined)
    throw new CliError(EXIT.noCluster, `no local cluster is running there (there is no ${stateFileOf(home)})`);
  const local = state?.processes.flatMap(({ role, httpUrl }) => (role === 'coordinator' ? (httpUrl ?? []) : [])) ?? [];
  return local.length > 0 ? local : coordinatorUrlsAt(0, COORDINATOR_COUNT);
}

/** A file is read at every use, so that the token can be renewed. */
export function tokenOf(context: CliContext, flags: ConnectionFlags): AgentOptions['token'] {
  const tokenFile = flags.tokenFile ?? variableOf(context.env, 'MUSTER_ACCESS_TOKEN_FILE') ?? undefined;
  const first = tokenFor(context, { tokenFile }) ?? undefined;
  return tokenFile === undefined ? first : () => tokenFor(context, { tokenFile }) ?? undefined;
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
