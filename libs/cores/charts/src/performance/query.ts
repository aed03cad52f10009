/**
 * This file answers `GET /cluster/performance` for one service or dependency. Its generators yield after each stored
 * slot that they read, so that the caller can let other work run during a long query.
 */
import type { ErrorKind, Performance, PerformanceRow } from '@muster/contracts';
import { describeDependencyGaps, describeServiceGaps, describeUncountedWork } from '@muster/report-texts';
import {
  createResolver,
  formatTargetName,
  HISTOGRAM_ROUND_MS,
  type Member,
  OTHER_TARGETS,
  type ReportsView,
  WINDOW_MS,
} from '@muster/reports';
import { addSums, type Cell, createSums, type Sums } from './cells.js';
import { Chart } from './chart.js';
import { buildRow, compareWorstFirst, type Label, type LabelTarget, type Measured } from './figures.js';
import { nameCallsTable, type PerformanceHistory, UNKNOWN_PATHS, UPTIME } from './history.js';
import { buildOperationRows, listWaitingOperations, nameOperationsTable } from './operations.js';
import { compareVersions } from './rollout.js';
import { DAY_MS, type Range, type TimeSeries } from './time-series.js';

export interface PerformanceQuery extends Range {
  readonly key: string;
  /** If this is set, the chart shows only the row with this name, which is one route or one calling service. */
  readonly row?: string | undefined;
}

export interface PerformanceFacts {
  readonly history: PerformanceHistory;
  readonly members: readonly Member[];
  readonly reports: ReportsView;
  readonly nowUnixMs: number;
}

/** The subject is the service or dependency that a query asks about. */
interface Subject {
  readonly key: string;
  readonly isService: boolean;
  /** The id is the name of the service, or the `HOST:PORT` of the dependency. */
  readonly id: string;
}

/** Holds what was found in the table of the subject. */
interface SubjectFigures {
  readonly sumsByCellName: ReadonlyMap<string, Sums>;
  readonly firstWorkUnixMs: number;
  readonly firstCellName: string;
  readonly mostWaitingByRow: ReadonlyMap<string, number>;
}

/** A row of the page is built from all parts that have the same label. */
interface RowPart extends Measured {
  readonly label: Label;
}

const ROWS_MAX = 500;
const HOUR_MS = 3_600_000;

export function* performanceOf(query: PerformanceQuery, facts: PerformanceFacts): Generator<void, Performance> {
  const { key, row } = query;
  const { history, members, reports, nowUnixMs } = facts;
  const { series } = history;
  const subject = { key, isService: key.startsWith('service/'), id: key.slice(key.indexOf('/') + 1) };
  const untilUnixMs = Math.min(nowUnixMs, query.untilUnixMs);
  const chart = createChart(series, key, { fromUnixMs: query.fromUnixMs, untilUnixMs });
  yield* readTable(series, UPTIME, chart, (cell, slotUnixMs) => chart.addUptime(cell, slotUnixMs));
  const figures = yield* readSubject(series, subject, chart, row);
  if (subject.isService) markStart(series, key, chart, figures.firstWorkUnixMs);
  const sumsByUrl = subject.isService ? yield* readTable(series, nameCallsTable(subject.id), chart) : [];
  const { errors = [], rollouts = [] } = history.annotations.get(key) ?? {};
  const lastRollout = rollouts.findLast(({ atUnixMs }) => atUnixMs < untilUnixMs);

  const labelTarget = createTargetLabeler(facts, subject.id);
  const parts = listRowParts(subject, figures, reports);
  const chartedParts = row === undefined ? parts : parts.filter(({ label }) => label.name === row);
  const callParts = Array.from(sumsByUrl, ([url, sums]) => ({
    label: labelTarget(url),
    sums,
    usual: findUsual(reports, subject.id, url),
  }));
  const seconds = chart.countObservedSeconds(figures.sumsByCellName.size > 0 ? figures.firstWorkUnixMs : 0);
  const name = nameSubject(subject, figures);
  const reachesPresent = nowUnixMs - untilUnixMs < WINDOW_MS;
  const waitingOperations = reachesPresent ? listWaitingOperations(key, members, reports) : [];
  return {
    key,
    name,
    fromUnixMs: chart.fromUnixMs,
    untilUnixMs,
    stepMs: chart.stepMs,
    lines: chart.buildLines(nowUnixMs, !subject.isService),
    total: buildRow({ name: row ?? name }, chartedParts, seconds, labelTarget),
    rows: buildRows(parts, seconds, labelTarget).map((built) => ({
      ...built,
      waiting: figures.mostWaitingByRow.get(built.name),
    })),
    calls: buildRows(callParts, seconds, labelTarget),
    ...buildOperationRows(yield* readTable(series, nameOperationsTable(key), chart), waitingOperations, seconds),
    ...(subject.isService && reachesPresent && listJobs(subject.id, facts)),
    errors: listErrorsInRange(errors, chart),
    rollouts: rollouts.filter(({ atUnixMs }) => atUnixMs >= chart.fromUnixMs && atUnixMs < untilUnixMs),
    lastRollout: lastRollout === undefined ? null : yield* compareVersions(series, key, lastRollout),
    ...describeGaps(subject, figures, facts),
  };
}

