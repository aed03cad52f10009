/** A problem as lines of a terminal: its impact, who is affected, what to do, the details, and its timeline. */
import type { Mute, Problem } from '@muster/contracts';
import {
  affectedName,
  affectedTree,
  type Branch,
  hasKey,
  impactSentence,
  listTimeline,
  plain,
  splitAdvice,
  symptomTitles,
  formatEnd,
  formatLostWork,
  formatReturns,
  formatSeconds,
} from '@muster/explain';
import { formatMoment, wrap } from './layout.js';
import { formatZonedMoment } from './machine-zone.js';
import { noteSentences } from './silence-view.js';
import type { Terminal } from './terminal.js';

const INDENT = '  ';
const MUSTER = 'muster ';
/** Deep in a tree, text overflows rather than shrinks to a word a line. */
const TEXT_COLUMNS_MIN = 24;
const OTHERS_AFFECTED_MAX = 8;

type Screen = Pick<Terminal, 'colours' | 'columns'>;

export const hanging = ({ columns }: Screen, text: string, first: string, others = first): string[] =>
  wrap(plain(text), Math.max(TEXT_COLUMNS_MIN, (columns ?? Infinity) - others.length)).map(
    (line, at) => (at === 0 ? first : others) + line,
  );

export const formatMute = ({ untilUnixMs, reason }: Mute): string =>
  `${reason}, until ${formatZonedMoment(untilUnixMs)}`;

/** What a problem is shown with. */
export interface ProblemSetting {
  readonly mutes: readonly Mute[];
  readonly nowUnixMs: number;
  /** Builds the full command line for this cluster from arguments such as `why a`. */
  readonly command: (args: string) => string;
  /** The reader has asked about this service, so most others that a wide incident affects are only counted. */
  readonly service?: string;
}

/** The impact and the next step come before the details, in the order of a message. */
export function problemLines(screen: Screen, problem: Problem, setting: ProblemSetting): string[] {
  const { red, yellow, dim, bold } = screen.colours;
  const { severity, title, earlier, reason, advice } = problem;
  const isOpen = problem.closedAtUnixMs === undefined;
  const indented = (text: string): string[] => (text === '' ? [] : hanging(screen, text, INDENT));
  const [label, paint] = isOpen
    ? [severity, severity === 'critical' ? red : yellow]
    : [plain(formatEnd(problem)), bold];
  return [
    ...hanging(screen, `${label}: ${title}`, '').map((line, at) => (at === 0 ? line.replace(label, paint) : line)),
    ...noteSentences(problem).flatMap(indented),
    ...indented(formatLostWork(problem)),
    ...indented(
      problem.lostWork ? impactSentence(problem).replace('Impact:', 'At its worst:') : impactSentence(problem),
    ),
    ...affectedLines(screen, problem, setting),
    ...(isOpen ? adviceLines(screen, advice, setting) : []),
    ...indented(reason && `Details: ${reason}`),
    ...symptomLines(screen, problem),
    ...indented(earlier === undefined ? '' : `Earlier: ${earlier}.`),
    ...indented(formatFooter(problem, setting)).map((line) => dim(line)),
  ];
}

function formatFooter(problem: Problem, { mutes, nowUnixMs }: ProblemSetting): string {
  const { key, severity, openedAtUnixMs, returns } = problem;
  const facts =
    problem.closedAtUnixMs === undefined
      ? [
          `open for ${formatSeconds(nowUnixMs - openedAtUnixMs)}`,
          ...mutes.filter((one) => hasKey(problem, one.key)).map(formatMute),
        ]
      : [severity, `opened ${formatMoment(openedAtUnixMs)}`];
  return [`Key: ${key}`, ...facts, ...(returns === undefined ? [] : [`came back ${formatReturns(returns)}`])].join(
    ', ',
  );
}

/** Each command gets a line of its own and is never wrapped, so that it can be copied. */
const adviceLines = (screen: Screen, advice: string, { command }: ProblemSetting): string[] =>
  splitAdvice(`What to do: ${advice}`).flatMap((part) => {
    if ('text' in part) return hanging(screen, part.text, INDENT);
    const line = plain(part.command);
    return INDENT + INDENT + screen.colours.bold(line.startsWith(MUSTER) ? command(line.slice(MUSTER.length)) : line);
  });

function affectedLines(
  screen: Screen,
  { key, affected = [] }: Problem,
  { service, command }: ProblemSetting,
): string[] {
  if (affected.length === 0) return [];
  const shown = affected.filter(
    ({ name }, at) => service === undefined || at < OTHERS_AFFECTED_MAX || name === service,
  );
  const omittedCount = affected.length - shown.length;
  return [
    `${INDENT}Affected:`,
    ...treeLines(screen, affectedTree({ key, affected: shown }), INDENT),
    ...(omittedCount === 0 ? [] : [`${INDENT}and ${omittedCount} more, which \`${command('problems')}\` lists`]),
  ];
}

function symptomLines(screen: Screen, problem: Problem): string[] {
  const lines = symptomTitles(problem).flatMap((title) => hanging(screen, title, `${INDENT}- `, `${INDENT}  `));
  return lines.length === 0 ? [] : [`${INDENT}Symptoms:`, ...lines];
}

function treeLines(screen: Screen, branches: readonly Branch[], indent: string): string[] {
  const { bold, dim } = screen.colours;
  return branches.flatMap((branch, at) => {
    const { evidence, effect, detail, children } = branch;
    const [fork, below] = at === branches.length - 1 ? ['└─ ', '   '] : ['├─ ', '│  '];
    const further = indent + below + (children.length === 0 ? '  ' : '│ ');
    const name = plain(affectedName(branch));
    const text = name + (evidence && ` (${evidence})`) + (effect && `: ${effect}`);
    const [first = '', ...others] = hanging(screen, text, indent + fork, further);
    return [
      first.replace(name, bold),
      ...others,
      ...(detail ? hanging(screen, detail, further).map((line) => further + dim(line.slice(further.length))) : []),
      ...treeLines(screen, children, indent + below),
    ];
  });
}

export function timelineLines(screen: Screen, problem: Problem): string[] {
  const lines = listTimeline(problem).flatMap(({ atUnixMs, text }) => {
    const time = `${INDENT}${formatMoment(atUnixMs)}  `;
    return hanging(screen, text, time, ' '.repeat(time.length));
  });
  return lines.length === 0 ? [] : ['', 'Timeline', ...lines];
}
