/** This file answers `GET /cluster/performance/services`: the main figures of all services, for a list of them. */
import type { ServiceFigures, ServicesPerformance } from '@muster/contracts';
import { describeUncountedWork } from '@muster/report-texts';
import { type Member, sumBy } from '@muster/reports';
import { addSums, type Cell, createSums } from './cells.js';
import { computeFigures, roundFigure } from './figures.js';
import { UPTIME } from './history.js';
import { createChart, markStart, type PerformanceFacts, readTable } from './query.js';
import { floorTo, STEP_MS } from './time-series.js';

const CHARTED_MS = 900_000;
const RECENT_MS = 60_000;
const SERVICES_MAX = 200;

type Uptime = readonly (readonly [cell: Cell, slotUnixMs: number])[];

export function* performanceOfServices(facts: PerformanceFacts): Generator<void, ServicesPerformance> {
  const { history, members, nowUnixMs } = facts;
  const range = { fromUnixMs: floorTo(Math.max(0, nowUnixMs - CHARTED_MS), STEP_MS), untilUnixMs: nowUnixMs };
  const uptime: Uptime[number][] = [];
  yield* readTable(history.series, UPTIME, range, (cell, slotUnixMs) => uptime.push([cell, slotUnixMs]));
  const all = [...Map.groupBy(members, ({ service }) => service)].sort(([a], [b]) => (a < b ? -1 : 1));
  const services: ServiceFigures[] = [];
  for (const [name, own] of all.slice(0, SERVICES_MAX)) {
    const figures = yield* measureService(name, own, uptime, facts);
    if (figures !== undefined) services.push(figures);
  }
  return { services, omittedCount: Math.max(0, all.length - SERVICES_MAX) };
}

function* measureService(
  name: string,
  members: readonly Member[],
  uptime: Uptime,
  { history: { series }, reports, nowUnixMs }: PerformanceFacts,
): Generator<void, ServiceFigures | undefined> {
  const key = `service/${name}`;
  const chart = createChart(series, key, { fromUnixMs: Math.max(0, nowUnixMs - CHARTED_MS), untilUnixMs: nowUnixMs });
  for (const [cell, slotUnixMs] of uptime) chart.addUptime(cell, slotUnixMs);
  const [recent, recentFromUnixMs] = [createSums(), floorTo(nowUnixMs - RECENT_MS, STEP_MS)];
  let firstWorkUnixMs = Infinity;
  yield* readTable(series, key, chart, (cell, slotUnixMs) => {
    if (cell.sample !== undefined) return;
    chart.add(cell, slotUnixMs);
    firstWorkUnixMs = Math.min(firstWorkUnixMs, cell.fromUnixMs);
    if (slotUnixMs >= recentFromUnixMs) addSums(recent, cell);
  });
  const uncounted = describeUncountedWork(members, reports);
  if (firstWorkUnixMs === Infinity && !uncounted) return undefined;
  markStart(series, key, chart, firstWorkUnixMs);
  const { perSecond, failedShare } = chart.buildLines(nowUnixMs, false);
  // Complete steps give the better rate, because the work of the last seconds has not been reported yet.
  const rates = perSecond.slice(-1 - Math.ceil(RECENT_MS / chart.stepMs)).filter((rate) => rate !== null);
  const seconds = chart.countObservedSeconds(Math.max(recentFromUnixMs, firstWorkUnixMs));
  const rate = rates.some(Boolean) ? sumBy(rates, Number) / rates.length : recent.count / Math.max(1, seconds);
  return {
    name,
    recent: { ...computeFigures(recent), perSecond: roundFigure(rate) },
    fromUnixMs: chart.fromUnixMs,
    stepMs: chart.stepMs,
    lines: { perSecond, failedShare },
    ...(uncounted && { uncounted }),
  };
}