function listJobs(service: string, { reports }: PerformanceFacts): Pick<Performance, 'jobs'> {
  const baselines = reports.baselines.get(service);
  const jobs = baselines === undefined ? [] : [...baselines.jobs.list(), ...baselines.programs.list()];
  jobs.sort((a, b) => Number(b.isMissed) - Number(a.isMissed) || a.name.localeCompare(b.name));
  return jobs.length === 0 ? {} : { jobs };
}

export function createChart(series: TimeSeries, key: string, requested: Range): Chart {
  const range = limitRange(series, requested);
  const slots = [UPTIME, key].flatMap((table) => series.slots(table, range));
  return new Chart(range, Math.max(0, ...slots.map(({ stepMs }) => stepMs)));
}

/** A service without earlier figures is new. The time before its first work is no time without traffic. */
export function markStart(series: TimeSeries, key: string, chart: Chart, firstWorkUnixMs: number): void {
  const isNew = series.slots(key, { fromUnixMs: 0, untilUnixMs: chart.fromUnixMs }).length === 0;
  if (isNew && firstWorkUnixMs !== Infinity) chart.startAt(firstWorkUnixMs);
}

/**
 * Limits a range to one day. Beyond the last hour, time before the first recorded figures is cut off too, because that
 * empty time would only make the steps of the chart coarser.
 */
function limitRange(series: TimeSeries, { fromUnixMs, untilUnixMs }: Range): Range {
  const slotStarts = series.slots(UPTIME, { fromUnixMs: 0, untilUnixMs }).map(({ atUnixMs }) => atUnixMs);
  const earliestUnixMs = Math.max(untilUnixMs - DAY_MS, Math.min(untilUnixMs - HOUR_MS, ...slotStarts));
  return { fromUnixMs: Math.min(untilUnixMs, Math.max(fromUnixMs, earliestUnixMs)), untilUnixMs };
}

/**
 * Adds up the cells of a table within the range, by the name of the cell. `onCell` is called for each cell. It is
 * also called for cells that arrived up to a minute after the range, because the requests in those cells may have
 * ended within the range.
 */
export function* readTable(
  series: TimeSeries,
  table: string,
  { fromUnixMs, untilUnixMs }: Range,
  onCell?: (cell: Cell, slotUnixMs: number) => void,
): Generator<void, Map<string, Sums>> {
  const sumsByName = new Map<string, Sums>();
  for (const slot of series.slots(table, { fromUnixMs, untilUnixMs: untilUnixMs + HISTOGRAM_ROUND_MS })) {
    const isInRange = slot.atUnixMs < untilUnixMs;
    for (const cell of series.cellsOf(slot)) {
      onCell?.(cell, slot.atUnixMs);
      if (!isInRange || cell.sample !== undefined) continue;
      sumsByName.set(cell.name, addSums(sumsByName.get(cell.name) ?? createSums(), cell));
    }
    yield;
  }
  return sumsByName;
}

/**
 * Reads the table of the subject, and adds its cells to the chart. If `chartedRow` is set, only that row is charted.
 */
