/** Decides who may use a server. Pure. */
import { accessModeOf } from '@muster/config';
import { isLoopback } from '@muster/net';
import { CliError, EXIT } from '../../exit-codes.js';
import type { ServerSettings } from './settings.js';

/** `given`: the settings name tokens or certificates. `own`: the server makes its tokens. */
export type ServerAccess = 'given' | 'own' | 'open' | 'local';

/** What earlier starts have left in the data folder. */
export interface FolderHistory {
  /** How the last start admitted callers. `other`: by the settings, openly, or before modes were recorded. */
  readonly lastStart: 'none' | 'own' | 'local' | 'other';
  /** Only a folder of release 2.0 or earlier serves its own machine without tokens. */
  readonly isNew: boolean;
}

/** Throws a `CliError` if tokens would lock out the services that have joined without them. */
export function chooseAccess(
  { config, host, home }: Pick<ServerSettings, 'config' | 'host' | 'home'>,
  { lastStart, isNew }: FolderHistory,
): ServerAccess {
  const mode = accessModeOf(config);
  if (mode === 'tokens' || mode === 'certificates') return 'given';
  if (mode === 'open') return 'open';
  if (config.access.open === false || lastStart === 'own' || lastStart === 'none') return 'own';
  if (isLoopback(host)) return isNew ? 'own' : 'local';
  const meanwhile =
    lastStart === 'local'
      ? 'Until then, start it without --host, as before.'
      : 'If other machines have used it without tokens, MUSTER_ACCESS_OPEN=true serves everybody as before, until step 2.';
  throw new CliError(
    EXIT.usage,
    [
      `${home} has run without tokens of its own. A server that other machines reach needs them, and would lock out the services that have none.`,
      `  1. Give your services MUSTER_TOKEN: \`muster token show agent --data ${home}\` prints it.`,
      '  2. Start the server with MUSTER_ACCESS_OPEN=false.',
      meanwhile,
    ].join('\n'),
  );
}
