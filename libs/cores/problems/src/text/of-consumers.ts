/** Consumer groups, messages without a consumer, and jobs under a lease. */
import type { ConsumerGroup } from '@muster/contracts';
import { asSentence, formatCount, formatNames, formatNumber, plain, reasonsOf, stuckRemedy } from '@muster/explain';
import type { Facts, Watched } from '../input/facts.js';
import type { CauseOf } from '../links/cause.js';
import { type GroupSymptom, type JobSymptom, membersOf } from '../symptoms/symptom.js';
import { cut, type Description, type Row } from './description.js';

const NAME_SHOWN_MAX = 120;
const ERROR_SHOWN_MAX = 400;

/** A node id keeps its spelling at the start of a sentence. */
function sentenceOf(reason: string, { members }: ConsumerGroup): string {
  const nodeId = members.find((one) => reason.startsWith(`${one}: `));
  return nodeId === undefined ? asSentence(reason) : `${nodeId}: ${asSentence(reason.slice(nodeId.length + 2))}`;
}

function wordsOf({ group, condition }: GroupSymptom): Description {
  const name = `The consumer group ${plain(group.group)}`;
  const reasons = reasonsOf(group);
  const [first = ''] = reasons;
  if (condition === 'overtaken')
    return {
      kind: 'overtaken',
      title: `${name} has lost records`,
      reason: sentenceOf(first, group),
      advice: 'Kafka deleted them before they were read. Raise the retention of the topic, or add consumers.',
    };
  if (condition === 'unowned')
    return {
      kind: 'stuck',
      title: `${name} has not moved again`,
      reason: 'Nobody consumes its records now.',
      advice: 'Start its consumers, or delete the group if it is no longer needed.',
    };
  return {
    kind: 'stuck',
    title: `${name} is stuck`,
    reason: `${sentenceOf(first, group)} ${reasons.length > 1 ? `${formatCount(reasons.length, 'consumer')} stand still.` : ''}`,
    advice: stuckRemedy(plain(first)),
  };
}

/** Kafka gives each partition to one consumer of a group, also to one that has not subscribed to its topic. */
function withSharedId(words: Description, { members }: ConsumerGroup, facts: Facts): Description {
  const nodeIds = new Set(members);
  const services = [...new Set(facts.members.flatMap((one) => (nodeIds.has(one.nodeId) ? one.service : [])))].sort();
  if (services.length < 2) return words;
  const names = formatNames(services);
  return {
    ...words,
    reason: `${words.reason} The services ${names} share this group id, so each gets only some of the partitions.`,
    advice: `Give each of ${names} a group id of its own, unless they do the same work. Otherwise: ${words.advice}`,
  };
}

export const group: Row<CauseOf<'group'>> = ({ symptoms }, { facts }) => {
  const symptom = symptoms[0] as GroupSymptom;
  const { group: name, kafka, reasons = [] } = symptom.group;
  return {
    ...withSharedId(wordsOf(symptom), symptom.group, facts),
    cause: { kind: 'group', name: `the consumer group ${name}` },
    group: name,
    ...(kafka !== null && { kafka }),
    members: reasons.flatMap(({ nodeId }) => (nodeId === null ? [] : { nodeId })),
  };
};

function queuesOf(member: Watched | undefined, { reports }: Facts): string {
  const queues = (member && reports?.of(member)?.durations?.queues) ?? [];
  return queues.length === 0
    ? ''
    : ` It worked on the ${queues.length === 1 ? 'queue' : 'queues'} ${plain(formatNames(queues))}.`;
}

export const unconsumed: Row<CauseOf<'unconsumed'>> = ({ service, symptoms }, { facts }) => ({
  kind: 'too-few',
  title: `${service.name} has no consumer left, and messages are still sent to it`,
  reason: `${symptoms[0]?.member.nodeId} was the last to leave, in an orderly way.${queuesOf(symptoms[0]?.member, facts)} The messages come from ${formatNames(symptoms[0]?.senders ?? [])}.`,
  advice: `Start a consumer of ${service.name}, or stop sending these messages.`,
  members: membersOf(symptoms),
  of: service,
});

function outlookOf({ job }: JobSymptom): string {
  if (!('holder' in job)) return '';
  if (job.holder !== null && job.holder !== job.failure.nodeId)
    return `${job.holder} has the lease now, and no run has succeeded there yet.`;
  return job.hasFitCandidate ? 'Another member will take it over.' : 'No other member can take it over.';
}

export const job: Row<CauseOf<'job'>> = ({ symptoms }) => {
  const symptom = symptoms[0] as JobSymptom;
  const { service, name, failure } = symptom.job;
  const { nodeId, count, error } = failure;
  const isScript = !('holder' in symptom.job);
  const runs = count === 1 ? 'A run has' : `${formatNumber(count)} runs in a row have`;
  const where = isScript && count > 1 ? `, the last one on ${nodeId}` : ` on ${nodeId}`;
  return {
    kind: 'failing',
    title: `The ${isScript ? 'script' : 'job'} '${cut(name, NAME_SHOWN_MAX)}' of ${service} keeps failing`,
    reason: `${runs} failed${where}, with "${cut(error, ERROR_SHOWN_MAX)}". ${outlookOf(symptom)}`,
    advice: `Read the ${isScript ? 'output of the command on' : 'log of'} ${nodeId}. The problem is over when a run succeeds.`,
    service,
    // The node of a script is no member.
    members: isScript ? [] : [{ nodeId }],
  };
};
