/** `muster problems`: what needs a person, why, and what to do. */
import type { ClusterProblems, Problem } from '@muster/contracts';
import { plain, formatCount, formatEnd, hasKey } from '@muster/explain';
import { readProblems } from '../../cluster-client/problems-client.js';
import type { CliContext } from '../../context.js';
import { EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, sameCluster, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { formatMoment, wrap } from '../../terminal/layout.js';
import { problemLines, formatMute } from '../../terminal/problem-view.js';
import { needsPerson } from '../../terminal/silence-view.js';

export async function runProblems(
  context: CliContext,
  options: ClusterOptions & { readonly closed: boolean },
): Promise<ExitCode> {
  const { terminal } = context;
  const answer = await readProblems(urlsFor(context, options), tokenFor(context, options));
  const { problems, mutes } = answer;
  const command = (args: string): string => sameCluster(terminal.command, args, options);
  if (options.json) terminal.print(JSON.stringify(answer, null, 2));
  else {
    const blocks = [
      ...(problems.length === 0
        ? [['No problem is open.']]
        : problems.map((one) => problemLines(terminal, one, { mutes, nowUnixMs: context.nowUnixMs(), command }))),
      options.closed ? closedLines(context, answer.closed) : [],
      notesOf(answer, command('silences')).flatMap((note) => wrap(plain(note), terminal.columns ?? Infinity)),
    ].filter((lines) => lines.length > 0);
    terminal.print(...blocks.flatMap((lines, at) => (at === 0 ? lines : ['', ...lines])));
  }
  return problems.some((one) => needsPerson(one, mutes)) ? EXIT.unhealthy : EXIT.ok;
}

function closedLines({ terminal }: CliContext, closed: readonly Problem[]): string[] {
  if (closed.length === 0) return ['No problem was resolved recently.'];
  const { dim } = terminal.colours;
  return closed.map(
    (one) =>
      `${dim(formatMoment(one.openedAtUnixMs))}  ${plain(`${one.title} (${formatEnd(one)})`)}  ${dim(plain(one.key))}`,
  );
}

function notesOf({ problems, omittedCount, mutes, silences = [], receivers }: ClusterProblems, list: string): string[] {
  const ahead = mutes.filter(({ key }) => !problems.some((problem) => hasKey(problem, key)));
  return [
    ...(omittedCount === 0 ? [] : [`And ${formatCount(omittedCount, 'more problem')}.`]),
    ...ahead.map((mute) => `${mute.key} is ${formatMute(mute)}`),
    ...(silences.some(({ kind }) => kind !== 'recurring') ? [`\`${list}\` lists what is silenced.`] : []),
    ...(receivers ?? []).flatMap(({ name, fault }) =>
      fault === '' ? [] : [`The receiver ${name} is failing: ${fault}.`],
    ),
    ...(receivers?.length === 0 && problems.length > 0
      ? ['Notifications are off. Set a receiver, such as notify.slackUrl or notify.emailTo, on the coordinators.']
      : []),
  ];
}
