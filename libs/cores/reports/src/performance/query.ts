/** Answers `GET /cluster/performance`. It yields after each slot, so that its shell can let other work run. */
import type { ErrorKind, Performance, PerformanceRow } from '@muster/contracts';
import { type Member, targetNameOf } from '../addresses.js';
import { WINDOW_MS } from '../failing.js';
import { OTHER_TARGETS } from '../outcomes/service-outcomes.js';
import { SLOW_WINDOW } from '../policy.js';
import type { ReportsView } from '../view.js';
import { resolver } from '../targets.js';
import { addSums, type Cell, noSums, type Sums } from './cells.js';
import { Chart } from './chart.js';
import { type Measured, type Named, rowOf, worstFirst } from './figures.js';
import { callsTableOf, type PerformanceHistory, UNKNOWN_PATHS, UPTIME } from './history.js';
import { operationRowsOf, operationsTableOf, waitingAt } from './operations.js';
import { comparisonOf } from './rollout.js';
import { DAY_MS, type Range, type TimeSeries } from './time-series.js';
import { unobservedOfDependency, unobservedOfService } from '../text/unobserved.js';

export interface PerformanceQuery extends Range {
  readonly key: string;
  /** The name of the one row to chart. */
  readonly row?: string | undefined;
}

export interface PerformanceFacts {
  readonly history: PerformanceHistory;
  readonly members: readonly Member[];
  readonly reports: ReportsView;
  readonly nowUnixMs: number;
}

interface Part extends Measured {
  readonly named: Named;
}

const ROWS_MAX = 500;
const HOUR_MS = 3_600_000;

/** At most a day. Hours before the first figures are left out, because they would only make the steps coarser. */
function rangeOf(series: TimeSeries, { fromUnixMs, untilUnixMs }: Range): Range {
  const starts = series.slots(UPTIME, { fromUnixMs: 0, untilUnixMs }).map(({ atUnixMs }) => atUnixMs);
  const firstUnixMs = Math.max(untilUnixMs - DAY_MS, Math.min(untilUnixMs - HOUR_MS, ...starts));
  return { fromUnixMs: Math.min(untilUnixMs, Math.max(fromUnixMs, firstUnixMs)), untilUnixMs };
}

/** By name. `onCell` also gets the cells that arrived after the range, and reach back into it. */
function* sumsOf(
  series: TimeSeries,
  table: string,
  range: Range,
  onCell?: (cell: Cell, atUnixMs: number) => void,
): Generator<void, Map<string, Sums>> {
  const sums = new Map<string, Sums>();
  const { fromUnixMs, untilUnixMs } = range;
  for (const slot of series.slots(table, { fromUnixMs, untilUnixMs: untilUnixMs + SLOW_WINDOW.ms })) {
    for (const cell of series.cellsOf(slot)) {
      onCell?.(cell, slot.atUnixMs);
      if (slot.atUnixMs < untilUnixMs && cell.sample === undefined)
        sums.set(cell.name, addSums(sums.get(cell.name) ?? noSums(), cell));
    }
    yield;
  }
  return sums;
}

