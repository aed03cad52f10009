/** The environment by which `muster run` passes its options to the preload. */
import { resolve } from 'node:path';
import { variableOf } from '@muster/config/values';
import type { CliContext } from '../../context.js';
import { CliError, EXIT } from '../../exit-codes.js';
import { seedsOf, tlsOf, tokenFileOf } from '../../options/coordinator-connection.js';
import type { RunFlags } from './plan.js';

export type PreloadFlags = Partial<RunFlags> & { readonly preload?: boolean; readonly job?: string };

const usage = (message: string): CliError => new CliError(EXIT.usage, message);

export function preloadEnvironment(context: CliContext, flags: PreloadFlags, option: string): NodeJS.ProcessEnv {
  requireFitting(flags);
  const { env, cwd } = context;
  const { urls, isComplete } = seedsOf(context, flags);
  const tokenFile = tokenFileOf(context, flags, urls);
  const tags = Object.entries(flags.tag ?? {}).map((pair) => pair.join('='));
  if (tags.some((tag) => tag.includes(','))) throw usage('the --tag of a preloaded program cannot hold a comma');
  const tls = tlsOf(context, flags);
  const given = Object.entries({
    NODE_OPTIONS: `${env['NODE_OPTIONS'] ?? ''} ${option}`.trim(),
    MUSTER_CLUSTER_COORDINATORS: isComplete && urls.join(),
    MUSTER_SERVICE: flags.service,
    MUSTER_JOB: flags.job,
    MUSTER_LISTEN_PORT: flags.port?.toString(),
    MUSTER_NODE_ID: flags.nodeId,
    MUSTER_NODE_ZONE: flags.zone,
    MUSTER_NODE_TAGS: [variableOf(env, 'MUSTER_NODE_TAGS') ?? [], tags].flat().join(),
    MUSTER_NODE_ADVERTISE_HOST: flags.host,
    MUSTER_NODE_ADVERTISE_PORT: flags.advertisePort?.toString(),
    MUSTER_NODE_PROBE_PORT: flags.probePort?.toString(),
    MUSTER_ERROR_MESSAGES: flags.errorMessages === false && 'false',
    MUSTER_ACCESS_TOKEN_FILE: tokenFile && resolve(cwd, tokenFile),
    MUSTER_TLS_CA_FILE: tls?.caFile,
    MUSTER_TLS_CERT_FILE: tls?.certFile,
    MUSTER_TLS_KEY_FILE: tls?.keyFile,
  }).filter((entry): entry is [string, string] => Boolean(entry[1]));
  return { ...env, ...Object.fromEntries(given) };
}

function requireFitting({ check, checkInterval, checkTimeout, leaveDelay, scheme = 'http' }: PreloadFlags): void {
  const [name] =
    Object.entries({
      '--check': check,
      '--check-interval': checkInterval,
      '--check-timeout': checkTimeout,
      '--leave-delay': leaveDelay,
      '--scheme': scheme === 'http' ? undefined : scheme,
    }).find(([, value]) => value !== undefined) ?? [];
  if (name !== undefined)
    throw usage(`${name} is for a program that is watched from outside: give --service, and no --preload`);
}
