/** `muster resolve`: ends a problem that would otherwise wait for a good run or a serving member. */
import type { ResolveResult } from '@muster/contracts';
import { plain } from '@muster/explain';
import { postAction } from '../../cluster-client/post-action.js';
import { readProblems } from '../../cluster-client/problems-client.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor, userOf } from '../../options/credentials.js';
import { keyToMute } from './mute-key.js';

interface ResolveOptions extends ClusterOptions {
  readonly key: string;
  readonly reason: string;
}

export async function runResolve(context: CliContext, options: ResolveOptions): Promise<ExitCode> {
  const [urls, token] = [urlsFor(context, options), tokenFor(context, options)];
  const key = keyToMute(options.key.trim(), await readProblems(urls.toReversed(), token));
  const body = { key, reason: options.reason, by: userOf(context) };
  const answer = await postAction(urls, '/cluster/problems/resolve', body, { token });
  if ((answer as Partial<ResolveResult> | null)?.key !== key)
    throw new CliError(EXIT.failed, 'unexpected response, not from a coordinator: check --url');
  context.terminal.print(
    options.json ? JSON.stringify(answer, null, 2) : `${plain(key)} is resolved. A new failure opens it again.`,
  );
  return EXIT.ok;
}
