/**
 * This file samples the current calls and the waiting requests, messages and jobs from the latest heartbeats. Charts
 * need these samples because histograms hold only what has ended, and the histograms of calls arrive up to a minute
 * late. With histograms alone, a server that hangs would look healthy.
 */
import type { CallReport } from '@muster/contracts';
import { buildDependencyKey, computeIncrease, type Report, sumBy } from '@muster/reports';
import { addSamples, NO_SAMPLE, type Sample } from './cells.js';

interface PlacedSample {
  readonly table: string;
  readonly name: string;
  readonly sample: Sample;
}

/**
 * Takes one sample for each waiting route and each called dependency, added up over the given members of one service.
 */
export function takeSamples(service: string, reports: readonly Report[]): PlacedSample[] {
  const samples = reports.flatMap((report) => [
    ...sampleWaitingWork(service, report),
    ...report.calls.flatMap((call) => sampleCalls(service, call, report) ?? []),
  ]);
  const samplesByCell = Map.groupBy(samples, ({ table, name }) => `${table} ${name}`);
  return Array.from(samplesByCell.values(), (group) =>
    group.reduce((sum, { sample }) => ({ ...sum, sample: addSamples(sum.sample, sample) })),
  );
}

const sampleWaitingWork = (service: string, { waiting }: Report): PlacedSample[] =>
  waiting.map(({ route, n = 1, ms = 0 }) => ({
    table: `service/${service}`,
    name: route,
    sample: { ...NO_SAMPLE, times: 1, waiting: n, waitingMs: computeIncrease(ms) },
  }));

function sampleCalls(service: string, call: CallReport, report: Report): PlacedSample | undefined {
  const { to, n, ms, old, failures } = call;
  const waiting = countWaiting(call, report);
  // The server has stalled if some calls are waiting, and no call has ended in the last seconds or failed. The
  // completed calls that the report still counts are then ignored, because they ended before the stall.
  const hasStalled = old === true && waiting > 0 && !failures?.failed;
  const count = hasStalled ? 0 : n;
  if (count + waiting === 0 || to.startsWith('tcp:')) return undefined;
  const table = buildDependencyKey(to);
  if (table === undefined) return undefined;
  const failed = Math.min(count, failures?.failed ?? 0);
  return {
    table,
    name: `${service} ${to}`,
    sample: { times: 1, count, failed, ms: computeIncrease(count * ms), waiting, waitingMs: 0 },
  };
}

function countWaiting({ to, overdue = 0, queued = 0, local }: CallReport, report: Report): number {
  // Requests that wait at a connection pool with leaked connections do not count as waiting for the server, because
  // their calls never reached the server.
  const waitingWork = local === undefined ? report.waiting.filter(({ via }) => via === to) : [];
  const waitingWorkCount = sumBy(waitingWork, ({ n = 1 }) => n);
  return Math.max(overdue, queued, waitingWorkCount);
}
