/** This file builds the answer to `GET /cluster/dependencies`, which lists each target of calls with its callers. */
import type { CallerFigures, CallTarget, ClusterDependencies } from '@muster/contracts';
import {
  computePercentileMs,
  createBuckets,
  sumBy,
  countCallingMembers,
  listCallingServices,
  findCommonestFailure,
  type Calls,
  type Target,
  type TargetFacts,
  listCallTargets,
  type ReportsView,
} from '@muster/reports';
import { formatFailure, formatTargetHeadline, formatTargetSummary } from './targets.js';

const LISTED_MAX = 500;

/**
 * Lists the services and dependencies that members call. Each address gets its own row even if it is an alias
 * of another address, because programs and metrics rely on the key of that row. `aliases` maps the key of a
 * row to its aliases.
 */
export function dependenciesOf(facts: TargetFacts, aliases?: ReadonlyMap<string, string[]>): ClusterDependencies {
  const { reports } = facts;
  const targets = listCallTargets(facts).filter(({ calls }) => calls.length > 0);
  const listed = targets.sort(compareImportance).slice(0, LISTED_MAX).sort(compareForDisplay);
  return {
    dependencies: listed
      .filter(({ service }) => service === null)
      .map((target) => ({
        ...buildRow(target, reports),
        ...(aliases?.has(target.key) && { aliases: aliases.get(target.key) }),
      })),
    services: listed.filter(({ service }) => service !== null).map((target) => buildRow(target, reports)),
    omittedCount: targets.length - listed.length,
  };
}

const isFailing = ({ failing }: Target): boolean => failing.length > 0;

/**
 * Orders targets for a list that may be cut off. External hosts, such as the webhooks of customers, come last. Apart
 * from that, failing targets come first, and then the targets with the most callers.
 */
function compareImportance(a: Target, b: Target): number {
  if (a.isExternal !== b.isExternal) return a.isExternal ? 1 : -1;
  if (isFailing(a) !== isFailing(b)) return isFailing(a) ? -1 : 1;
  return b.calls.length - a.calls.length;
}

function compareForDisplay(a: Target, b: Target): number {
  if (isFailing(a) !== isFailing(b)) return isFailing(a) ? -1 : 1;
  return a.name < b.name ? -1 : 1;
}

function decideState(target: Target): CallTarget['state'] {
  if (isFailing(target)) return 'failing';
  return target.calls.some(({ n }) => n > 0) ? 'working' : 'idle';
}

function buildRow(target: Target, reports: ReportsView): CallTarget {
  const { key, name, calls } = target;
  return {
    key,
    name,
    state: decideState(target),
    reason: isFailing(target) ? `${formatTargetHeadline(target)}. ${formatTargetSummary(target)}` : '',
    callers: [...Map.groupBy(calls, ({ from }) => from.service)]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([service, serviceCalls]) => buildCallerFigures(service, serviceCalls, reports)),
    ...(target.isExternal && { externalOf: listCallingServices(calls)[0] }),
  };
}

function buildCallerFigures(service: string, calls: readonly Calls[], reports: ReportsView): CallerFigures {
  const count = sumBy(calls, ({ n }) => n);
  const computeMean = (field: 'ms' | 'poolMs'): number => {
    const totalMs = sumBy(calls, (call) => call.n * (call[field] ?? 0));
    return Math.round((10 * totalMs) / Math.max(1, count)) / 10;
  };
  const buckets = createBuckets();
  for (const { from, to, n } of calls) {
    if (n > 0) reports.findReport(from)?.durations?.addRecent(to, buckets);
  }
  const p95Ms = computePercentileMs(buckets, 0.95);
  const failure = findCommonestFailure(calls);
  return {
    service,
    memberCount: countCallingMembers(calls),
    count,
    failed: sumBy(calls, ({ failures }) => failures?.failed),
    overdue: sumBy(calls, ({ overdue = 0, local }) => overdue + (local?.overdue ?? 0)),
    meanMs: computeMean('ms'),
    ...(p95Ms !== undefined && { p95Ms }),
    poolWaitMs: computeMean('poolMs'),
    error: failure === undefined ? '' : formatFailure(failure),
    ...(calls.every(({ to }) => to.startsWith('tcp:')) && { isUnobserved: true }),
  };
}
