/** The sentences of the list of problems. Pure. */
import type { ClusterProblems, PastProblem, ProblemSource } from '@muster/contracts';
import { describeLostWork, formatCount, formatSeconds, measureLastedMs } from '@muster/explain';
import { isHandled } from '../../data/problems.js';
import type { Status } from '../../parts/badge.js';
import { labelOf } from '../../parts/silences/texts.js';

export function headingOf({ problems, omittedCount, mutes }: ClusterProblems): { status: Status; rest: string } {
  const count = problems.length + omittedCount;
  if (count === 0) return { status: ['healthy', 'none open'], rest: '' };
  const status: Status = [
    problems.some(({ severity }) => severity === 'critical') ? 'down' : 'degraded',
    `${count} open`,
  ];
  const handled = problems.filter((problem) => isHandled(problem, mutes));
  if (handled.length === 0) return { status, rest: '' };
  if (handled.length < count)
    return { status, rest: `${formatCount(count - handled.length, 'needs', 'need')} attention.` };
  const words = new Set(handled.map(({ acknowledged }) => (acknowledged ? 'acknowledged' : 'silenced')));
  return { status, rest: `${count === 1 ? 'It' : 'Each'} is ${[...words].join(' or ')}.` };
}

export const outcomeOf = (past: PastProblem): string =>
  [
    `${past.severity === 'critical' ? 'Critical' : 'Warning'}, lasted ${formatSeconds(measureLastedMs(past))}`,
    past.lostWork && `lost ${describeLostWork({ ...past.lostWork, durationMs: undefined })}`,
    past.wasSent ? 'sent' : 'not sent',
    past.silencedAs && labelOf(past.silencedAs).toLowerCase(),
    past.acknowledgedBy && `acknowledged by ${past.acknowledgedBy}`,
    past.partOf && 'merged into a larger one',
  ]
    .filter(Boolean)
    .join(' · ');

export const noiseOf = ({ count, criticalCount, openMs }: ProblemSource): string =>
  `${formatCount(count, 'problem')}${criticalCount > 0 ? `, ${criticalCount} critical` : ''}, ${formatSeconds(openMs)} in all`;
