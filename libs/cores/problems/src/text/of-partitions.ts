/** Words the causes in which messages reach no member: partitions that no member holds, and topics that none reads. */
import { capital, formatCount, formatNames, formatNumber, plain } from '@muster/explain';
import { formatTargetSummary } from '@muster/report-texts';
import {
  type Calls,
  countFailuresOrStreak,
  findCommonestFailure,
  lacksHandler,
  listCallingServices,
  sumBy,
  type TopicGap,
} from '@muster/reports';
import { type Facts, getFreshReport } from '../input/facts.js';
import { describeSubscription, lookFor } from '../input/observation.js';
import { type ClientSymptom, listMembersWithSymptoms, type UnheldSymptom } from '../symptoms/symptom.js';
import { nameDestinations } from '../verdict/suspects.js';
import { chooseVerb, joinSentences, wordSighting } from './phrases.js';
import type { Wording, Words } from './words.js';

const TOPICS_SHOWN_MAX = 3;
const PARTITIONS_SHOWN_MAX = 8;

function formatPartitions({ topic, partitions, partitionCount }: TopicGap): string {
  const name = plain(topic);
  if (partitions.length === partitionCount)
    return partitionCount === 1
      ? `the only partition of ${name}`
      : `any of the ${partitionCount} partitions of ${name}`;
  const numbers = formatNames(partitions.map(String), PARTITIONS_SHOWN_MAX);
  return `${partitions.length === 1 ? 'partition' : 'partitions'} ${numbers} of ${name}, which has ${formatNumber(partitionCount)}`;
}

export const wordUnheld: Wording<'unheld'> = ({ symptoms }) => {
  const { gap, reader } = symptoms[0] as UnheldSymptom;
  const { topics } = gap;
  const group = plain(gap.group);
  const count = sumBy(topics, ({ partitions }) => partitions.length);
  const where = topics.length === 1 ? plain(topics[0]?.topic ?? '') : formatCount(topics.length, 'topic');
  const hiddenCount = topics.length - TOPICS_SHOWN_MAX;
  const bystanders = [...new Set(topics.flatMap((topic) => topic.bystanders))];
  const isShared = bystanders.length > 0;
  return {
    title: `Consumer group ${group} has lost ${formatCount(count, 'partition')} of ${where}`,
    reason: joinSentences(
      ...topics.slice(0, TOPICS_SHOWN_MAX).map((topic) => `No member holds ${formatPartitions(topic)}.`),
      hiddenCount > 0 && `The same goes for ${formatCount(hiddenCount, 'more topic')}.`,
      `The members of ${reader.name} held all partitions before.`,
      isShared
        ? `${formatNames(bystanders)} ${chooseVerb(bystanders.length, 'is', 'are')} in the group too, with other topics.`
        : 'A consumer that Muster does not see has probably joined the group.',
    ),
    advice: isShared
      ? `Give ${formatNames(bystanders)} another group id than ${group}. A client may assign partitions to a consumer that does not subscribe to their topic, and nobody reads those.`
      : `List the consumers of the group ${group} in Kafka, and find the host that holds these partitions, such as a staging copy or a laptop. Stop it, or give it another group id, and replay the records that it took. If it belongs in the group, give it an agent.`,
  };
};

/** The reader may be a program without an agent, so the message says that no member reads, and not that nobody does. */
export const wordUnread: Wording<'unread'> = ({ destinations, target, receiver }, { facts }) => {
  const name = nameDestinations(destinations);
  const senders = formatNames(listCallingServices(target.failing));
  const isAnswered = target.failing.some(({ n, failures }) => n > (failures?.failed ?? 0) && !failures?.streak);
  const it = destinations.length === 1 ? 'it' : 'them';
  const summary = capital(formatTargetSummary(target));
  if (receiver !== undefined) {
    return {
      title: `${receiver.name} has no handler for ${name}`,
      reason: summary,
      advice: `Restore the handler for ${name} in ${receiver.name}, or stop ${senders} from sending to ${it}.`,
    };
  }
  const present = facts.members.filter(({ status, isReplaced }) => status !== 'LEFT' && isReplaced !== true);
  return {
    title: `Messages from ${senders} to ${name} ${target.failing.some(lacksHandler) ? 'find no handler' : 'get no reply'}`,
    reason: joinSentences(
      wordSighting(lookFor(describeSubscription(target.failing[0] as Calls), present, facts), {
        seen: '',
        absent: `No member subscribes to ${it}.`,
        unknown: `Muster knows of no subscriber, but does not know the subscriptions of every member.`,
      }),
      isAnswered && 'Some messages were answered, so there has been a reader that Muster does not see.',
      summary,
    ),
    advice: `Compare ${name}, which ${senders} sends to, with what its receiver handles. Correct the name, or deploy the handler. If the receiver has no agent, check that it is running.`,
  };
};

/** Words the requests that a Kafka client of NestJS refuses to send. Returns undefined for any other fault of a client. */
export function wordMissingReplyPartition(clients: readonly ClientSymptom[], facts: Facts): Words | undefined {
  const code = findCommonestFailure(clients)?.code;
  const [first] = clients;
  if (first === undefined || (code !== 'no-reply-partition' && code !== 'no-reply-subscription')) return undefined;
  const destinations = clients.flatMap(
    ({ member, to }) => getFreshReport(member, facts)?.calls.find((call) => call.to === to)?.destination ?? [],
  );
  const distinct = [...new Map(destinations.map((named) => [named.name, named])).values()];
  const name = nameDestinations(distinct);
  const replyTopics = formatNames(distinct.map((named) => plain(`${named.name}.reply`)));
  const service = first.service.name;
  const count = sumBy(clients, ({ failures }) => countFailuresOrStreak(failures));
  const nodeIds = formatNames(listMembersWithSymptoms(clients).map(({ nodeId }) => nodeId));
  const unsent = `${formatCount(count, 'request')} on ${nodeIds} ${chooseVerb(count, 'was', 'were')} not sent`;
  if (code === 'no-reply-subscription')
    return {
      title: `${service} has not subscribed to the replies for ${name}`,
      reason: `${unsent}, because NestJS could not read the reply.`,
      advice: `Call subscribeToResponseOf for ${name} in ${service}, before its client connects.`,
    };
  return {
    title: `${service} has no reply partition for ${name}`,
    reason: `${unsent}. Each client of NestJS needs a partition of the reply topic for itself, and its group had none left.`,
    advice: `Add partitions to the reply topic, by default ${replyTopics}, or run fewer clients in the consumer group of ${service}. During a rollout, old and new clients count together.`,
  };
}
