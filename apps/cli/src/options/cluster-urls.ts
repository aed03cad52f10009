/** Decides which addresses a command queries. */
import { variableOf, withoutSecrets } from '@muster/config/values';
import { withScheme } from '@muster/net';
import type { CliContext } from '../context.js';
import { CliError, EXIT } from '../exit-codes.js';
import { COORDINATOR_COUNT, coordinatorUrlsAt, gatewayUrlAt } from '../local-cluster/cluster-plan.js';
import { SERVER_PORT, serverAt } from '../local-cluster/running-servers.js';
import { findHome, readState, stateFileOf } from '../local-cluster/state-file.js';
import { quoted } from '../terminal/quoted.js';
import { asCalledHere } from '../terminal/terminal.js';

export interface ClusterOptions {
  readonly url: readonly string[];
  readonly data: string | undefined;
  readonly json: boolean;
  /** File with the access token. */
  readonly tokenFile?: string | undefined;
}

/**
 * In order of precedence: `--url`, `MUSTER_URL`, the local cluster, `MUSTER_CLUSTER_COORDINATORS` (as set in a
 * service's container), a server on the default port, and the default ports of a gateway and the coordinators.
 */
export function urlsFor(
  context: Pick<CliContext, 'env' | 'cwd'>,
  options: Pick<ClusterOptions, 'url' | 'data'>,
): readonly string[] {
  if (options.url.length > 0) return options.url.map((url) => usableUrl(url, '--url'));
  const named = options.data === undefined ? urlsIn(context, 'MUSTER_URL') : [];
  if (named.length > 0) return named;
  const home = findHome(context.cwd, options.data);
  const state = readState(home);
  if (state !== null) return state.urls;
  // `--data` names one cluster, so do not fall back to another that happens to run here.
  if (options.data !== undefined)
    throw new CliError(EXIT.noCluster, `no local cluster is running there (there is no ${stateFileOf(home)})`);
  const coordinators = urlsIn(context, 'MUSTER_CLUSTER_COORDINATORS');
  if (coordinators.length > 0) return coordinators;
  return (
    serverAt(context.env, SERVER_PORT)?.state.urls ?? [gatewayUrlAt(0), ...coordinatorUrlsAt(0, COORDINATOR_COUNT)]
  );
}

/** Splits a list as people write it: with commas or spaces, and with or without quotes. */
export const splitUrls = (text: string): string[] => text.split(/[\s,"']+/).filter((url) => url !== '');

/** Drops a `dns+` prefix: any one of the name's addresses can answer for the cluster. */
function urlsIn({ env }: Pick<CliContext, 'env'>, variable: string): readonly string[] {
  const args = splitUrls(variableOf(env, variable) ?? '');
  return args.map((arg) => usableUrl(withScheme(arg.replace(/^dns\+/, '')), variable));
}

/** Rewrites each `muster …` in a text to the local command name, with the options that select this cluster. */
export const forSameCluster = (text: string, command: string, options: Partial<ClusterOptions>): string =>
  asCalledHere(
    text.replaceAll(/`muster ([^`]+)`/g, (_, args: string) => {
      const { url, data } = options;
      return `\`${sameCluster(command, args, { ...(url === undefined ? {} : { url }), data })}\``;
    }),
    command,
  );

/** Builds a command for a hint, with the options that select this cluster. */
export function sameCluster(
  command: string,
  args: string,
  { url = [], data }: { readonly url?: readonly string[]; readonly data: string | undefined },
): string {
  const where = [
    ...(url.length > 0 ? ['--url', ...url.map(withoutSecrets)] : []),
    ...(data === undefined ? [] : ['--data', data]),
  ];
  return [command, args, ...where.map(quoted)].join(' ');
}

export function usableUrl(text: string, source: string): string {
  const { protocol } = URL.parse(text) ?? {};
  if (protocol === 'http:' || protocol === 'https:') return text.replace(/\/+$/, '');
  const remedy = text.includes('://')
    ? 'it has to begin with http:// or https://'
    : `did you mean http://${withoutSecrets(text)}?`;
  throw new CliError(EXIT.usage, `${source} ${withoutSecrets(text)} is not an address to ask: ${remedy}`);
}
