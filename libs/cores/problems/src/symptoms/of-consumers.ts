/**
 * Finds messages that are not consumed, because their group is stuck or falls behind, or their last consumer has left.
 */
import type { ConsumerGroup } from '@muster/contracts';
import { listSubscribedDestinations, isDestination, isOtherRelease, PROOF_MS, SLOW_LASTING_MS } from '@muster/reports';
import { type Facts, getFreshReport, buildConsumerGroupKey, convertToUnixMs, type Watched } from '../input/facts.js';
import { isPeer } from '../topology/members.js';
import type { Context, Service } from '../topology/topology.js';
import { isAfterFailure } from './of-slow-work.js';
import type { GroupSymptom, UnconsumedSymptom } from './symptom.js';

/** A consumer group has already stood still for at least this long when the standstill is first reported. */
const NOTICED_AFTER_MS = 3000;
const MOVING_STATES: readonly ConsumerGroup['state'][] = ['idle', 'catching-up', 'falling-behind', 'going-back'];

/** The number of messages that one member of a service has recently sent to a destination. */
interface Sends {
  readonly service: string;
  readonly n: number;
}

/**
 * Maps each group key to its consumer group. Groups with the same name on different Kafkas share a key, because members
 * do not say which Kafka they read. Of such groups, the first in `facts.groups` is kept, because that is the worst.
 */
const indexWorstGroups = ({ groups }: Facts): Map<string, ConsumerGroup> =>
  new Map((groups ?? []).toReversed().map((group) => [buildConsumerGroupKey(group), group]));

export function findGroupSymptoms(context: Context): GroupSymptom[] {
  return [...indexWorstGroups(context.facts)].flatMap(([key, group]) => judgeGroup(key, group, context) ?? []);
}

function judgeGroup(key: string, group: ConsumerGroup, context: Context): GroupSymptom | undefined {
  const { facts, past, topology } = context;
  const { state, backlog } = group;
  const common = { kind: 'group', key, group, isMaterial: true } as const;
  if (state === 'stuck' || state === 'overtaken' || (state === 'unowned' && past.open.has(key)))
    return { ...common, condition: state, sinceUnixMs: convertToUnixMs(NOTICED_AFTER_MS, facts) };

  const isInOpenSlowdown = past.slow.has(key);
  // The backlog of an open problem counts until it is worked off.
  const isWorkingOff = isInOpenSlowdown && (state === 'catching-up' || (backlog !== undefined && state !== 'paused'));
  const isExcessive = backlog?.isExcessive === true;
  if (state !== 'falling-behind' && !isExcessive && !isWorkingOff) return undefined;
  const lastedMs = past.measureLastingMs(`lag/${key}`);
  const consumer = topology.findConsumer(group);
  if (consumer === undefined || isAfterFailure(consumer, context)) return undefined;
  // An excessive backlog has lasted already, by the clock of its consumer.
  if (!isInOpenSlowdown && !isExcessive && lastedMs < SLOW_LASTING_MS.lag) return undefined;
  return { ...common, condition: 'lags', sinceUnixMs: convertToUnixMs(lastedMs, facts) };
}

/** True if the problem of a consumer group must stay open, because the group has not yet been seen to make progress. */
export function isGroupUnjudged(key: string, facts: Facts): boolean {
  const hasJustBegunToWatch = facts.nowUnixMs - facts.sinceUnixMs <= PROOF_MS;
  if (facts.groups === null || hasJustBegunToWatch) return true;
  const group = indexWorstGroups(facts).get(key);
  // A group that is missing from the list may still exist on a Kafka that does not answer.
  if (group === undefined) return facts.kafkas.length > 0;
  if (group.state === 'flowing') return (group.lagSeconds ?? 0) * 1000 >= PROOF_MS;
  return !MOVING_STATES.includes(group.state);
}

/**
 * Finds services whose last consumer has left while messages are still sent to them. The sends must go on for the whole
 * grace period, because consumers may be started on demand.
 */
export function findUnconsumedSymptoms({ facts, past, topology }: Context): UnconsumedSymptom[] {
  let unconsumedSends: Map<string, Sends[]> | undefined;
  return topology.services.flatMap((service): UnconsumedSymptom | [] => {
    const { key } = service;
    const member = findLastConsumer(service, facts);
    if (member === undefined) return [];
    const isOpen = past.open.has(key) && facts.nowUnixMs - member.changedAtUnixMs >= facts.graceMs;
    const sends = listSubscribedDestinations(facts.reports?.findReport(member)).flatMap((url) => {
      unconsumedSends ??= indexUnconsumedSends(facts);
      return unconsumedSends.get(url) ?? [];
    });
    const senders = [...new Set(sends.filter(({ n }) => isOpen || n > 0).map((sent) => sent.service))].sort();
    if (senders.length === 0) return [];
    const sentForMs = past.measureLastingMs(`sends/${key}`);
    if (sentForMs < facts.graceMs && !isOpen) return [];
    return { kind: 'unconsumed', key, service, member, senders, isMaterial: true, sinceUnixMs: member.changedAtUnixMs };
  });
}

/** Maps each destination that no remaining member subscribes to onto the messages that are still sent there. */
function indexUnconsumedSends(facts: Facts): Map<string, Sends[]> {
  const remaining = facts.members.filter(({ status }) => status !== 'LEFT');
  const sends = remaining.flatMap((member) =>
    (getFreshReport(member, facts)?.calls ?? [])
      .filter(({ to }) => isDestination(to))
      .map(({ to, n }) => ({ to, n, service: member.service })),
  );
  const sendsByUrl = Map.groupBy(sends, ({ to }) => to);
  for (const url of listSubscriptions(remaining, facts)) sendsByUrl.delete(url);
  return sendsByUrl;
}

function listSubscriptions(members: readonly Watched[], facts: Facts): Set<string> {
  const reports = members.map((member) => facts.reports?.findReport(member));
  const distinctReports = new Map(reports.map((report) => [report?.subscriptions, report]));
  return new Set([...distinctReports.values()].flatMap(listSubscribedDestinations));
}

/**
 * Returns the service's last consumer. That is the member that left most recently and whose subscriptions no remaining
 * member of the service has. Returns undefined if a different version has started since, because that version may have
 * dropped the handlers on purpose.
 */
function findLastConsumer({ all: members }: Service, facts: Facts): Watched | undefined {
  const departed = members.filter(
    (member) => member.status === 'LEFT' && facts.reports?.findReport(member)?.subscriptions,
  );
  if (departed.length === 0) return undefined;
  const remaining = members.filter(({ status }) => status !== 'LEFT');
  const subscribed = listSubscriptions(remaining, facts);
  const last = departed
    .sort((a, b) => b.changedAtUnixMs - a.changedAtUnixMs)
    .find((member) =>
      listSubscribedDestinations(facts.reports?.findReport(member)).every((url) => !subscribed.has(url)),
    );
  if (last === undefined) return undefined;
  const newerPeers = members.filter((member) => member.incarnation > last.incarnation && isPeer(member, [last]));
  const hasOtherVersion = ({ tags }: Watched): boolean =>
    tags['version'] !== last.tags['version'] || isOtherRelease(tags, last.tags);
  return newerPeers.some(hasOtherVersion) ? undefined : last;
}
