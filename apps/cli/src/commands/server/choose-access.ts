/** Decides who may use a server. Pure. */
import { accessModeOf } from '@muster/config';
import { isLoopback } from '@muster/net';
import { CliError, EXIT } from '../../exit-codes.js';
import type { ServerSettings } from './settings.js';

/** `given`: the settings name tokens or certificates. `own`: the server makes its tokens. */
export type ServerAccess = 'given' | 'own' | 'open' | 'local';

/** What earlier starts have left in the data folder. */
export type FolderHistory = 'new' | 'own-tokens' | 'no-own-tokens';

/** Throws a `CliError` if tokens would lock out the services that have joined without them. */
export function chooseAccess(
  { config, host, home }: Pick<ServerSettings, 'config' | 'host' | 'home'>,
  history: FolderHistory,
): ServerAccess {
  const mode = accessModeOf(config);
  if (mode === 'tokens' || mode === 'certificates') return 'given';
  if (mode === 'open') return 'open';
  if (config.access.open === false || history === 'own-tokens') return 'own';
  if (isLoopback(host)) return 'local';
  if (history === 'new') return 'own';
  throw new CliError(
    EXIT.usage,
    [
      `${home} has run without tokens of its own. A server that other machines reach needs them, and would lock out the services that have none.`,
      '  1. Start it with MUSTER_ACCESS_OPEN=true. It serves everybody as before, and prints the token for your services.',
      '  2. When all of them have it, start it with MUSTER_ACCESS_OPEN=false.',
    ].join('\n'),
  );
}
