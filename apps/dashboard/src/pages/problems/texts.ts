/** The sentences of the list of problems. Pure. */
import type { ClusterProblems, PastProblem, ProblemSource } from '@muster/contracts';
import { formatCount, formatSeconds } from '@muster/explain';
import { labelOf } from '../../parts/silences/texts.js';

export function headlineOf({ problems, omittedCount, mutes }: ClusterProblems): Record<'headline' | 'rest', string> {
  const count = problems.length + omittedCount;
  if (count === 0) return { headline: 'No problem is open.', rest: '' };
  const quiet = problems.filter(({ key, silenced }) => silenced ?? mutes.some((one) => one.key === key));
  const others = problems.filter((one) => !quiet.includes(one));
  const parts = Object.entries({
    critical: others.filter(({ severity }) => severity === 'critical'),
    acknowledged: others.filter(({ acknowledged }) => acknowledged),
    silenced: quiet,
  }).flatMap(([word, { length }]) => (length === 0 ? [] : count === 1 ? word : `${length} ${word}`));
  return {
    headline: `${formatCount(count, 'problem is', 'problems are')} open.`,
    rest: parts.length === 0 ? '' : count === 1 ? `It is ${parts.join(' and ')}.` : `${parts.join(', ')}.`,
  };
}

export const outcomeOf = (past: PastProblem): string =>
  [
    `${past.severity === 'critical' ? 'Critical' : 'Warning'}, lasted ${formatSeconds(past.closedAtUnixMs - past.openedAtUnixMs)}`,
    past.wasSent ? 'sent' : 'not sent',
    past.silencedAs && labelOf(past.silencedAs).toLowerCase(),
    past.acknowledgedBy && `acknowledged by ${past.acknowledgedBy}`,
    past.partOf && 'merged into a larger one',
  ]
    .filter(Boolean)
    .join(' · ');

export const noiseOf = ({ count, criticalCount, openMs }: ProblemSource): string =>
  `${formatCount(count, 'problem')}${criticalCount > 0 ? `, ${criticalCount} critical` : ''}, ${formatSeconds(openMs)} in all`;
