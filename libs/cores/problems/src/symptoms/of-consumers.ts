/**
 * Finds messages that are not consumed, because their group is stuck or falls behind, or nobody takes them any more.
 */
import type { ConsumerGroup } from '@muster/contracts';
import {
  listDestinations,
  listSubscribedDestinations,
  isOfQueue,
  isOtherRelease,
  PROOF_MS,
  SLOW_LASTING_MS,
  type Untaken,
} from '@muster/reports';
import { type Facts, getFreshReport, buildConsumerGroupKey, convertToUnixMs, type Watched } from '../input/facts.js';
import { isPeer } from '../topology/members.js';
import type { Context, Service } from '../topology/topology.js';
import { isAfterFailure } from './of-slow-work.js';
import type { GroupSymptom, UnconsumedSymptom } from './symptom.js';

/** A consumer group has already stood still for at least this long when the standstill is first reported. */
const NOTICED_AFTER_MS = 3000;
const MOVING_STATES: readonly ConsumerGroup['state'][] = ['idle', 'catching-up', 'falling-behind', 'going-back'];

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

/** Finds the services that no longer take the messages which are still sent to them. */
export function findUnconsumedSymptoms({ facts, topology }: Context): UnconsumedSymptom[] {
  const untaken = (facts.reports?.untaken ?? []).filter(({ sinceMs }) => sinceMs >= facts.graceMs);
  return [...Map.groupBy(untaken, ({ worker }) => worker.service)].flatMap(([name, all]): UnconsumedSymptom | [] => {
    const service = topology.getService(name);
    const queues = all.filter((queue) => (queue.isSubscribed ? isIgnored : isAbandoned)(queue, service, facts));
    const member = service.all.find(({ nodeId }) => nodeId === queues[0]?.worker.nodeId) ?? service.all.at(-1);
    if (queues.length === 0 || member === undefined) return [];
    const sinceUnixMs = convertToUnixMs(Math.max(...queues.map(({ sinceMs }) => sinceMs)), facts);
    return { kind: 'unconsumed', key: service.key, service, member, queues, isMaterial: true, sinceUnixMs };
  });
}

const subscribes = (member: Watched, url: string, { reports }: Facts): boolean =>
  listSubscribedDestinations(reports?.findReport(member)).includes(url);

const listSubscribers = ({ url }: Untaken, facts: Facts): Watched[] =>
  facts.members.filter((member) => member.status !== 'LEFT' && subscribes(member, url, facts));

/** True if the subscribers run, and none of them is busy with its first job. Other rules report those that are lost. */
function isIgnored(queue: Untaken, _service: Service, facts: Facts): boolean {
  const isIdle = (member: Watched): boolean => {
    const report = getFreshReport(member, facts);
    return report !== undefined && ![...report.waiting, ...report.routes].some(({ route }) => isOfQueue(route));
  };
  const subscribers = listSubscribers(queue, facts);
  return subscribers.length > 0 && subscribers.every(isIdle);
}

/**
 * True if no member subscribes any more. The successor of a member may have stopped listening to an event on
 * purpose. But nobody else does the jobs of a queue, so that is no excuse there.
 */
function isAbandoned(queue: Untaken, { all: members }: Service, facts: Facts): boolean {
  const { worker, name, isWidespread } = queue;
  if (listSubscribers(queue, facts).length > 0) return false;
  const isOfNewVersion = (member: Watched): boolean =>
    member.incarnation > worker.incarnation &&
    isPeer(member, [worker]) &&
    (member.tags['version'] !== worker.tags['version'] || isOtherRelease(member.tags, worker.tags));
  const destinations = listDestinations(worker.subscriptions);
  const isSuccessor = (member: Watched): boolean =>
    member.status !== 'LEFT' &&
    (member.nodeId === worker.nodeId || destinations.some((url) => subscribes(member, url, facts)));
  return (
    (name !== undefined && isWidespread) || !members.some((member) => isSuccessor(member) || isOfNewVersion(member))
  );
}
