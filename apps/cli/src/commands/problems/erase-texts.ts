/** `muster erase-texts`: removes what stored problems quote of applications. */
import type { EraseTextsResult } from '@muster/contracts';
import { formatCount, plain } from '@muster/explain';
import { postAction } from '../../cluster-client/post-action.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor, userOf } from '../../options/credentials.js';

/** A `key` of null means every problem. */
export async function runEraseTexts(
  context: CliContext,
  options: ClusterOptions,
  key: string | null,
): Promise<ExitCode> {
  const { terminal } = context;
  const [urls, token] = [urlsFor(context, options), tokenFor(context, options)];
  const answer = await postAction(urls, '/cluster/problems/erase-texts', { key, by: userOf(context) }, { token });
  const { erasedCount, remains } = (answer ?? {}) as Partial<EraseTextsResult>;
  if (erasedCount === undefined || !Array.isArray(remains))
    throw new CliError(EXIT.failed, 'unexpected response, not from a coordinator: check --url');
  if (key !== null && erasedCount === 0)
    throw new CliError(
      EXIT.failed,
      `no problem has the key ${plain(key)}: \`muster problems --closed\` lists the keys`,
    );
  if (options.json) terminal.print(JSON.stringify(answer, null, 2));
  else
    terminal.print(
      `The texts of ${formatCount(erasedCount, 'problem')} are erased. Copies may remain:`,
      ...remains.map((line) => `  - ${plain(line)}`),
      'See "Private values from release 1.1.0" in docs/operating/upgrades.md.',
    );
  return EXIT.ok;
}
