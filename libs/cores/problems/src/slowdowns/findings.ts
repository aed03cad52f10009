/** One finding for all that are slow for the same cause. */
import type { Affected, ConsumerGroup } from '@muster/contracts';
import { asSentence, formatCount, formatNames, formatSeconds, plain } from '@muster/explain';
import { nounsOf } from '@muster/reports';
import { about, type Facts, type Finding, groupKey, nameIn, serviceKey } from '../find/facts.js';
import { HOST } from '../find/traits.js';
import type { Diagnosis, Step } from './diagnose.js';
import { formatShareOf, formatSlowWork, formatWait, textOf } from './text.js';

export interface Slowdown extends Diagnosis {
  /** Set if it is a consumer group that suffers. */
  readonly group?: ConsumerGroup;
}

const PREFIX = 'slow-';
export const isSlowdown = ({ fault, kind }: Pick<Finding, 'fault' | 'kind'>): boolean =>
  kind === 'degraded' && fault?.startsWith(PREFIX) === true;

/** Undefined unless its members starve on one host. */
export function hostKeyOf({ root: { fault, members } }: Slowdown): string | undefined {
  const hosts = new Set(members.map((one) => HOST.of(one) ?? 'localhost'));
  return fault === 'starved' && hosts.size === 1 ? `host/${[...hosts][0]}` : undefined;
}

/** Services that starve on one host have one problem, until the last of them has recovered. */
export const withHosts = (all: readonly Slowdown[], open: ReadonlySet<string>): Slowdown[] =>
  [...Map.groupBy(all, hostKeyOf)].flatMap(([key, own]) =>
    key === undefined || (!open.has(key) && own.every((one) => one.key === own[0]?.key))
      ? own
      : own.map((one) => ({ ...one, key })),
  );

/** All have the same key. */
export function findingOf(all: readonly Slowdown[], facts: Facts, nowMs: number): Finding {
  const nearest = all.reduce((a, b) => (b.path.length < a.path.length ? b : a));
  const services = [...new Set(all.map(({ root }) => root.service))];
  const { key, group } = nearest;
  // The same delay for several callers lies in the server.
  const root: Step =
    services.length > 1 && key.startsWith('dependency/') ? { ...nearest.root, fault: 'target' } : nearest.root;
  const text = textOf({ ...nearest, root });
  const affected = new Map<string, Affected>();
  for (const one of all.flatMap(affectedBy)) if (!affected.has(one.key)) affected.set(one.key, one);
  const openedAtUnixMs = Math.round(facts.nowUnixMs - nowMs + Math.min(...all.map((one) => one.root.sinceMs)));
  const isOnlyLag =
    group !== undefined && root.slow.length === 0 && (root.fault === 'traffic' || root.fault === 'unknown');
  return {
    key,
    kind: 'degraded',
    severity: 'warning',
    fault: PREFIX + root.fault,
    ...text,
    ...(isOnlyLag && ofLagAlone(root, text.reason)),
    ...(key.startsWith('host/') && {
      cause: { kind: 'host', name: HOST.format(nameIn(key)) },
      title: `${formatNames(services)} ${services.length === 1 ? 'is' : 'are'} slow: starved of CPU on ${HOST.format(nameIn(key))}`,
      reason: `${root.service}: ${text.reason}`,
      advice: 'Look at what else runs on that host, and at the CPU limits.',
    }),
    ...(key.startsWith('service/') ? { service: nameIn(key) } : services.length === 1 && { service: root.service }),
    ...about([...new Map(all.flatMap((one) => one.root.members).map((one) => [one.nodeId, one])).values()]),
    ...(affected.size > 0 && { affected: [...affected.values()] }),
    openedAtUnixMs,
  };
}

const ofLagAlone = (root: Step, reason: string): Pick<Finding, 'title' | 'reason' | 'advice'> => ({
  title: `${root.service} falls behind${root.fault === 'traffic' ? ': more records than usual' : ''}`,
  reason: root.fault === 'traffic' ? reason : `${asSentence(formatSlowWork(root))} The cause is not known.`,
  advice: `Look at what is sent to ${root.service}. To handle more, add consumers and partitions.`,
});

/** The nearest first. */
function affectedBy({ key, path, group }: Slowdown): Affected[] {
  const services = path.map((step, at): Affected => {
    const { service, wait, slow } = step;
    const next = path[at + 1];
    return {
      key: serviceKey(service),
      name: service,
      through: next === undefined ? key : serviceKey(next.service),
      evidence: wait === undefined ? '' : formatWait(step, wait),
      effect: plain(
        formatSlowWork(step) +
          (wait && !next ? `; ${formatShareOf(step, wait)} is spent on its ${nounsOf(wait.target)[1]}` : ''),
      ),
      ...(slow.length > 0 && { severity: 'warning' }),
    };
  });
  const lagging = group && {
    key: groupKey(group),
    name: `group ${plain(group.group)}`,
    through: services[0]?.key ?? key,
    evidence: group.state === 'catching-up' ? 'its lag shrinks' : 'its lag grows',
    effect: `${formatCount(group.lagRecords ?? 0, 'record')} and ${formatSeconds(1000 * (group.lagSeconds ?? 0))} behind`,
    severity: 'warning' as const,
  };
  return [...services.toReversed().filter((one) => one.key !== key), ...(lagging ? [lagging] : [])];
}
