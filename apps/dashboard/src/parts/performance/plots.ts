/** Turns an answer of `/cluster/performance` into plots and marks. Pure. */
import type { Performance, Problem } from '@muster/contracts';
import { formatFailedShare, formatMs, formatNumber, formatWorkRate } from '@muster/explain';
import { changeOf } from '../../data/changed-problem.js';
import { formatLatency, formatPercent, type Mark, type Plot, type PlotKind } from '../trend-plots.js';

/** A peak of so many times the usual would flatten everything else on a linear scale. */
const LOG_FROM_TIMES = 100;
const NOISE_MS = 50;

const isOfCalls = ({ key }: Performance): boolean => key.startsWith('dependency/');

const FIGURES_KEPT_MS = 86_400_000;

/** Coordinators keep a day of figures. Only the record of a problem has older ones. */
export const hasExpired = ({ untilUnixMs }: Performance, nowUnixMs: number): boolean =>
  nowUnixMs - untilUnixMs > FIGURES_KEPT_MS;

export const hasFigures = ({ total, lines }: Performance): boolean =>
  total.count > 0 || lines.waiting !== undefined || lines.meanMs.some((ms) => ms !== null);

/** Those that have readings. */
export function performancePlotsOf(answer: Performance): Plot[] {
  const { lines, total } = answer;
  const { usual } = total;
  // The totals include the latest steps, which the lines still lack, so an average of them could exceed the line.
  const rates = lines.perSecond.filter((rate) => rate !== null);
  const perSecond = rates.reduce((sum, rate) => sum + rate, 0) / rates.length;
  const isShareDrawn = lines.failedShare.some((share) => share !== null && share >= total.failed / total.count);
  const time = { format: formatMs, formatTop: formatLatency, topMin: 2 };
  const layers = [
    { name: 'calls', values: lines.callsMs },
    { name: 'pool', values: lines.poolMs },
    { name: 'event loop', values: lines.eventLoopMs },
    { name: 'unobserved', values: lines.otherMs },
  ];
  const isLog = lines.p95Ms.some((ms) => (ms ?? 0) > LOG_FROM_TIMES * Math.max(1, usual?.p95Ms ?? Infinity));
  const duration = (kind: PlotKind, title: string, field: 'p50Ms' | 'p95Ms'): Plot => ({
    kind,
    title,
    values: lines[field],
    isLog,
    ...time,
    ...(usual && { level: { value: usual[field], text: `usually ${formatMs(usual[field])}` } }),
  });
  const plots: Plot[] = [
    ...waitingPlotsOf(answer),
    // The percentiles of calls arrive up to a minute late, and their mean at once.
    isOfCalls(answer)
      ? { kind: 'mean', title: 'Mean time', values: lines.meanMs, isLog, ...time }
      : duration('latency', 'Median time', 'p50Ms'),
    duration('tail', 'p95 time', 'p95Ms'),
    {
      kind: 'rate',
      title: 'Rate',
      values: lines.perSecond,
      format: formatWorkRate,
      topMin: 0.1,
      ...(total.count > 0 && { level: { value: perSecond, text: `on average ${formatWorkRate(perSecond)}` } }),
    },
    {
      kind: 'failed',
      title: lines.unknownShare ? 'Failures seen' : 'Failures',
      emptyText: lines.unknownShare ? 'no outcome seen' : 'none finished',
      values: lines.failedShare,
      format: formatPercent,
      topMin: 0.05,
      // The totals of calls may not have the latest failures yet.
      ...(!isOfCalls(answer) &&
        lines.unknownShare === undefined &&
        isShareDrawn && {
          level: { value: total.failed / total.count, text: `on average ${formatFailedShare(total)}` },
        }),
    },
    {
      kind: 'unknown',
      title: 'Unknown outcomes',
      values: lines.unknownShare ?? [],
      format: formatPercent,
      topMin: 0.05,
    },
    ...statusPlotsOf(answer),
    {
      kind: 'parts',
      title: 'Mean time, by part',
      values: total.parts.length > 0 ? lines.meanMs : [],
      ...time,
      layers,
    },
  ];
  return plots.filter(({ values }) => hasFigures(answer) && values.some((value) => value !== null));
}

function waitingPlotsOf(answer: Performance): Plot[] {
  const { waiting: values, waitingMs = [] } = answer.lines;
  const title = isOfCalls(answer) ? 'Calls still waiting' : 'Work waiting, not yet failed';
  const detail = (step: number): string => (waitingMs[step] ? `oldest ${formatMs(waitingMs[step])}` : '');
  return values === undefined ? [] : [{ kind: 'waiting', title, values, format: formatNumber, topMin: 5, detail }];
}

function statusPlotsOf({ lines }: Performance): Plot[] {
  if ((lines.refusedShare ?? lines.redirectedShare) === undefined) return [];
  const none = lines.failedShare.map((share) => share && 0);
  const { refusedShare = none, redirectedShare = none } = lines;
  const values = refusedShare.map((share, step) =>
    share === null ? null : Math.min(1, share + (redirectedShare[step] ?? 0)),
  );
  const layers = [
    { name: 'redirected (3xx)', values: redirectedShare },
    { name: 'refused (4xx)', values: refusedShare },
  ];
  return [{ kind: 'statuses', title: '4xx and 3xx responses', values, format: formatPercent, topMin: 0.05, layers }];
}

