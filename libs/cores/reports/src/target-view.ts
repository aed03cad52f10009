/** The targets as `GET /cluster/dependencies` gives them. */
import type { CallerFigures, CallTarget, ClusterDependencies } from '@muster/contracts';
import { emptyBuckets, percentileMs } from './durations.js';
import { sumOf } from './failing.js';
import type { ReportsView } from './view.js';
import { memberCountOf, servicesOf, worstOf } from './target-state.js';
import { formatFailure, headlineOf, summaryOf } from './text/targets.js';
import { type Calls, type Target, type TargetFacts, targetsOf } from './targets.js';

const LISTED_MAX = 500;

/** Each address keeps its row, because programs and metrics know it by that key. `aliases` is by key. */
export function dependenciesOf(facts: TargetFacts, aliases?: ReadonlyMap<string, string[]>): ClusterDependencies {
  const all = targetsOf(facts).filter(({ calls }) => calls.length > 0);
  const isFailing = ({ failing }: Target): number => Number(failing.length > 0);
  const listed = all
    .sort(
      (a, b) =>
        Number(a.isExternal) - Number(b.isExternal) || isFailing(b) - isFailing(a) || b.calls.length - a.calls.length,
    )
    .slice(0, LISTED_MAX)
    .sort((a, b) => isFailing(b) - isFailing(a) || (a.name < b.name ? -1 : 1));
  return {
    dependencies: listed
      .filter(({ service }) => service === null)
      .map((one) => ({
        ...viewOf(one, facts.reports),
        ...(aliases?.has(one.key) && { aliases: aliases.get(one.key) }),
      })),
    services: listed.filter(({ service }) => service !== null).map((one) => viewOf(one, facts.reports)),
    omittedCount: all.length - listed.length,
  };
}

function viewOf(target: Target, reports: ReportsView): CallTarget {
  const { key, name, calls, failing } = target;
  const isFailing = failing.length > 0;
  return {
    key,
    name,
    state: isFailing ? 'failing' : calls.some(({ n }) => n > 0) ? 'working' : 'idle',
    reason: isFailing ? `${headlineOf(target)}. ${summaryOf(target)}` : '',
    callers: [...Map.groupBy(calls, ({ from }) => from.service)]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([service, own]) => figuresOf(service, own, reports)),
    ...(target.isExternal && { externalOf: servicesOf(calls)[0] }),
  };
}

function figuresOf(service: string, calls: readonly Calls[], reports: ReportsView): CallerFigures {
  const count = sumOf(calls, ({ n }) => n);
  const mean = (field: 'ms' | 'poolMs'): number =>
    Math.round((10 * sumOf(calls, (one) => one.n * (one[field] ?? 0))) / Math.max(1, count)) / 10;
  const buckets = emptyBuckets();
  for (const { from, to, n } of calls) if (n > 0) reports.of(from)?.durations?.addRecent(to, buckets);
  const p95Ms = percentileMs(buckets, 0.95);
  const worst = worstOf(calls);
  return {
    service,
    memberCount: memberCountOf(calls),
    count,
    failed: sumOf(calls, ({ failures }) => failures?.failed),
    overdue: sumOf(calls, ({ overdue = 0, local }) => overdue + (local?.overdue ?? 0)),
    meanMs: mean('ms'),
    ...(p95Ms !== undefined && { p95Ms }),
    poolWaitMs: mean('poolMs'),
    error: worst === undefined ? '' : formatFailure(worst),
    ...(calls.every(({ to }) => to.startsWith('tcp:')) && { isUnobserved: true }),
  };
}
