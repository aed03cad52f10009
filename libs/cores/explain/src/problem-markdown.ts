/** A problem as Markdown, for a post-mortem. */
import type { Problem } from '@muster/contracts';
import { formatCount, formatSeconds, plain } from '@muster/wording';
import { splitAdvice } from './advice.js';
import { symptomTitles } from './affected.js';
import { affectedName, affectedTree, type Branch, rootOf } from './problem-tree.js';
import { describeLostWork, listTimeline, measureLastedMs, measurePeriod } from './problem-end.js';

/** Words that GitHub and others would turn into a link or a mention, escaped or not. */
const LINKED = /:\/\/|www\.|@|#\d/i;

/** Members write parts of the text: none of it may become markup. */
const escaped = (text: string): string =>
  plain(text)
    .replace(/\S+/g, (word) =>
      LINKED.test(word) ? `\`${word.replaceAll('`', "'")}\`` : word.replace(/[\\`*_[\]<>|~&#$]/g, '\\$&'),
    )
    .replace(/^[-+=]/, '\\$&')
    .replace(/^(\d+)([.)])/, '$1\\$2');

function branchLines(branch: Branch): string[] {
  const { evidence, effect, detail, children } = branch;
  const facts = escaped([evidence, effect, detail].filter(Boolean).join('; '));
  return [
    `- **${escaped(affectedName(branch))}**${facts && `: ${facts}`}`,
    ...children.flatMap(branchLines).map((line) => `  ${line}`),
  ];
}

/** A command becomes a code block. It cannot end that block, because a command contains no backtick. */
const adviceLines = (advice: string): string[] =>
  splitAdvice(advice).flatMap((part) => ('command' in part ? ['```', plain(part.command), '```'] : escaped(part.text)));

const section = (title: string, lines: readonly string[]): string[] =>
  lines.join('') === '' ? [] : ['', `## ${title}`, '', ...lines];

/** `2 times, after pauses of up to 42 s`. */
export const formatReturns = ({ count, pauseMs }: NonNullable<Problem['returns']>): string =>
  `${count === 1 ? 'once, after a pause of' : `${count} times, after pauses of up to`} ${formatSeconds(pauseMs)}`;

/** `isoOf` formats a time as ISO 8601 in UTC. */
export function problemMarkdown(problem: Problem, isoOf: (unixMs: number) => string): string {
  const { openedAtUnixMs, closedAtUnixMs, partOf, returns, nodeIds, memberCount } = problem;
  const moment = (unixMs: number): string => `${isoOf(unixMs).slice(0, 19).replace('T', ' ')} UTC`;
  const root = rootOf(problem);
  const { startedAtUnixMs, endedAtUnixMs } = measurePeriod(problem);
  const end =
    closedAtUnixMs === undefined
      ? 'not yet'
      : `${moment(endedAtUnixMs)}, after ${formatSeconds(measureLastedMs(problem))}`;
  const more = memberCount > nodeIds.length ? ` and ${formatCount(memberCount - nodeIds.length, 'other')}` : '';
  const facts = [
    [root?.label, root?.name],
    ['Earlier', problem.earlier],
    ['Severity', problem.severity],
    ['Impact', problem.impact],
    ['Lost in total', problem.lostWork && describeLostWork(problem.lostWork)],
    ['Started', moment(closedAtUnixMs === undefined ? openedAtUnixMs : startedAtUnixMs)],
    partOf === undefined
      ? ['Resolved', end]
      : ['Merged', `into ${partOf} at ${moment(closedAtUnixMs ?? endedAtUnixMs)}`],
    ['Acknowledged by', problem.acknowledged?.by],
    ['Came back', returns && formatReturns(returns)],
    ['Members', nodeIds.length === 0 ? '' : nodeIds.join(', ') + more],
    ['Key', problem.key],
  ];
  return [
    `# ${escaped(problem.title)}`,
    '',
    ...facts.flatMap(([name, fact]) => (fact ? `- **${name}:** ${escaped(fact)}` : [])),
    ...section('What to do', adviceLines(problem.advice)),
    ...section('Details', [escaped(problem.reason)]),
    ...section(
      'Symptoms',
      symptomTitles(problem).map((title) => `- ${escaped(title)}`),
    ),
    ...section('Affected', affectedTree(problem).flatMap(branchLines)),
    ...section(
      'Timeline',
      listTimeline(problem).map(({ atUnixMs, text }) => `- ${moment(atUnixMs)}: ${escaped(text)}`),
    ),
  ].join('\n');
}
