/** Scores as lines for people, and as the rows of a report. */
import { formatCount } from '@muster/explain';
import { type BenchResult, spread } from '../../report.js';
import { type Score, VERDICTS } from './score.js';

export function formatScore({ verdict, seconds, problems, closed, falseAlarms, title }: Score): string {
  const facts = [
    ...(seconds === null ? [] : [`after ${seconds} s`, formatCount(problems, 'problem'), `closed ${closed}`]),
    ...(falseAlarms > 0 && verdict !== 'false alarm' ? [`${formatCount(falseAlarms, 'false alarm')} before`] : []),
    ...(title === null ? [] : [`"${title}"`]),
  ];
  return `${verdict.padEnd(13)} ${facts.join(', ')}`.trimEnd();
}

export function verdictRows(name: string, scores: readonly Score[]): BenchResult[] {
  const isHarmless = (verdict: string): boolean => verdict === 'no alarm' || verdict === 'false alarm';
  return VERDICTS.map((verdict) => {
    const alike = scores.filter((one) => isHarmless(one.verdict) === isHarmless(verdict));
    return countRow(name, verdict, alike, (one) => one.verdict === verdict);
  }).filter(({ n }) => n > 0);
}

export function totalRows(scores: readonly Score[]): BenchResult[] {
  const right = scores.filter(({ verdict }) => verdict === 'right');
  const sent = scores.filter(({ closed }) => closed !== null);
  const seconds = right.flatMap((one) => one.seconds ?? []);
  return [
    ...verdictRows('all', scores),
    countRow('all', 'a message while nothing was wrong', scores, (one) => one.falseAlarms > 0),
    countRow('right', 'one problem', right, (one) => one.problems === 1),
    ...(seconds.length === 0 ? [] : [{ case: 'right', metric: 'first message', unit: 's', ...spread(seconds) }]),
    ...['in time', 'early', 'never'].map((how) =>
      countRow('not silent', `closed ${how}`, sent, (one) => one.closed === how),
    ),
  ].filter(({ n }) => n > 0);
}

const countRow = (
  name: string,
  metric: string,
  scores: readonly Score[],
  holds: (score: Score) => boolean,
): BenchResult => ({
  case: name,
  metric,
  unit: 'of n pairs',
  n: scores.length,
  value: scores.filter(holds).length,
});
