/** `muster problems --history`: the problems of the last 30 days, and their noisiest sources. */
import type { PastProblem, ProblemHistory } from '@muster/contracts';
import { formatCount, formatSeconds, measureLastedMs, plain } from '@muster/explain';
import { readProblemHistory, readProblems } from '../../cluster-client/problems-client.js';
import type { CliContext } from '../../context.js';
import { EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { type Column, formatMoment, layOutTable } from '../../terminal/layout.js';
import { keyToShow } from './mute-key.js';

const LIMIT = { shown: 30, json: 2000 };
const SOURCES: readonly Column[] = [
  { title: 'SOURCE' },
  ...['PROBLEMS', 'SENT', 'CRITICAL', 'OPEN FOR'].map((title) => ({ title, align: 'right' }) as const),
];
const PROBLEMS: readonly Column[] = ['OPENED', 'LASTED', 'LOST', 'SEVERITY', 'HANDLING', 'PROBLEM'].map((title) => ({
  title,
}));

export async function runProblemHistory(
  context: CliContext,
  options: ClusterOptions,
  given?: string,
): Promise<ExitCode> {
  const [urls, token] = [urlsFor(context, options), tokenFor(context, options)];
  const known = await readProblems(urls, token);
  const key = given === undefined ? '' : keyToShow(given.trim(), known);
  const history = await readProblemHistory(urls, token, {
    key,
    limit: String(options.json ? LIMIT.json : LIMIT.shown),
  });
  context.terminal.print(...(options.json ? [JSON.stringify(history, null, 2)] : linesOf(history, key)));
  return EXIT.ok;
}

function linesOf({ sinceUnixMs, problems, omittedCount, noisiest }: ProblemHistory, key: string): string[] {
  const since = formatMoment(sinceUnixMs);
  if (problems.length === 0) return [`No problem${key && ` of ${plain(key)}`} was resolved since ${since}.`];
  const sources = noisiest.map((one) => [
    plain(one.key),
    ...[one.count, one.sentCount, one.criticalCount].map(String),
    formatSeconds(one.openMs),
  ]);
  return [
    `${formatCount(problems.length + omittedCount, 'problem')} resolved since ${since}. The noisiest sources:`,
    '',
    ...layOutTable(SOURCES, sources),
    '',
    ...layOutTable(PROBLEMS, problems.map(rowOf)),
    ...(omittedCount === 0 ? [] : [`And ${formatCount(omittedCount, 'earlier problem')}, which --json lists.`]),
  ];
}

function rowOf(problem: PastProblem): string[] {
  const { openedAtUnixMs, lostWork, severity, title, wasSent, silencedAs, acknowledgedBy, partOf } = problem;
  const handling = [
    wasSent ? 'sent' : 'not sent',
    silencedAs,
    acknowledgedBy && `acknowledged by ${acknowledgedBy}`,
    partOf && 'merged',
  ];
  const lasted = formatSeconds(measureLastedMs(problem));
  const lost = lostWork ? `${lostWork.isPartial ? 'at least ' : ''}${formatCount(lostWork.count, lostWork.unit)}` : '-';
  return [formatMoment(openedAtUnixMs), lasted, lost, severity, handling.filter(Boolean).join(', '), title].map(plain);
}
