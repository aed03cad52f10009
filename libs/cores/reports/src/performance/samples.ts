/**
 * The present, by the latest heartbeats. Histograms hold only what has ended, and those of calls come up to a minute
 * late, so by themselves they would show a server as healthy while it hangs.
 */
import { dependencyKeyOf } from '../addresses.js';
import { more } from '../baselines/totals.js';
import { sumOf } from '../failing.js';
import type { Report } from '../view.js';
import { addSamples, NO_SAMPLE, type Sample } from './cells.js';

interface PlacedSample {
  readonly table: string;
  readonly name: string;
  readonly sample: Sample;
}

/** Of the members of one service together. */
export function samplesOf(service: string, reports: readonly Report[]): PlacedSample[] {
  const all = reports.flatMap((report) => [...ofWork(service, report), ...ofCalls(service, report)]);
  return Array.from(Map.groupBy(all, ({ table, name }) => `${table} ${name}`).values(), (own) =>
    own.reduce((sum, one) => ({ ...sum, sample: addSamples(sum.sample, one.sample) })),
  );
}

const ofWork = (service: string, { waiting }: Report): PlacedSample[] =>
  waiting.map(({ route, n = 1, ms = 0 }) => ({
    table: `service/${service}`,
    name: route,
    sample: { ...NO_SAMPLE, times: 1, waiting: n, waitingMs: more(ms) },
  }));

const ofCalls = (service: string, report: Report): PlacedSample[] =>
  report.calls.flatMap(({ to, n, ms, old, overdue = 0, queued = 0, failures, local }) => {
    // Work that waits at a leaked pool has not reached the server.
    const work = local === undefined ? report.waiting.filter(({ via }) => via === to) : [];
    const waiting = Math.max(
      overdue,
      queued,
      sumOf(work, (one) => one.n ?? 1),
    );
    // The window still holds the quick calls from before the server stopped.
    const count = old && waiting > 0 && !failures?.failed ? 0 : n;
    const table = count + waiting === 0 || to.startsWith('tcp:') ? undefined : dependencyKeyOf(to);
    if (table === undefined) return [];
    const failed = Math.min(count, failures?.failed ?? 0);
    return {
      table,
      name: `${service} ${to}`,
      sample: { times: 1, count, failed, ms: more(count * ms), waiting, waitingMs: 0 },
    };
  });
