/** Scores as lines for people, and as the rows of a report. */
import { formatCount } from '@muster/explain';
import { type BenchResult, spread } from '../../report.js';
import { MISTAKES } from './later.js';
import { isEnough, type Score, VERDICTS } from './score.js';
import { SEVERITY_VERDICTS, type SeverityScore } from './severity.js';

function formatSeverity({ verdict, expected, pagedSeconds }: SeverityScore): string {
  const facts = [expected && `${expected} is due`, pagedSeconds !== null && `paged after ${pagedSeconds} s`];
  return `severity: ${verdict}${facts.some(Boolean) ? ` (${facts.filter(Boolean).join(', ')})` : ''}`;
}

export function formatScore(score: Score): string {
  const { verdict, seconds, problems, closed, severity, later, falseAlarms, title, blame, lacks } = score;
  const facts = [
    isEnough(score) && 'enough',
    lacks?.length && `lacks ${lacks.join(' and ')}`,
    seconds !== null && `after ${seconds} s, ${formatCount(problems, 'problem')}, closed ${closed}`,
    blame && (blame.isExact ? 'exact' : 'not exact'),
    blame?.healthy.length && `blames the healthy ${blame.healthy.join(', ')}`,
    severity && formatSeverity(severity),
    seconds !== null && `later: ${later.join(', ') || 'right'}`,
    falseAlarms > 0 && verdict !== 'false alarm' && `${formatCount(falseAlarms, 'false alarm')} before`,
    title !== null && `"${title}"`,
  ];
  return `${verdict.padEnd(13)} ${facts.filter(Boolean).join('; ')}`.trimEnd();
}

const isHarmless = (verdict: string): boolean => verdict === 'no alarm' || verdict === 'false alarm';

export function verdictRows(name: string, scores: readonly Score[]): BenchResult[] {
  return VERDICTS.map((verdict) => {
    const alike = scores.filter((one) => isHarmless(one.verdict) === isHarmless(verdict));
    const metric = isHarmless(verdict) ? `harmless: ${verdict}` : `cause: ${verdict}`;
    return countRow(name, metric, alike, (one) => one.verdict === verdict);
  }).filter(({ n }) => n > 0);
}

function enoughRows(name: string, scores: readonly Score[]): BenchResult[] {
  const faults = scores.filter(({ verdict }) => !isHarmless(verdict));
  const detailed = faults.filter(({ lacks }) => lacks !== undefined);
  const all = countRow(name, 'enough', faults, isEnough);
  return [
    all,
    { ...all, metric: 'share that is enough', unit: '%', value: (100 * (all.value ?? 0)) / all.n },
    countRow(name, 'enough, where a detail is due', detailed, isEnough),
  ].filter(({ n }) => n > 0);
}

export function blameRows(name: string, scores: readonly Score[]): BenchResult[] {
  const judged = scores.filter(({ blame }) => blame !== undefined);
  const faults = judged.filter(({ verdict }) => !isHarmless(verdict));
  return [
    countRow(name, 'one problem with the right cause', faults, ({ blame }) => blame?.isExact === true),
    countRow(name, 'healthy servers blamed', judged, ({ blame }) => blame?.healthy.length !== 0),
  ].filter(({ n }) => n > 0);
}

export function totalRows(name: string, scores: readonly Score[]): BenchResult[] {
  const faults = scores.filter(({ verdict }) => !isHarmless(verdict));
  const judged = faults.filter(({ severity }) => severity?.verdict !== 'harm cannot be seen');
  const sent = scores.filter(({ closed }) => closed !== null);
  const timeRows = (metric: string, seconds: readonly number[]): BenchResult[] =>
    seconds.length === 0 ? [] : [{ case: name, metric, unit: 's', ...spread(seconds) }];
  const among = {
    right: judged,
    'too low': judged,
    'too high': scores,
    'page without harm': scores,
    'harm cannot be seen': faults,
  };
  return [
    ...verdictRows(name, scores),
    ...enoughRows(name, scores),
    countRow(name, 'a message while nothing was wrong', scores, (one) => one.falseAlarms > 0),
    countRow(name, 'one problem', sent, (one) => one.problems === 1),
    ...SEVERITY_VERDICTS.map((verdict) =>
      countRow(name, `severity: ${verdict}`, among[verdict], (one) => one.severity?.verdict === verdict),
    ),
    countRow(name, 'later: right', sent, (one) => one.later.length === 0),
    ...MISTAKES.map((mistake) => countRow(name, `later: ${mistake}`, sent, (one) => one.later.includes(mistake))),
    countRow(name, 'never closed', sent, (one) => one.closed === 'never'),
    ...timeRows(
      'until a right cause',
      scores.flatMap(({ verdict, seconds }) => (verdict === 'right' ? (seconds ?? []) : [])),
    ),
    ...timeRows(
      'until a page that is due',
      scores.flatMap(({ severity }) => (severity?.verdict === 'right' ? (severity.pagedSeconds ?? []) : [])),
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
