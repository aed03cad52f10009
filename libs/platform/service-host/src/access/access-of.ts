/** Reads the tokens of a service from the file that its settings name. */
import { clusterSecrets, ConfigError, WatchedText } from '@muster/config';
import type { Logger } from '@muster/contracts';
import { Access } from './access.js';
import { readTokens, type Token } from './tokens.js';

export interface AccessConfig {
  readonly access: {
    readonly rolesFile?: string | undefined;
    readonly openReads: boolean;
    readonly openPosts?: boolean;
    readonly openMetrics?: boolean;
  };
  readonly cluster: { readonly secret?: string | undefined; readonly secretFile?: string | undefined };
}

const CLOSABLE = [
  { setting: 'openReads', verb: 'read' },
  { setting: 'openPosts', verb: 'post' },
  { setting: 'openMetrics', verb: 'read metrics' },
] as const;

/** The first setting that makes callers need a token; undefined if there is none. */
export const closedBy = (access: AccessConfig['access']): (typeof CLOSABLE)[number] | undefined =>
  CLOSABLE.find(({ setting }) => access[setting] === false);

/** With `ownUrl`, passes for that address count too. Throws a `ConfigError` if the file is unusable. */
export function accessOf({ access, cluster }: AccessConfig, logger: Logger, ownUrl?: string): Access {
  const { rolesFile: path } = access;
  if (path === undefined) {
    const closed = closedBy(access);
    if (closed === undefined) return new Access({ tokens: () => null });
    const { setting, verb } = closed;
    throw new ConfigError([
      `access.rolesFile (MUSTER_ACCESS_ROLES_FILE) is not set: access.${setting}=false needs it, or nobody could ${verb}`,
    ]);
  }
  try {
    const file = new WatchedText({
      path,
      read: tokensIn,
      onChange: (tokens) => {
        logger.info({ path, tokens: tokens.length }, 'the tokens were reloaded');
        result.reloaded();
      },
      onFault: (reason) =>
        logger.error({ path, reason }, 'the tokens cannot be reloaded: the previous ones stay valid'),
    });
    const result: Access = new Access({ tokens: () => file.value, secrets: clusterSecrets(cluster), ownUrl });
    return result;
  } catch (error) {
    throw new ConfigError([`access.rolesFile (MUSTER_ACCESS_ROLES_FILE) cannot be used: ${(error as Error).message}`]);
  }
}

function tokensIn(text: string): readonly Token[] {
  const read = readTokens(text);
  if (read.kind === 'tokens') return read.tokens;
  throw new Error(read.problems.join('; '));
}
