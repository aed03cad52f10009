/** Turns an answer of `/cluster/performance` into plots and marks. Pure. */
import type { Performance, Problem } from '@muster/contracts';
import { formatFailedShare, formatMs, formatWorkRate } from '@muster/explain';
import { changeOf } from '../../data/changed-problem.js';
import { formatLatency, formatPercent, type Mark, type Plot, type PlotKind } from '../trend-plots.js';

/** A peak of so many times the usual would flatten everything else on a linear scale. */
const LOG_FROM_TIMES = 100;

/** Those that have readings. */
export function performancePlotsOf({ lines, total }: Performance): Plot[] {
  const { usual, perSecond } = total;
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
    duration('latency', 'Response time, median', 'p50Ms'),
    duration('tail', 'Response time, p95', 'p95Ms'),
    {
      kind: 'rate',
      title: 'Rate',
      values: lines.perSecond,
      format: formatWorkRate,
      topMin: 0.1,
      level: { value: perSecond, text: `on average ${formatWorkRate(perSecond)}` },
    },
    {
      kind: 'failed',
      title: 'Failures',
      values: lines.failedShare,
      format: formatPercent,
      topMin: 0.05,
      level: { value: total.failed / total.count, text: `on average ${formatFailedShare(total)}` },
    },
    {
      kind: 'parts',
      title: 'Where the mean time goes',
      values: total.parts.length > 0 ? lines.meanMs : [],
      ...time,
      layers,
    },
  ];
  return plots.filter(({ values }) => total.count > 0 && values.some((value) => value !== null));
}

/** The two plots that show the cause best. A server that hangs or a process that is gone shows only in the rate. */
export function leadPlotsOf(answer: Performance, { fault = '' }: Pick<Problem, 'fault'>): Plot[] {
  const plots = performancePlotsOf(answer);
  const kinds: PlotKind[] =
    fault === 'slow-traffic'
      ? ['rate', 'tail']
      : fault.startsWith('slow')
        ? ['parts', 'tail', 'latency']
        : answer.total.failed > 0
          ? ['failed', 'rate']
          : ['tail', 'rate'];
  return kinds.flatMap((kind) => plots.filter((one) => one.kind === kind)).slice(0, 2);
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
