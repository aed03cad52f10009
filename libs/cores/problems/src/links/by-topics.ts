/** Trouble that passes through Kafka: to a group whose handlers fail, to the readers of a topic, and to those who await a reply. */
import { FAILURES_MIN, isHandler } from '@muster/reports';
import { hasWaited, isOwnFault } from '../input/errors.js';
import { type Facts, freshReportOf, groupKey } from '../input/facts.js';
import { isHandlerHeld, mentionOfConsumer } from '../input/prose.js';
import { slowCallsOf } from '../symptoms/of-calls.js';
import { only } from '../symptoms/symptom.js';
import type { Explainer, Graph, MemberCalls } from './graph.js';

/** NestJS answers a request on `orders.get` on `orders.get.reply`. */
const REPLY = '.reply';

/** Only calls that hold up all stuck consumers explain their group: a poison record is a separate fault. */
export const byStuckGroups: Explainer = (graph, { facts }) => {
  for (const symptom of graph.unlinked('group').filter(({ condition }) => condition === 'stuck')) {
    const causes = (symptom.group.reasons ?? []).map((consumer) =>
      graph.callsOf(consumer.nodeId ?? '').find((one) => holdsUp(one, consumer, graph, facts)),
    );
    const [first] = causes;
    if (first !== undefined && !causes.includes(undefined)) graph.link(symptom, [first.symptom], 'call');
  }
};

function holdsUp({ symptom, calls }: MemberCalls, consumer: { reason: string }, graph: Graph, facts: Facts): boolean {
  const { waiting = [], routes = [] } = freshReportOf(calls.from, facts) ?? {};
  const waits = waiting.filter(({ route, via }) => isHandler(route) && via !== undefined);
  if (waits.some(({ via }) => via === calls.to)) return symptom.isWaiting || symptom.isFailing;
  const failing = routes.filter(({ route, failures }) => isHandler(route) && failures.via !== undefined);
  const isExplained = graph.into(symptom).some(({ from }) => from.kind === 'work' && isHandler(from.route));
  // A member that is back after a crash consumes already, and has no symptoms of its work yet.
  const failsOnIt = failing.some(
    ({ failures }) => failures.via === calls.to && failures.streak >= FAILURES_MIN && !isOwnFault(failures),
  );
  if (waits.length + failing.length > 0) return isExplained || failsOnIt || symptom.isBlocking;
  // The agent has not followed the calls of this handler.
  return isHandlerHeld(consumer)
    ? symptom.isWaiting && slowCallsOf(calls) > 0
    : isExplained || (symptom.isFailing && mentionOfConsumer(consumer).repeats(calls.failures));
}

/** The readers of a topic miss the records that cannot be sent to it. */
export const byUnfedGroups: Explainer = (graph, { facts }) => {
  for (const { calls, isFailing, target, sinceUnixMs } of only('calls', graph.symptoms)) {
    const topic = isFailing ? calls.find(({ failures }) => failures?.topic)?.failures?.topic : undefined;
    for (const group of facts.groups?.filter(({ topics }) => topic !== undefined && topics?.includes(topic)) ?? []) {
      const unfed = graph.add({
        kind: 'group',
        condition: 'unfed',
        key: groupKey(group),
        group,
        sinceUnixMs,
        isMaterial: false,
      });
      graph.link(unfed, only('dependency', graph.on(target.key)), 'topic', { topic });
    }
  }
};

/** Requests that time out in a service whose requests over Kafka nobody answers, where its agent has not linked them. */
export const byReplies: Explainer = (graph, { facts, topology }) => {
  const askers = facts.groups?.filter(({ topics }) => topics?.some((topic) => topic.endsWith(REPLY))) ?? [];
  for (const silent of askers.length === 0 ? [] : (facts.groups ?? [])) {
    const service = topology.consumerOf(silent);
    const lost =
      service?.servingCount === 0
        ? graph.materialOn(service.key).filter((one) => one.kind === 'member' || one.kind === 'crash')
        : [];
    const causes =
      lost.length > 0
        ? lost
        : only('group', graph.materialOn(groupKey(silent))).filter((one) => one.condition !== 'lags');
    for (const asking of askers) {
      const topic = silent.topics?.find((one) => asking.topics?.includes(one + REPLY));
      for (const work of only('work', topic === undefined ? [] : graph.on(topology.consumerOf(asking)?.key ?? '')))
        if (hasWaited(work.failures) && !work.failures.via) graph.link(work, causes, 'topic', { topic });
    }
  }
};
