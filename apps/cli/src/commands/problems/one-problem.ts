/** `muster problems KEY`: one problem, open or closed, with its timeline. */
import { findProblem, hasKey, plain, problemMarkdown, formatEnd } from '@muster/explain';
import { readProblemRecord, readProblems } from '../../cluster-client/problems-client.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, sameCluster, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { formatMoment } from '../../terminal/layout.js';
import { problemLines, timelineLines } from '../../terminal/problem-view.js';
import { needsPerson } from '../../terminal/silence-view.js';
import { keyToShow } from './mute-key.js';

interface ProblemOptions extends ClusterOptions {
  readonly key: string;
  readonly closed: boolean;
  readonly record: { readonly file: string; readonly hasTexts: boolean } | undefined;
  readonly markdown: boolean;
  readonly openedAtUnixMs: number | undefined;
}

export async function runProblem(context: CliContext, options: ProblemOptions): Promise<ExitCode> {
  const { terminal } = context;
  const { openedAtUnixMs } = options;
  const command = (args: string): string => sameCluster(terminal.command, args, options);
  const [urls, token] = [urlsFor(context, options), tokenFor(context, options)];
  const answer = await readProblems(urls, token);
  const among = options.closed ? { ...answer, problems: [] } : answer;
  const key = keyToShow(options.key.trim(), among);
  const query = { key, ...(openedAtUnixMs !== undefined && { opened: String(openedAtUnixMs) }) };
  const problem = findProblem(among, key, openedAtUnixMs) ?? (await readProblemRecord(urls, token, query));
  if (problem === undefined || (options.closed && problem.closedAtUnixMs === undefined)) {
    const when = openedAtUnixMs === undefined ? '' : ` that opened at ${formatMoment(openedAtUnixMs)}`;
    const list = command('problems --closed');
    throw new CliError(
      EXIT.usage,
      `no ${options.closed ? 'closed ' : ''}problem of ${plain(key)}${when} is known; \`${list}\` lists the known ones`,
    );
  }
  if (options.record !== undefined)
    return (await import('./record.js')).runRecord(context, problem, { ...options, ...options.record });
  const isOpen = problem.closedAtUnixMs === undefined;
  const others = answer.closed.filter((one) => one.key === key && one !== problem);
  if (options.json) terminal.print(JSON.stringify(problem, null, 2));
  else if (options.markdown)
    terminal.print(...problemMarkdown(problem, (unixMs) => new Date(unixMs).toISOString()).split('\n'));
  else
    terminal.print(
      ...(hasKey(problem, key) ? [] : [`${plain(key)} ${isOpen ? 'is' : 'was'} affected by this problem:`, '']),
      ...problemLines(terminal, problem, { mutes: answer.mutes, nowUnixMs: context.nowUnixMs(), command }),
      ...timelineLines(terminal, problem),
      ...(others.length === 0 ? [] : ['', `Other problems of ${plain(key)}`]),
      ...others.map((one) => `  --opened '${formatMoment(one.openedAtUnixMs)}'  ${plain(formatEnd(one))}`),
    );
  return isOpen && needsPerson(problem, answer.mutes) ? EXIT.unhealthy : EXIT.ok;
}
