/** Reads the tokens of a service from the file that its settings name. */
import { type AccessModeSettings, clusterSecrets, ConfigError, WatchedText } from '@muster/config';
import type { Logger } from '@muster/contracts';
import { Access } from './access.js';
import type { Exceptions } from './route-rule.js';
import { readTokens, type Token } from './tokens.js';

export interface AccessConfig {
  readonly access: AccessModeSettings['access'] &
    Exceptions & { readonly openNetworks?: readonly string[] | undefined };
  readonly cluster: { readonly secret?: string | undefined; readonly secretFile?: string | undefined };
}

/** With `ownUrl`, passes for that address count too. Throws a `ConfigError` if the file is unusable. */
export function accessOf({ access, cluster }: AccessConfig, logger: Logger, ownUrl?: string): Access {
  const { rolesFile: path } = access;
  if (path === undefined) return new Access({ tokens: () => null });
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
