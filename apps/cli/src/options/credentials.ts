/** Finds an operator's credentials, and asks for confirmation of irreversible actions. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { messageOf, savedText } from '@muster/base';
import { listedLines, variableOf } from '@muster/config/values';
import type { CliContext } from '../context.js';
import { CliError, EXIT } from '../exit-codes.js';
import { readSecret } from '../local-cluster/cluster-secret.js';
import { findHome } from '../local-cluster/state-file.js';
import { type ClusterOptions, urlsFor } from './cluster-urls.js';
import { localTokenFile, secretOfOpenServer } from './local-token.js';

type Place = Pick<ClusterOptions, 'url' | 'data'>;

export interface SecretOptions {
  /** File with the secret of the cluster. */
  readonly secretFile: string | undefined;
  readonly data: string | undefined;
}

export interface TokenOptions {
  /** File with a token of a role. */
  readonly tokenFile?: string | undefined;
}

/** The token from `--token-file`, else from `MUSTER_TOKEN`; null if there is none. */
export function givenToken({ env, cwd }: Pick<CliContext, 'env' | 'cwd'>, { tokenFile }: TokenOptions): string | null {
  if (tokenFile !== undefined) return fileText(cwd, '--token-file', tokenFile);
  return variableOf(env, 'MUSTER_TOKEN');
}

/** The given token, else the operator's token of the local server that the command asks; null if there is none. */
export function tokenFor(context: Pick<CliContext, 'env' | 'cwd'>, options: TokenOptions & Place): string | null {
  const given = givenToken(context, options);
  if (given !== null) return given;
  const file = localTokenFile(context, { urls: urlsFor(context, options), data: options.data }, 'operator');
  return file === undefined ? null : fileText(context.cwd, "the server's token", file);
}

/**
 * The credential for changing the Raft group; null if there is none. Options take precedence over the environment, and
 * within each the cluster secret over a token. A server on this machine needs neither.
 */
export function secretFor(context: CliContext, options: SecretOptions & TokenOptions & Place): string | null {
  const { env, cwd } = context;
  if (options.secretFile !== undefined) return firstSecret(fileText(cwd, '--secret-file', options.secretFile));
  if (options.tokenFile !== undefined) return givenToken(context, options);
  const file = variableOf(env, 'MUSTER_CLUSTER_SECRET_FILE');
  if (file !== null) return firstSecret(fileText(cwd, 'MUSTER_CLUSTER_SECRET_FILE', file));
  return (
    variableOf(env, 'MUSTER_CLUSTER_SECRET') ??
    secretOfOpenServer(context, { urls: urlsFor(context, options), data: options.data }) ??
    tokenFor(context, options) ??
    readSecret(findHome(cwd, options.data))
  );
}

/** A `cluster.secretFile` may list several secrets. The first is the one to send. */
const firstSecret = (text: string): string => listedLines(text)[0]?.text ?? '';

function fileText(cwd: string, option: string, file: string): string {
  try {
    return savedText(readFileSync(resolve(cwd, file))).trim();
  } catch (error) {
    throw new CliError(EXIT.usage, `${option} ${file} cannot be read: ${messageOf(error)}`);
  }
}

export async function confirm(
  { ask }: CliContext,
  { yes }: { readonly yes: boolean },
  question: string,
  otherwise: string,
): Promise<void> {
  if (yes) return;
  if (ask === null)
    throw new CliError(EXIT.usage, `this cannot be undone, and there is no terminal to prompt in: confirm with --yes`);
  if (!/^y(es)?$/i.test((await ask(`${question} [y/N] `)).trim())) throw new CliError(EXIT.failed, otherwise);
}

const BY_CHARS_MAX = 128;

/** Who requests an action, as far as this machine says. */
export const userOf = ({ env }: Pick<CliContext, 'env'>): string =>
  (env['USER'] ?? env['LOGNAME'] ?? '').slice(0, BY_CHARS_MAX);