export function* performanceOf(query: PerformanceQuery, facts: PerformanceFacts): Generator<void, Performance> {
  const [{ key, row }, { history, members, reports, nowUnixMs }] = [query, facts];
  const { series } = history;
  const [isService, subject] = [key.startsWith('service/'), key.slice(key.indexOf('/') + 1)];
  const untilUnixMs = Math.min(nowUnixMs, query.untilUnixMs);
  const range = rangeOf(series, { fromUnixMs: query.fromUnixMs, untilUnixMs });
  const stepsMs = [UPTIME, key].flatMap((table) => series.slots(table, range)).map(({ stepMs }) => stepMs);
  const chart = new Chart(range, Math.max(0, ...stepsMs));
  const seen = { fromUnixMs: Infinity, name: '', waiting: new Map<string, number>() };
  yield* sumsOf(series, UPTIME, chart, (cell, atUnixMs) => chart.addUptime(cell, atUnixMs));
  const own = yield* sumsOf(series, key, chart, (cell, atUnixMs) => {
    seen.name ||= cell.name;
    if (cell.sample === undefined) seen.fromUnixMs = Math.min(seen.fromUnixMs, cell.fromUnixMs);
    const rowName = isService ? cell.name : (cell.name.split(' ')[0] ?? '');
    if (cell.sample && cell.sample.waiting > (seen.waiting.get(rowName) ?? 0) && atUnixMs < untilUnixMs)
      seen.waiting.set(rowName, cell.sample.waiting);
    if (rowName === (row ?? rowName)) chart.add(cell, atUnixMs);
  });
  const calls = isService ? yield* sumsOf(series, callsTableOf(subject), chart) : [];
  const { errors = [], rollouts = [] } = history.annotations.get(key) ?? {};
  const last = rollouts.findLast(({ atUnixMs }) => atUnixMs < untilUnixMs);

  const nameOf = namesAmong(facts, subject);
  const partOf = (named: Named, service: string, name: string, sums: Sums): Part => ({
    named,
    sums,
    usual: reports.baselines.get(service)?.series.get(name)?.usual,
  });
  const parts = Array.from(own, ([name, sums]) => {
    const [caller = '', url = ''] = name.split(' ');
    return isService
      ? partOf({ name }, subject, name, sums)
      : partOf({ key: `service/${caller}`, name: caller }, caller, url, sums);
  });
  const seconds = chart.secondsSince(own.size > 0 ? seen.fromUnixMs : 0);
  const rowsOf = (all: readonly Part[]): PerformanceRow[] =>
    Array.from(
      Map.groupBy(all, ({ named }) => named.name),
      ([name, some]) => rowOf(some[0]?.named ?? { name }, some, seconds, nameOf),
    )
      .sort(worstFirst)
      .slice(0, ROWS_MAX);
  const name = isService ? subject : targetNameOf(seen.name.split(' ')[1] ?? `tcp://${subject}`);
  const waiting = nowUnixMs - untilUnixMs < WINDOW_MS ? waitingAt(key, members, reports) : [];
  return {
    key,
    name,
    fromUnixMs: chart.fromUnixMs,
    untilUnixMs,
    stepMs: chart.stepMs,
    lines: chart.lines(nowUnixMs, !isService),
    total: rowOf(
      { name: row ?? name },
      parts.filter(({ named }) => named.name === (row ?? named.name)),
      seconds,
      nameOf,
    ),
    rows: rowsOf(parts).map((one) => ({ ...one, waiting: seen.waiting.get(one.name) })),
    calls: rowsOf(Array.from(calls, ([url, sums]) => partOf(nameOf(url), subject, url, sums))),
    ...operationRowsOf(yield* sumsOf(series, operationsTableOf(key), chart), waiting, seconds),
    errors: errorsIn(errors, chart),
    rollouts: rollouts.filter(({ atUnixMs }) => atUnixMs >= chart.fromUnixMs && atUnixMs < untilUnixMs),
    lastRollout: last === undefined ? null : yield* comparisonOf(series, key, last),
    unobserved: isService ? unobservedIn(subject, own, facts) : unobservedOfDependency(key, members, reports),
  };
}

const unobservedIn = (
  name: string,
  routes: ReadonlyMap<string, Sums>,
  { members, reports }: PerformanceFacts,
): string[] =>
  unobservedOfService(
    members.filter(({ service }) => service === name),
    reports,
    new Map([...routes].filter(([route]) => route !== UNKNOWN_PATHS)),
  );

const errorsIn = (errors: readonly ErrorKind[], { fromUnixMs, untilUnixMs }: Range): ErrorKind[] =>
  errors
    .filter((one) => one.lastUnixMs >= fromUnixMs && one.firstUnixMs <= untilUnixMs)
    .map((one) => ({ name: one.name, text: one.text, firstUnixMs: one.firstUnixMs, lastUnixMs: one.lastUnixMs }))
    .sort((a, b) => b.lastUnixMs - a.lastUnixMs);

function namesAmong({ members, reports }: PerformanceFacts, caller: string): (url: string) => Named {
  const resolve = resolver(members, reports, new Map());
  return (url) => {
    const target = resolve(url)?.target;
    const { isExternal } = reports.baselines.get(caller) ?? {};
    if (!target?.service && isExternal && (url === OTHER_TARGETS || isExternal(url)))
      return { name: 'external hosts', isExternal: true };
    return target === undefined ? { name: targetNameOf(url) } : { key: target.key, name: target.name };
  };
}