/** Up to two plots that show the problem. A line that looks healthy would contradict it, so most must have risen. */
export function leadPlotsOf(
  answer: Performance,
  { fault = '', openedAtUnixMs, downCount }: Pick<Problem, 'fault' | 'openedAtUnixMs' | 'downCount'>,
): Plot[] {
  // An average over the time before and during the problem would be a second, lower figure for the same failure.
  const plots = performancePlotsOf(answer).map((plot) =>
    plot.kind === 'failed' ? { ...plot, level: undefined } : plot,
  );
  // A problem opens some seconds after its first signs.
  const step = Math.max(0, Math.floor((openedAtUnixMs - answer.fromUnixMs) / answer.stepMs) - 1);
  const all = (...kinds: PlotKind[]): Plot[] => kinds.flatMap((kind) => plots.filter((one) => one.kind === kind));
  const risen = (...kinds: PlotKind[]): Plot[] => all(...kinds).filter((one) => hasRisen(one, step));
  if (fault === 'no-traffic') return all('rate');
  // Lost members report no failures, so those of their service are its usual ones unless they have risen.
  if (downCount !== undefined && !isOfCalls(answer)) return [...all('rate'), ...risen('failed')];
  if (fault === 'rejected') return all('statuses', 'rate');
  if (fault === 'slow-traffic') return all('rate', 'tail');
  if (fault.startsWith('slow'))
    return isOfCalls(answer) ? all('mean', 'rate') : all('parts', 'tail', 'latency').slice(0, 2);
  const chosen = [
    ...risen('waiting'),
    ...(fault === 'pool' ? risen('parts') : []),
    ...risen('failed', 'statuses', 'mean'),
    ...all('failed').filter(({ values }) => values.slice(step).some(Boolean)),
    ...all('rate'),
  ];
  return [...new Set(chosen)].slice(0, 2);
}

/** The failures of a caller, on the steps of another chart. Empty if it had none. */
export function callerPlotsOf(
  caller: Performance,
  { fromUnixMs, untilUnixMs, stepMs }: Pick<Performance, 'fromUnixMs' | 'untilUnixMs' | 'stepMs'>,
): Plot[] {
  const values = Array.from(
    { length: Math.ceil((untilUnixMs - fromUnixMs) / stepMs) },
    (_, step) =>
      caller.lines.failedShare[Math.floor((fromUnixMs + step * stepMs - caller.fromUnixMs) / caller.stepMs)] ?? null,
  );
  const plot: Plot = {
    kind: 'failed',
    title: `Failures of ${caller.name}`,
    values,
    format: formatPercent,
    topMin: 0.05,
  };
  return values.some(Boolean) ? [plot] : [];
}

/** From that step on, it reaches twice its earlier median, and more than noise. */
function hasRisen({ kind, values, topMin }: Plot, step: number): boolean {
  const before = values
    .slice(0, step)
    .filter((one) => one !== null)
    .sort((a, b) => a - b);
  const noise = kind === 'waiting' ? 0 : kind === 'mean' || kind === 'parts' ? NOISE_MS : topMin;
  return values.slice(step).some((one) => (one ?? 0) > noise + 2 * (before[Math.floor((before.length - 1) / 2)] ?? 0));
}

/**
 * The minutes that an answer covers. It begins at a whole step, and so may cover a little more than was requested. It
 * covers less if nothing that old is recorded.
 */
export function coveredMinutesOf({ fromUnixMs, untilUnixMs, stepMs }: Performance, requested: number): number {
  const coveredMs = untilUnixMs - fromUnixMs;
  return Math.abs(coveredMs - 60_000 * requested) <= stepMs ? requested : Math.floor(coveredMs / 60_000);
}

export function performanceMarksOf(
  { fromUnixMs, untilUnixMs, stepMs, rollouts }: Performance,
  problems: readonly Problem[],
): Mark[] {
  const stepOf = (unixMs: number): number =>
    Math.max(0, Math.floor((Math.min(unixMs, untilUnixMs - 1) - fromUnixMs) / stepMs));
  const at = (atUnixMs: number): Pick<Mark, 'step' | 'atUnixMs'> => ({ atUnixMs, step: stepOf(atUnixMs) });
  const period = (beginUnixMs: number, endUnixMs: number, mark: Pick<Mark, 'state' | 'text'>): Mark[] =>
    endUnixMs < fromUnixMs || beginUnixMs > untilUnixMs
      ? []
      : [{ ...at(beginUnixMs), lastStep: stepOf(endUnixMs), ...mark }];
  return [
    ...rollouts.map(({ atUnixMs, version }): Mark => ({
      ...at(atUnixMs),
      state: 'joining',
      label: version,
      text: `Rollout of ${version}`,
    })),
    ...problems.flatMap((problem) => {
      const { openedAtUnixMs, closedAtUnixMs = untilUnixMs, severity, title } = problem;
      const change = changeOf(problem);
      const state = severity === 'critical' ? 'down' : 'degraded';
      return [
        ...(change ? period(openedAtUnixMs, change.atUnixMs, { state: 'left', text: change.firstTitle }) : []),
        ...period(change?.atUnixMs ?? openedAtUnixMs, closedAtUnixMs, { state, text: title }),
      ];
    }),
  ].toSorted((a, b) => a.atUnixMs - b.atUnixMs);
}
