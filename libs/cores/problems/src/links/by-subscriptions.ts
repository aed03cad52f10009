/**
 * Explains messages that await a reply from a topic or pattern to which no member subscribes. Neither the network nor
 * a healthy receiver is to blame for those.
 */
import { type Calls, type Destination, isDestination, isSubscribed } from '@muster/reports';
import type { CallsSymptom } from '../symptoms/symptom.js';
import { isAnswering } from '../topology/members.js';
import type { Context } from '../topology/topology.js';
import { groupNotableCalls } from './by-calls.js';
import type { Graph } from './graph.js';

/** The target of a service may also hold calls that are no messages, or messages that get an error as their reply. */
function listUnanswered({ target, calls, missingReplies }: CallsSymptom): readonly Calls[] {
  const hasNoReceiver = target.service === null && isDestination(target.place);
  return hasNoReceiver ? calls : missingReplies.flatMap((missing) => missing.calls);
}

/**
 * Blames the destination if it has no known receiver. If a service used to subscribe and its present members do not,
 * that service gets the problem. A service that has lost those members is left to the rules for lost members.
 */
export function explainUnreadDestinations(graph: Graph, { facts, topology }: Context): void {
  const { members, reports } = facts;
  if (reports === undefined) return;
  const isUnread = (calls: Calls): boolean => calls.destination !== undefined && !isSubscribed(calls, members, reports);
  for (const [target, callers] of groupNotableCalls(graph)) {
    const symptoms = callers.filter(
      (caller) => listUnanswered(caller).length > 0 && listUnanswered(caller).every(isUnread),
    );
    if (symptoms.length === 0) continue;
    const formerReader = target.service === null ? undefined : topology.getService(target.service);
    const hasOtherHandlers = formerReader?.expected.some(
      (member) => isAnswering(member) && reports.findReport(member)?.subscriptions,
    );
    const isUnconsumed = graph.listMaterialAt(target.key).some(({ kind }) => kind === 'unconsumed');
    if (hasOtherHandlers === false || isUnconsumed) continue;
    const failing = symptoms.flatMap(listUnanswered);
    const destinations = [...new Map(failing.map(({ to, destination }) => [to, destination as Destination])).values()];
    const { key } = target;
    graph.blame({ kind: 'unread', key, symptoms, target: { ...target, failing }, destinations, formerReader }, 'topic');
  }
}
