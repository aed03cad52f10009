/**
 * Explains trouble that passes through Kafka: a group that is stuck because its handlers fail on a call, a group whose
 * topic receives no records, and requests that get no reply.
 */
import type { ConsumerGroup } from '@muster/contracts';
import { FAILURES_MIN, isHandler } from '@muster/reports';
import { hasWaited, isOwnFault } from '../input/errors.js';
import { type Facts, getFreshReport, buildConsumerGroupKey } from '../input/facts.js';
import { parseConsumerError } from '../input/prose.js';
import { countSlowCalls } from '../symptoms/of-calls.js';
import { filterByKind, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Graph, MemberCalls } from './graph.js';

/** NestJS adds this suffix to a topic for the replies. A request on `orders.get` is answered on `orders.get.reply`. */
const REPLY_SUFFIX = '.reply';

/**
 * Links a stuck group to failing calls, but only if calls hold up every stuck consumer of the group. A consumer that is
 * stuck for another reason, such as a poison record, is a separate fault that must still be reported.
 */
export function explainStuckGroups(graph: Graph, { facts }: Context): void {
  for (const stuck of graph.listUnlinked('group').filter(({ condition }) => condition === 'stuck')) {
    const blockingCalls = (stuck.group.reasons ?? []).map((consumer) =>
      graph.listMemberCalls(consumer.nodeId ?? '').find((calls) => holdsUpConsumer(calls, consumer, graph, facts)),
    );
    const [first] = blockingCalls;
    if (first !== undefined && !blockingCalls.includes(undefined)) graph.link(stuck, [first.symptom], 'call');
  }
}

function holdsUpConsumer(
  { symptom, calls }: MemberCalls,
  consumer: NonNullable<ConsumerGroup['reasons']>[number],
  graph: Graph,
  facts: Facts,
): boolean {
  const { waiting = [], routes = [] } = getFreshReport(calls.from, facts) ?? {};
  const waitingHandlers = waiting.filter(({ route, via }) => isHandler(route) && via !== undefined);
  if (waitingHandlers.some(({ via }) => via === calls.to)) return symptom.isWaiting || symptom.isFailing;
  const failingHandlers = routes.filter(({ route, failures }) => isHandler(route) && failures.via !== undefined);
  const hasLinkedHandler = graph
    .listLinksInto(symptom)
    .some(({ from }) => from.form === 'failed' && isHandler(from.route));
  const areHandlerCallsObserved = waitingHandlers.length + failingHandlers.length > 0;
  if (areHandlerCallsObserved) {
    // The member's report is checked as well as the links, because a member that has just restarted consumes messages
    // before its failing handlers become symptoms.
    const failsOnTheseCalls = failingHandlers.some(
      ({ failures }) => failures.via === calls.to && failures.streak >= FAILURES_MIN && !isOwnFault(failures),
    );
    return hasLinkedHandler || failsOnTheseCalls || symptom.isBlocking;
  }
  const verdict = consumer.reasonFacts;
  const isHandlerHeld = verdict?.kind === 'hanging' || verdict?.kind === 'outlasting';
  if (isHandlerHeld) return symptom.isWaiting && countSlowCalls(calls) > 0;
  return hasLinkedHandler || (symptom.isFailing && parseConsumerError(consumer).isQuoting(calls.failures));
}

/** Adds a symptom for each group that reads a topic to which sends fail, so that the group is listed as affected. */
export function explainUnfedGroups(graph: Graph, { facts }: Context): void {
  for (const { calls, isFailing, target, sinceUnixMs } of filterByKind('calls', graph.symptoms)) {
    const topic = isFailing ? calls.find(({ failures }) => failures?.topic)?.failures?.topic : undefined;
    if (topic === undefined) continue;
    const readers = (facts.groups ?? []).filter(({ topics }) => topics?.includes(topic));
    for (const group of readers) {
      const key = buildConsumerGroupKey(group);
      const unfed = graph.add({ kind: 'group', condition: 'unfed', key, group, sinceUnixMs, isMaterial: false });
      graph.link(unfed, filterByKind('dependency', graph.listSymptomsAt(target.key)), 'topic', { topic });
    }
  }
}

/**
 * Links the timeouts of a service that sends requests over Kafka to the stopped consumer that should reply. This
 * applies only to timeouts for which the agent has not observed a call.
 */
export function explainMissingReplies(graph: Graph, context: Context): void {
  const groups = context.facts.groups ?? [];
  const requesters = groups.filter(({ topics }) => topics?.some((topic) => topic.endsWith(REPLY_SUFFIX)));
  if (requesters.length === 0) return;
  for (const responder of groups) {
    const reasons = findReasonsForSilence(responder, graph, context);
    for (const requester of requesters) {
      const topic = responder.topics?.find((requestTopic) => requester.topics?.includes(requestTopic + REPLY_SUFFIX));
      if (topic === undefined) continue;
      for (const work of filterByKind(
        'failed',
        graph.listSymptomsAt(context.topology.findConsumer(requester)?.key ?? ''),
      ))
        if (hasWaited(work.failures) && !work.failures.via) graph.link(work, reasons, 'topic', { topic });
    }
  }
}

/**
 * Returns the symptoms that explain why a group sends no replies: its service is down, or else the group has stopped.
 */
function findReasonsForSilence(group: ConsumerGroup, graph: Graph, { topology }: Context): Symptom[] {
  const service = topology.findConsumer(group);
  if (service?.servingCount === 0) {
    const losses = graph.listMaterialAt(service.key).filter(({ kind }) => kind === 'member' || kind === 'crash');
    if (losses.length > 0) return losses;
  }
  return filterByKind('group', graph.listMaterialAt(buildConsumerGroupKey(group))).filter(
    ({ condition }) => condition !== 'lags',
  );
}