function* readSubject(
  series: TimeSeries,
  { key, isService }: Subject,
  chart: Chart,
  chartedRow: string | undefined,
): Generator<void, SubjectFigures> {
  let firstWorkUnixMs = Infinity;
  let firstCellName = '';
  const mostWaitingByRow = new Map<string, number>();
  const sumsByCellName = yield* readTable(series, key, chart, (cell, slotUnixMs) => {
    const rowName = isService ? cell.name : parseDependencyCellName(cell.name).caller;
    firstCellName ||= cell.name;
    if (cell.sample === undefined) firstWorkUnixMs = Math.min(firstWorkUnixMs, cell.fromUnixMs);
    const waiting = slotUnixMs < chart.untilUnixMs ? (cell.sample?.waiting ?? 0) : 0;
    if (waiting > (mostWaitingByRow.get(rowName) ?? 0)) mostWaitingByRow.set(rowName, waiting);
    if (chartedRow === undefined || rowName === chartedRow) chart.add(cell, slotUnixMs);
  });
  return { sumsByCellName, firstWorkUnixMs, firstCellName, mostWaitingByRow };
}

/** In the table of a dependency, the name of a cell is the calling service, followed by a space and the called URL. */
function parseDependencyCellName(cellName: string): { caller: string; url: string | undefined } {
  const [caller = '', url] = cellName.split(' ');
  return { caller, url };
}

function nameSubject({ isService, id }: Subject, { firstCellName }: SubjectFigures): string {
  return isService ? id : formatTargetName(parseDependencyCellName(firstCellName).url ?? `tcp://${id}`);
}

const findUsual = ({ baselines }: ReportsView, service: string, seriesName: string): Measured['usual'] =>
  baselines.get(service)?.series.get(seriesName)?.usual;

/**
 * Labels the figures of the subject. A service gets one row per route, and a dependency gets one
 * row per calling service.
 */
function listRowParts({ isService, id }: Subject, figures: SubjectFigures, reports: ReportsView): RowPart[] {
  return Array.from(figures.sumsByCellName, ([cellName, sums]) => {
    if (isService) return { label: { name: cellName }, sums, usual: findUsual(reports, id, cellName) };
    const { caller, url = '' } = parseDependencyCellName(cellName);
    return { label: { key: `service/${caller}`, name: caller }, sums, usual: findUsual(reports, caller, url) };
  });
}

function buildRows(parts: readonly RowPart[], seconds: number, labelTarget: LabelTarget): PerformanceRow[] {
  return [...Map.groupBy(parts, ({ label }) => label.name)]
    .map(([name, rowParts]) => buildRow(rowParts[0]?.label ?? { name }, rowParts, seconds, labelTarget))
    .sort(compareWorstFirst)
    .slice(0, ROWS_MAX);
}

function describeGaps(
  subject: Subject,
  figures: SubjectFigures,
  { members, reports }: PerformanceFacts,
): Pick<Performance, 'unobserved' | 'uncounted'> {
  if (!subject.isService) return { unobserved: describeDependencyGaps(subject.key, members, reports) };
  const serviceMembers = members.filter(({ service }) => service === subject.id);
  const routes = new Map([...figures.sumsByCellName].filter(([route]) => route !== UNKNOWN_PATHS));
  const uncounted = describeUncountedWork(serviceMembers, reports);
  return { unobserved: describeServiceGaps(serviceMembers, reports, routes), ...(uncounted && { uncounted }) };
}

const listErrorsInRange = (errors: readonly ErrorKind[], { fromUnixMs, untilUnixMs }: Range): ErrorKind[] =>
  errors
    .filter(({ firstUnixMs, lastUnixMs }) => lastUnixMs >= fromUnixMs && firstUnixMs <= untilUnixMs)
    .map(({ name, text, firstUnixMs, lastUnixMs }) => ({ name, text, firstUnixMs, lastUnixMs }))
    .sort((a, b) => b.lastUnixMs - a.lastUnixMs);

/** Returns a function that labels the URLs that the service `caller` calls. All its external hosts share one label. */
function createTargetLabeler({ members, reports }: PerformanceFacts, caller: string): LabelTarget {
  const resolve = createResolver(members, reports, new Map());
  return (url) => {
    const target = resolve(url)?.target;
    const isExternal = reports.baselines.get(caller)?.isExternal;
    const isExternalHost = !target?.service && isExternal !== undefined && (url === OTHER_TARGETS || isExternal(url));
    if (isExternalHost) return { name: 'external hosts', isExternal: true };
    return target === undefined ? { name: formatTargetName(url) } : { key: target.key, name: target.name };
  };
}
