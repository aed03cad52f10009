/** How an operator proves to be one, and is asked whether what cannot be taken back is meant. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { listedLines, variableOf } from '@muster/config';
import type { CliContext } from '../context.js';
import { CliError, EXIT, messageOf } from '../exit-codes.js';
import { readSecret } from '../local-cluster/cluster-secret.js';
import { findHome } from '../local-cluster/state-file.js';

export interface SecretOptions {
  /** File with the secret of the cluster. */
  readonly secretFile: string | undefined;
  readonly data: string | undefined;
}

export interface TokenOptions {
  /** File with a token of a role. */
  readonly tokenFile?: string | undefined;
}

/** From the file that was named, else the environment; null for none. */
export function tokenFor({ env, cwd }: Pick<CliContext, 'env' | 'cwd'>, { tokenFile }: TokenOptions): string | null {
  if (tokenFile !== undefined) return fileText(cwd, '--token-file', tokenFile);
  return variableOf(env, 'MUSTER_TOKEN');
}

/**
 * For changes of the Raft group: the secret of the cluster, from the file that was named, the environment, or the folder
 * of the local cluster, unless a token is brought; null when there is neither.
 */
export function secretFor(context: CliContext, options: SecretOptions & TokenOptions): string | null {
  const { env, cwd } = context;
  if (options.secretFile !== undefined) return firstSecret(fileText(cwd, '--secret-file', options.secretFile));
  if (options.tokenFile !== undefined) return tokenFor(context, options);
  const file = variableOf(env, 'MUSTER_CLUSTER_SECRET_FILE');
  if (file !== null) return firstSecret(fileText(cwd, 'MUSTER_CLUSTER_SECRET_FILE', file));
  return (
    variableOf(env, 'MUSTER_CLUSTER_SECRET') ?? tokenFor(context, options) ?? readSecret(findHome(cwd, options.data))
  );
}

/** Of a file with several, as coordinators read it (`cluster.secretFile`), the one that is to be brought. */
const firstSecret = (text: string): string => listedLines(text)[0]?.text ?? '';

function fileText(cwd: string, option: string, file: string): string {
  try {
    return readFileSync(resolve(cwd, file), 'utf8').trim();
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
    throw new CliError(EXIT.usage, `this cannot be undone, and there is no terminal to ask in: confirm with --yes`);
  if (!/^y(es)?$/i.test((await ask(`${question} [y/N] `)).trim())) throw new CliError(EXIT.failed, otherwise);
}
