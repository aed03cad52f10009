/** A judged row as lines for people, and as the rows of a report. */
import type { BenchResult } from '../../report.js';
import { formatWindow } from '../score/harm.js';
import type { Message, Sent } from '../score/messages.js';
import type { PlayedRow } from './play-row.js';
import { type Comparison, type FaultScore, LATE_SECONDS, type Result, sentIn } from './score-row.js';

const METRICS: Record<Exclude<Comparison, 'not counted'>, string> = {
  'as from calm': 'reported and paged as from calm',
  silent: 'silent, though reported from calm',
  'no page': 'reported without the page that it gets from calm',
  'late page': `paged over ${LATE_SECONDS} s later than from calm`,
  'page still open': 'a page for the same fault was still open',
};

export function formatResult({ verdict, seconds, pagedSeconds, severity, title }: Result): string {
  if (seconds === null) return verdict;
  const page = pagedSeconds === null ? 'no page' : `paged after ${pagedSeconds} s`;
  return `${verdict} after ${seconds} s; ${page}; severity: ${severity}; "${title}"`;
}

function formatSent(sent: Sent, beganUnixMs: number): string {
  const { atUnixMs, change, severity, key, title, returns } = sent;
  const what = 'improved' in sent && sent.improved === true ? 'improved' : change;
  const seconds = Math.round((atUnixMs - beganUnixMs) / 1000);
  return `${seconds} s: ${what}, ${severity} (${key}): ${title}${returns ? ' [comes and goes]' : ''}`;
}

/** `saved`: the scores of the live play, which are shown where they differ. */
export function formatRow(
  { faults, leftOut }: PlayedRow,
  messages: readonly Message[],
  scores: readonly FaultScore[],
  saved: readonly FaultScore[] = scores,
): string[] {
  const all = sentIn(messages);
  const lines = faults.flatMap(({ truth, during, invalid }, at) => {
    const { beganUnixMs, repairedUnixMs } = truth;
    const { name, comparison, inRow, fromCalm, joinedWith } = scores[at]!;
    const old = saved[at]!;
    const hasChanged = old.comparison !== comparison || old.inRow.verdict !== inRow.verdict;
    const nextUnixMs = faults[at + 1]?.truth.beganUnixMs ?? Infinity;
    const sent = all.filter(({ atUnixMs }) => atUnixMs >= beganUnixMs && atUnixMs < nextUnixMs);
    const previous = faults[at - 1]?.truth;
    const gap =
      previous && `, ${Math.round((beganUnixMs - previous.repairedUnixMs) / 1000)} s after the last repair began`;
    const facts: (readonly [string, string])[] = [
      ['began', `${new Date(beganUnixMs).toISOString()}${gap ?? ''}`],
      invalid === null ? ['harm', `as stated: ${formatWindow(during)}`] : ['invalid', invalid],
      ['in a row', formatResult(inRow)],
      ['from calm', formatResult(fromCalm)],
      ...(hasChanged ? [['was', `${old.comparison}: ${formatResult(old.inRow)}`] as const] : []),
      ...(joinedWith === null ? [] : [['joined', `with ${joinedWith}`] as const]),
      ...sent.map(
        (problem) =>
          [problem.atUnixMs <= repairedUnixMs ? 'during' : 'after', formatSent(problem, beganUnixMs)] as const,
      ),
    ];
    return [`${name}: ${comparison}`, ...facts.map(([label, text]) => `  ${label.padEnd(10)} ${text}`)];
  });
  return [...lines, ...leftOut.map(({ name, reason }) => `${name}: left out, because ${reason}`)];
}

export function countScores(name: string, scores: readonly FaultScore[]): BenchResult[] {
  const counted = scores.filter(({ comparison }) => comparison !== 'not counted');
  const count = (metric: string, holds: (score: FaultScore) => boolean, among = counted): BenchResult => ({
    case: name,
    metric,
    unit: 'of n faults',
    n: among.length,
    value: among.filter(holds).length,
  });
  return [
    count('does not count', ({ comparison }) => comparison === 'not counted', [...scores]),
    ...Object.entries(METRICS).map(([kind, metric]) => count(metric, ({ comparison }) => comparison === kind)),
    ...(['right', 'symptom only', 'wrong'] as const).flatMap((verdict) => [
      count(`cause: ${verdict}`, ({ inRow }) => inRow.verdict === verdict),
      { ...count(`cause: ${verdict}`, ({ fromCalm }) => fromCalm.verdict === verdict), peer: 'from calm' },
    ]),
    count('joined with an earlier fault', ({ joinedWith }) => joinedWith !== null),
  ];
}
