/**
 * Explains messages that await a reply from a topic or pattern to which no member subscribes. Neither the network nor
 * a healthy receiver is to blame for those.
 */
import { type Calls, type Destination, isDestination, isSubscribed, lacksHandler } from '@muster/reports';
import { describeSubscription, lookFor } from '../input/observation.js';
import type { CallsSymptom } from '../symptoms/symptom.js';
import { isAnswering } from '../topology/members.js';
import type { Context } from '../topology/topology.js';
import { groupNotableCalls } from './by-calls.js';
import type { Graph } from './graph.js';

/** The target of a service may also hold calls that are no messages, or messages that a handler answers with an error. */
function listUnanswered({ target, calls, missingReplies }: CallsSymptom): readonly Calls[] {
  const hasNoReceiver = target.service === null && isDestination(target.place);
  return hasNoReceiver
    ? calls
    : [...new Set([...missingReplies.flatMap((missing) => missing.calls), ...calls.filter(lacksHandler)])];
}

/**
 * Blames the destination if it has no known receiver. If the messages go to a service that does not subscribe,
 * that service gets the problem. A service that has lost those members is left to the rules for lost members.
 */
export function explainUnreadDestinations(graph: Graph, { facts, topology }: Context): void {
  const { members, reports } = facts;
  if (reports === undefined) return;
  for (const [target, callers] of groupNotableCalls(graph)) {
    const receiver = target.service === null ? undefined : topology.getService(target.service);
    // A receiver is blamed only on its own word, or if the subscriptions of all its members are known.
    const isUnread = (calls: Calls): boolean => {
      if (calls.destination === undefined || isSubscribed(calls, members, reports)) return false;
      if (receiver === undefined || lacksHandler(calls)) return true;
      return lookFor(describeSubscription(calls), receiver.expected.filter(isAnswering), facts) === 'absent';
    };
    const symptoms = callers.filter(
      (caller) => listUnanswered(caller).length > 0 && listUnanswered(caller).every(isUnread),
    );
    if (symptoms.length === 0) continue;
    const hasOtherHandlers = receiver?.expected.some(
      (member) => isAnswering(member) && reports.findReport(member)?.subscriptions,
    );
    const isUnconsumed = graph.listMaterialAt(target.key).some(({ kind }) => kind === 'unconsumed');
    if (hasOtherHandlers === false || isUnconsumed) continue;
    const failing = symptoms.flatMap(listUnanswered);
    const destinations = [...new Map(failing.map(({ to, destination }) => [to, destination as Destination])).values()];
    const { key } = target;
    graph.blame({ kind: 'unread', key, symptoms, target: { ...target, failing }, destinations, receiver }, 'topic');
  }
}
