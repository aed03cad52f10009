/** Scores a simulated week: Muster's messages, and burn-rate alerts on the same traffic. */
import { explanationOf } from '@muster/problems';
import {
  type Alert,
  formatWeekTime,
  parseWeekTime,
  type Score,
  scoreOf,
  simulateWeek,
  type Week,
  type WeekOptions,
} from '@muster/simulation';
import { printLine, printProgress } from '../progress.js';
import { type BenchReport, type BenchResult, spread } from '../report.js';
import { measuredRates } from './measured-rates.js';

export interface WeekBenchOptions {
  readonly seed: number;
  readonly days: number;
  readonly step: number;
  readonly incidents: 'with' | 'without' | 'both';
  readonly data?: string;
  readonly verbose?: boolean;
  readonly explain?: readonly string[];
}

const OBJECTIVES = [99.9, 99];
const BUSY_PER_SECOND = 5;
const PAGE_SECONDS = 30;
const AFTERMATH_SECONDS = 300;

function rowsOf(name: string, { outcomes, noise }: Score): BenchResult[] {
  const count = <T>(metric: string, all: readonly T[], test: (one: T) => boolean): BenchResult => ({
    case: name,
    metric,
    unit: '',
    n: all.length,
    value: all.filter(test).length,
  });
  const spreadOf = (metric: string, unit: string, all: number[]): BenchResult[] =>
    all.length === 0 ? [] : [{ case: name, metric, unit, ...spread(all) }];
  const ofNoise = [
    count('pages for no incident', noise, ({ isPage, change }) => isPage && change !== 'reminder'),
    count('warnings for no incident', noise, ({ isPage, change }) => !isPage && change !== 'reminder'),
    count('reminders for no incident', noise, ({ change, isImprovement }) => change === 'reminder' && !isImprovement),
    count('improvements for no incident', noise, ({ isImprovement }) => isImprovement === true),
  ];
  if (outcomes.length === 0) return ofNoise;
  const busy = outcomes
    .filter((one) => one.incident.harm === 'outage' && one.harmedPerSecond >= BUSY_PER_SECOND)
    .map(({ pagedAfter }) => pagedAfter);
  return [
    ...ofNoise,
    count('silent incidents', outcomes, ({ sentAfter }) => sentAfter === Infinity),
    count('incidents that page', outcomes, ({ pagedAfter }) => pagedAfter < Infinity),
    count(`busy outages that page within ${PAGE_SECONDS} s`, busy, (seconds) => seconds <= PAGE_SECONDS),
    ...spreadOf('busy outages that page: after', 's', busy.filter(Number.isFinite)),
    ...spreadOf('problems per incident sent', '', outcomes.map(({ problemCount }) => problemCount).filter(Boolean)),
  ];
}

/** Names the events that may have caused a message. A change that lasts is named only until it has taken full effect. */
function eventsAt(events: Week['events'], at: number): string {
  const names = events
    .filter(({ from, until, effects }) => {
      const end = until < Infinity ? until : from + (effects?.[0]?.overSeconds ?? 0) + AFTERMATH_SECONDS;
      return from < at && at < end + AFTERMATH_SECONDS;
    })
    .map(({ name }) => name);
  return [...new Set(names)].join('; ') || 'no event';
}

function printDetails({ events, incidents, alerts }: Week): void {
  const { outcomes, noise } = scoreOf(incidents, alerts);
  const after = (seconds: number): string => (seconds === Infinity ? 'never' : `after ${seconds} s`);
  const describe = (alert: Alert): string => {
    const { at, change, isImprovement, isPage, keys, title, grounds = [] } = alert;
    const kind = `${isImprovement ? 'improved' : change} ${isPage ? 'page' : 'warning'}`;
    const head = `${formatWeekTime(at)} ${noise.includes(alert) ? 'NOISE' : '     '} ${kind} ${keys[0]}: ${title}`;
    return [`${head} [${eventsAt(events, at)}]`, ...(change === 'closed' ? [] : grounds)].join('\n                   ');
  };
  const lines = [
    ...alerts.map(describe),
    ...outcomes.map(
      ({ incident: { name, harm, from, until }, harmedPerSecond, sentAfter, pagedAfter, problemCount }) =>
        `${formatWeekTime(from)} INCIDENT ${name} (${harm}, ${until - from} s, harms ${harmedPerSecond.toFixed(1)}/s): ` +
        `sent ${after(sentAfter)}, paged ${after(pagedAfter)}, problems: ${problemCount}`,
    ),
  ];
  for (const line of lines.sort()) printLine(line);
}

/** Prints the stages of the first evaluation from each of those times on. */
function explainer(times: readonly number[]): NonNullable<WeekOptions['onStages']> {
  let left = times;
  return (stages, second) => {
    if (second % 3600 < 60) printProgress(`week: ${formatWeekTime(second)}`);
    if (left.every((one) => one > second)) return;
    left = left.filter((one) => one > second);
    for (const [stage, lines] of Object.entries(explanationOf(stages)))
      printLine([`${formatWeekTime(second)} ${stage}`, ...lines].join('\n  '));
  };
}

export function week({ seed, days, step, incidents, data, verbose, explain = [] }: WeekBenchOptions): BenchReport {
  if (days > 7) throw new Error(`--days must be at most 7, found ${days}`);
  if (step > 60) throw new Error(`--step must be at most 60, found ${step}`);
  const times = explain.map(parseWeekTime);
  const options = { seed, days, stepSeconds: step, rates: data === undefined ? undefined : measuredRates(data) };
  let steps = 0;
  const results = (incidents === 'both' ? ['without', 'with'] : [incidents]).flatMap((mode) => {
    const played = simulateWeek({ ...options, hasIncidents: mode === 'with', onStages: explainer(times) });
    steps += played.stepCount;
    if (verbose) printDetails(played);
    const rows = (rule: string, alerts: readonly Alert[]): BenchResult[] =>
      rowsOf(`${mode} incidents: ${rule}`, scoreOf(played.incidents, alerts));
    return [
      ...rows('Muster', played.alerts),
      ...OBJECTIVES.flatMap((percent) => rows(`burn rate, ${percent} %`, played.burnRate.alerts(percent / 100))),
    ];
  });
  const traffic = `simulated, with ${data === undefined ? 'generated' : 'measured'} rates`;
  return { bench: 'week', conditions: { traffic, seed, days, steps, 'longest step': `${step} s` }, results };
}
