/** Adds up what the threads of a gateway have counted. */
import { FAULTED_MAX } from '@muster/contracts';
import type { Finding } from '@muster/routing';
import { AggregatorRegistry, type Metric, type Registry } from 'prom-client';
import type { MemberView } from '../proxy/routes-view.js';

/** Replaces a metric by one that includes the readings of the other threads at each scrape. */
export function includeInMetric(registry: Registry, name: string, others: () => Promise<object | undefined>[]): void {
  const own = registry.getSingleMetric(name);
  if (own === undefined) return;
  const get = async (): Promise<unknown> => {
    const readings = await Promise.all([own.get(), ...others()]);
    return AggregatorRegistry.aggregate([readings]).getSingleMetric(name)?.get();
  };
  registry.removeSingleMetric(name);
  registry.registerMetric({ name, get } as unknown as Metric);
}

/** One entry per member. Counts are added; of the other values the worst is shown. */
export function memberTotals(views: readonly MemberView[]): readonly MemberView[] {
  const byMember = Map.groupBy(views, ({ nodeId }) => nodeId);
  return [...byMember.values()].map((ofMember) => ofMember.reduce(added));
}

const added = (one: MemberView, other: MemberView): MemberView => ({
  ...one,
  inflight: one.inflight + other.inflight,
  lasting: one.lasting + other.lasting,
  answered: one.answered + other.answered,
  errors: one.errors + other.errors,
  trouble: one.trouble ?? other.trouble,
  ...(other.isThrottling && { isThrottling: true }),
  unreachable: one.unreachable + other.unreachable,
  broken: one.broken + other.broken,
  silent: one.silent + other.silent,
  tier: one.tier === 'routable' ? other.tier : one.tier,
  weight: Math.min(one.weight, other.weight),
  latencyMs: Math.max(one.latencyMs, other.latencyMs),
  failuresInARow: Math.max(one.failuresInARow, other.failuresInARow),
  lastFault: (one.lastFault?.atUnixMs ?? 0) >= (other.lastFault?.atUnixMs ?? 0) ? one.lastFault : other.lastFault,
});

/** One finding per member, from the thread that saw most of it. Errors come before slowness. */
export function strongestFindings(findings: readonly Finding[]): Finding[] {
  const sorted = findings.toSorted((one, other) => other.failed - one.failed || other.count - one.count);
  const byMember = Map.groupBy(sorted, ({ nodeId }) => nodeId);
  return [...byMember.values()].flatMap((ofMember) => ofMember.slice(0, 1)).slice(0, FAULTED_MAX);
}
