/** `muster silences`: all that keeps a problem or its reminders from being sent. */
import { readProblems } from '../../cluster-client/problems-client.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { formatZonedMoment } from '../../terminal/machine-zone.js';
import { formatMute, hanging } from '../../terminal/problem-view.js';
import { formatAuthor, formatSubject, formatTerm } from '../../terminal/silence-view.js';

export async function runSilences(context: CliContext, options: ClusterOptions): Promise<ExitCode> {
  const { terminal } = context;
  const { silences = [], mutes, receivers } = await readProblems(urlsFor(context, options), tokenFor(context, options));
  if (receivers === null) throw new CliError(EXIT.failed, 'only coordinators know the silences, and none has answered');
  const block = (heading: string, ...details: string[]): string[] => [
    '',
    ...hanging(terminal, heading, '').map((line) => terminal.colours.bold(line)),
    ...details.flatMap((text) => hanging(terminal, text, '  ')),
  ];
  const lines = [
    ...silences.flatMap((one) => {
      const at = formatZonedMoment(one.createdAtUnixMs);
      const origin = one.kind === 'recurring' ? `last sent ${at}` : `set ${at} ${formatAuthor(one)}`;
      return block(
        `${one.kind}: ${formatSubject(one)}`,
        formatTerm(one, context.nowUnixMs()),
        `id ${one.id}, ${origin}`,
      );
    }),
    ...mutes.flatMap((one) => block(`muted: ${one.key}`, formatMute(one))),
  ].slice(1);
  if (options.json) terminal.print(JSON.stringify({ silences, mutes }, null, 2));
  else terminal.print(...(lines.length === 0 ? ['Nothing is silenced.'] : lines));
  return EXIT.ok;
}
