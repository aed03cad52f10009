/** Turns an answer of `/cluster/trends` into plots: values, scale, outline and marks. Pure. */
import type { ConsumptionState, Trends } from '@muster/contracts';
import { happened, formatCount, formatNumber, formatSeconds, formatShort, type State, stateOf } from '@muster/explain';

export type Values = readonly (number | null)[];
export type PlotKind =
  | 'failed'
  | 'errors'
  | 'latency'
  | 'score'
  | 'lag'
  | 'wait'
  | 'tail'
  | 'rate'
  | 'parts'
  | 'mean'
  | 'waiting'
  | 'statuses'
  | 'unknown';

export interface Plot {
  readonly kind: PlotKind;
  readonly title: string;
  readonly values: Values;
  readonly format: (value: number) => string;
  /** A shorter form for the axis. */
  readonly formatTop?: (value: number) => string;
  /** The scale reaches at least this far, so that noise does not fill the plot. */
  readonly topMin: number;
  /** The scale is logarithmic, and begins at 1. */
  readonly isLog?: boolean;
  /** A dashed line to compare with. */
  readonly level?: { readonly value: number; readonly text: string } | undefined;
  /** Parts that add up to the values, the lowest first. */
  readonly layers?: readonly { readonly name: string; readonly values: Values }[];
  /** For a step without a value. */
  readonly emptyText?: string;
  /** What stands behind the value of a step. */
  readonly detail?: (step: number) => string;
}

export interface Mark {
  readonly step: number;
  /** Written into the plot. */
  readonly label?: string;
  /** Of something that lasts. */
  readonly lastStep?: number;
  readonly state: State;
  readonly atUnixMs: number;
  readonly text: string;
}

/** A few failures among many requests must not read as 0%. */
export const formatPercent = (share: number): string => `${Number((share * 100).toPrecision(share < 0.1 ? 2 : 3))}%`;
const COMPACT = new Intl.NumberFormat('en-US', { notation: 'compact' });
export const formatLatency = (ms: number): string => (ms < 10 ? `${Number(ms.toFixed(1))} ms` : formatShort(ms));

/** The plots that have readings. The members' own error rate is left out while it is zero and request counts exist. */
export function plotsOf(trends: Trends, of: 'member' | 'service' | 'group'): Plot[] {
  const { score, errorRate, requests, failedRequests, latencyMs, groups } = trends;
  const plots: Plot[] = [];
  const add = (
    kind: PlotKind,
    title: string,
    values: Values | undefined,
    rest: Omit<Plot, 'kind' | 'title' | 'values'>,
  ): void => {
    if (values !== undefined) plots.push({ kind, title, values, ...rest });
  };
  const share = { format: formatPercent, topMin: 0.1 };
  add('score', of === 'service' ? 'Lowest health score' : 'Health score', score, { format: formatNumber, topMin: 100 });
  add(
    'failed',
    'Failed requests',
    requests?.map((count, step) => (count === null ? null : (failedRequests?.[step] ?? 0) / count)),
    {
      ...share,
      detail: (step) => `${formatNumber(failedRequests?.[step] ?? 0)} of ${formatNumber(requests?.[step] ?? 0)}`,
    },
  );
  add('latency', 'Peak latency', latencyMs, { format: formatLatency, topMin: 10 });
  if (requests === undefined || errorRate?.some(Boolean) === true)
    add('errors', of === 'service' ? 'Errors that members report' : 'Errors that it reports', errorRate, {
      ...share,
      // Work with an unknown outcome reports no error, so a zero does not mean that all went well.
      format: (value) => (value === 0 ? 'none seen' : formatPercent(value)),
      formatTop: formatPercent,
    });
  for (const { group, lagRecords, lagSeconds } of groups.slice(0, 4)) {
    const records = {
      format: (count: number) => formatCount(count, 'record'),
      formatTop: (count: number) => COMPACT.format(count),
      topMin: 10,
    };
    add('lag', of === 'group' ? 'Lag' : `Lag of ${group}`, lagRecords, records);
    if (of === 'group')
      add('wait', 'Wait of the oldest record', lagSeconds, {
        format: (s) => formatSeconds(s * 1000),
        formatTop: (s) => `${COMPACT.format(s)} s`,
        topMin: 10,
      });
  }
  return plots;
}

const GROUP_STATES: Partial<Record<ConsumptionState, State>> = {
  stuck: 'down',
  overtaken: 'degraded',
  'falling-behind': 'degraded',
  unowned: 'suspected',
  paused: 'out of rotation',
  'going-back': 'joining',
};

/** Oldest first. */
export function marksOf({ events, groups, fromUnixMs, stepMs, steps }: Trends): Mark[] {
  const mark = (atUnixMs: number, state: State, text: string): Mark => {
    const step = Math.min(steps - 1, Math.floor((atUnixMs - fromUnixMs) / stepMs));
    return { step, atUnixMs, state, text };
  };
  return [
    ...events.map((event) => {
      const state = stateOf({ status: event.to, marks: [] });
      const what = event.update === undefined ? `${event.nodeId} ${state}` : event.nodeId;
      return mark(
        event.atUnixMs,
        event.update === undefined ? state : 'out of rotation',
        `${what}: ${happened(event)}`,
      );
    }),
    ...groups.flatMap(({ group, changes }) =>
      changes.map(({ atUnixMs, state }) =>
        mark(atUnixMs, GROUP_STATES[state] ?? 'healthy', `group ${group}: ${state.replace('-', ' ')}`),
      ),
    ),
  ].toSorted((one, other) => one.atUnixMs - other.atUnixMs);
}

/** Two minutes. */
const SHOWN_STEPS_MIN = 12;

/** The first step to show: that of the first reading or mark. It is negative while the gateway is very young. */
export function firstStepOf(plots: readonly Plot[], marks: readonly Mark[], steps: number): number {
  const firsts = plots.map(({ values }) => values.findIndex((value) => value !== null));
  return Math.min(steps - SHOWN_STEPS_MIN, marks[0]?.step ?? steps, ...firsts);
}

/** From 0 at the bottom to 1 at the top. */
export const heightOf = ({ isLog }: Plot, value: number, top: number): number =>
  isLog ? Math.log(Math.max(1, value)) / Math.log(top) : value / top;

/** Paths in a box that is one unit wide for each value and 100 high. A gap interrupts both. */
export function outlineOf(values: Values, top: number): { readonly line: string; readonly area: string } {
  let [line, area, run, begin] = ['', '', '', 0];
  values.forEach((value, at) => {
    if (value === null) return;
    const y = Number((100 - (value / top) * 100).toFixed(1));
    if (run === '') [run, begin] = [`M${at} ${y}`, at];
    run += `L${at + 0.5} ${y}`;
    if ((values[at + 1] ?? null) !== null) return;
    line += `${run}H${at + 1}`;
    area += `${run}H${at + 1}V100H${begin}Z`;
    run = '';
  });
  return { line, area };
}
