/** A problem as lines of a terminal: the reason, the tree from its cause to those affected, and its timeline. */
import type { Mute, Problem } from '@muster/contracts';
import {
  affectedName,
  affectedTree,
  type Branch,
  hasKey,
  impactSentence,
  plain,
  rootOf,
  symptomTitles,
  formatEnd,
  formatReturns,
  formatSeconds,
} from '@muster/explain';
import { formatMoment, wrap } from './layout.js';
import { formatZonedMoment } from './machine-zone.js';
import { noteSentences } from './silence-view.js';
import type { Terminal } from './terminal.js';

const INDENT = '  ';
/** Deep in a tree, text overflows rather than shrinks to a word a line. */
const TEXT_COLUMNS_MIN = 24;

type Screen = Pick<Terminal, 'colours' | 'columns'>;

export const hanging = ({ columns }: Screen, text: string, first: string, others = first): string[] =>
  wrap(plain(text), Math.max(TEXT_COLUMNS_MIN, (columns ?? Infinity) - others.length)).map(
    (line, at) => (at === 0 ? first : others) + line,
  );

export const formatMute = ({ untilUnixMs, reason }: Mute): string =>
  `${reason}, until ${formatZonedMoment(untilUnixMs)}`;

export function problemLines(screen: Screen, problem: Problem, mutes: readonly Mute[], nowUnixMs: number): string[] {
  const { red, yellow, dim, bold } = screen.colours;
  const { severity, title, earlier, reason, advice, key, openedAtUnixMs, returns } = problem;
  const isOpen = problem.closedAtUnixMs === undefined;
  const indented = (text: string): string[] => (text === '' ? [] : hanging(screen, text, INDENT));
  const facts = isOpen
    ? [
        key,
        `for ${formatSeconds(nowUnixMs - openedAtUnixMs)}`,
        ...mutes.filter((one) => hasKey(problem, one.key)).map(formatMute),
      ]
    : [key, severity, `opened ${formatMoment(openedAtUnixMs)}`];
  const [label, paint] = isOpen
    ? [severity, severity === 'critical' ? red : yellow]
    : [plain(formatEnd(problem)), bold];
  const [root, tree] = [rootOf(problem), affectedTree(problem)];
  return [
    ...hanging(screen, `${label}: ${title}`, '').map((line, at) => (at === 0 ? line.replace(label, paint) : line)),
    ...noteSentences(problem).flatMap(indented),
    ...indented(earlier === undefined ? '' : `Before that: ${earlier}.`),
    ...indented(reason),
    ...indented(impactSentence(problem)),
    ...symptomLines(screen, problem),
    // The title names a known cause already, so it is repeated only as the root of a tree.
    ...indented(root === null || (root.isKnown && tree.length === 0) ? '' : `${root.label}: ${root.name}`),
    ...treeLines(screen, tree, INDENT),
    ...indented(isOpen ? `What to do: ${advice}` : ''),
    ...indented([...facts, ...(returns === undefined ? [] : [`came back ${formatReturns(returns)}`])].join(', ')).map(
      (line) => dim(line),
    ),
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

export function timelineLines(screen: Screen, { timeline = [] }: Problem): string[] {
  const lines = timeline.flatMap(({ atUnixMs, text }) => {
    const time = `${INDENT}${formatMoment(atUnixMs)}  `;
    return hanging(screen, text, time, ' '.repeat(time.length));
  });
  return lines.length === 0 ? [] : ['', 'Timeline', ...lines];
}
