/** Messages that are not consumed: their group is stuck or falls behind, or their last consumer has left. */
import type { ConsumerGroup } from '@muster/contracts';
import { destinationsOf, isDestination, isOtherRelease, PROOF_MS, SLOW_LASTING_MS } from '@muster/reports';
import { type Facts, freshReportOf, groupKey, timeOf, type Watched } from '../input/facts.js';
import { isPeer } from '../topology/members.js';
import type { Context, Service } from '../topology/topology.js';
import { isAfterFailure } from './of-slow-work.js';
import type { GroupSymptom, UnconsumedSymptom } from './symptom.js';

/** A standstill has lasted at least this long when it is reported. */
const NOTICED_AFTER_MS = 3000;
const MOVING: readonly ConsumerGroup['state'][] = ['idle', 'catching-up', 'falling-behind', 'going-back'];

/** Groups come worst first. The key has no Kafka, because members do not say which one they read. */
const worstByKey = ({ groups }: Facts): Map<string, ConsumerGroup> =>
  new Map((groups ?? []).toReversed().map((group) => [groupKey(group), group]));

export function ofGroups(context: Context): GroupSymptom[] {
  const { facts, past, topology } = context;
  return [...worstByKey(facts)].flatMap(([key, group]): GroupSymptom | [] => {
    const { state } = group;
    const common = { kind: 'group', key, group, isMaterial: true } as const;
    if (state === 'stuck' || state === 'overtaken' || (state === 'unowned' && past.open.has(key)))
      return { ...common, condition: state, sinceUnixMs: timeOf(NOTICED_AFTER_MS, facts) };
    if (state !== 'falling-behind' && !(state === 'catching-up' && past.slow.has(key))) return [];
    const lastedMs = past.lastedMs(`lag/${key}`);
    const consumer = topology.consumerOf(group);
    if (consumer === undefined || isAfterFailure(consumer, context)) return [];
    return past.slow.has(key) || lastedMs >= SLOW_LASTING_MS.lag
      ? { ...common, condition: 'lags', sinceUnixMs: timeOf(lastedMs, facts) }
      : [];
  });
}

/** The problem of a group closes only when the group is seen to move. */
export function isGroupUnjudged(key: string, facts: Facts): boolean {
  if (facts.groups === null || facts.nowUnixMs - facts.sinceUnixMs <= PROOF_MS) return true;
  const group = worstByKey(facts).get(key);
  if (group === undefined) return facts.kafkas.length > 0;
  return !MOVING.includes(group.state) && (group.state !== 'flowing' || (group.lagSeconds ?? 0) * 1000 >= PROOF_MS);
}

/** Consumers may be started on demand, so this takes the grace period. */
export function ofUnconsumed({ facts, past, topology }: Context): UnconsumedSymptom[] {
  let orphans: ReturnType<typeof orphansIn> | undefined;
  return topology.services.flatMap((service): UnconsumedSymptom | [] => {
    const { key } = service;
    const member = lastConsumerOf(service, facts);
    if (member === undefined) return [];
    const isOpen = past.open.has(key) && facts.nowUnixMs - member.changedAtUnixMs >= facts.graceMs;
    const sends = destinationsOf(facts.reports?.of(member)).flatMap(
      (url) => (orphans ??= orphansIn(facts)).get(url) ?? [],
    );
    const senders = [...new Set(sends.filter(({ n }) => isOpen || n > 0).map((one) => one.service))].sort();
    if (senders.length === 0 || (past.lastedMs(`sends/${key}`) < facts.graceMs && !isOpen)) return [];
    return { kind: 'unconsumed', key, service, member, senders, isMaterial: true, sinceUnixMs: member.changedAtUnixMs };
  });
}

/** The sends to each destination that no member has subscribed to, apart from those that have left. */
function orphansIn(facts: Facts): Map<string, { readonly service: string; readonly n: number }[]> {
  const staying = facts.members.filter(({ status }) => status !== 'LEFT');
  const sends = staying.flatMap((member) =>
    (freshReportOf(member, facts)?.calls ?? [])
      .filter(({ to }) => isDestination(to))
      .map(({ to, n }) => ({ to, n, service: member.service })),
  );
  const orphans = Map.groupBy(sends, ({ to }) => to);
  for (const url of subscriptionsOf(staying, facts)) orphans.delete(url);
  return orphans;
}

function subscriptionsOf(members: readonly Watched[], { reports }: Facts): Set<string> {
  const distinct = new Map(members.map((one) => reports?.of(one)).map((one) => [one?.subscriptions, one]));
  return new Set([...distinct.values()].flatMap(destinationsOf));
}

/** The consumer that was the last of its kind. A newer version may have dropped its handlers on purpose. */
function lastConsumerOf({ all }: Service, facts: Facts): Watched | undefined {
  const left = all.filter((one) => one.status === 'LEFT' && facts.reports?.of(one)?.subscriptions);
  if (left.length === 0) return undefined;
  const staying = all.filter(({ status }) => status !== 'LEFT');
  const kept = subscriptionsOf(staying, facts);
  const last = left
    .sort((a, b) => b.changedAtUnixMs - a.changedAtUnixMs)
    .find((one) => destinationsOf(facts.reports?.of(one)).every((url) => !kept.has(url)));
  if (last === undefined) return undefined;
  const newer = all.filter((one) => one.incarnation > last.incarnation && isPeer(one, [last]));
  return newer.some(({ tags }) => tags['version'] !== last.tags['version'] || isOtherRelease(tags, last.tags))
    ? undefined
    : last;
}
