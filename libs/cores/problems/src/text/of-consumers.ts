/** Words the causes that lie in consumer groups, in messages without a consumer, and in jobs under a lease. */
import type { ConsumerGroup } from '@muster/contracts';
import { asSentence, formatCount, formatNames, formatNumber, plain, reasonsOf, stuckRemedy } from '@muster/explain';
import { type Facts, listServiceNames, type Watched } from '../input/facts.js';
import { truncate } from '../input/limits.js';
import type { GroupSymptom, JobSymptom, UnconsumedSymptom } from '../symptoms/symptom.js';
import { isScript } from '../verdict/of-consumers.js';
import { joinSentences } from './phrases.js';
import type { Wording, Words } from './words.js';

const JOB_NAME_LENGTH_MAX = 120;
const JOB_ERROR_LENGTH_MAX = 400;

/** Makes a sentence of the reason. A node id at its start is not capitalised, because that would be another id. */
function formatGroupReason(reason: string, { members }: ConsumerGroup): string {
  const nodeId = members.find((member) => reason.startsWith(`${member}: `));
  return nodeId === undefined ? asSentence(reason) : `${nodeId}: ${asSentence(reason.slice(nodeId.length + 2))}`;
}

function wordGroupCondition({ group, condition }: GroupSymptom): Words {
  const name = `The consumer group ${plain(group.group)}`;
  const reasons = reasonsOf(group);
  const [firstReason = ''] = reasons;
  if (condition === 'overtaken')
    return {
      title: `${name} has lost records`,
      reason: formatGroupReason(firstReason, group),
      advice: 'Kafka deleted them before they were read. Raise the retention of the topic, or add consumers.',
    };
  if (condition === 'unowned')
    return {
      title: `${name} has not moved again`,
      reason: 'Nobody consumes its records now.',
      advice: 'Start its consumers, or delete the group if it is no longer needed.',
    };
  return {
    title: `${name} is stuck`,
    reason: joinSentences(
      formatGroupReason(firstReason, group),
      reasons.length > 1 && `${formatCount(reasons.length, 'consumer')} stand still.`,
    ),
    advice: stuckRemedy(plain(firstReason)),
  };
}

/**
 * Adds a warning if several services use one group id. Kafka gives each partition to only one consumer of a group, so
 * each of these services misses records.
 */
function mentionSharedGroupId(words: Words, { members }: ConsumerGroup, facts: Facts): Words {
  const nodeIds = new Set(members);
  const services = listServiceNames(facts.members.filter(({ nodeId }) => nodeIds.has(nodeId)));
  if (services.length < 2) return words;
  const names = formatNames(services);
  return {
    title: words.title,
    reason: `${words.reason} The services ${names} share this group id, so each gets only some of the partitions.`,
    advice: `Give each of ${names} a group id of its own, unless they do the same work. Otherwise: ${words.advice}`,
  };
}

export const wordGroup: Wording<'group'> = ({ symptoms }, { facts }) => {
  const symptom = symptoms[0] as GroupSymptom;
  return mentionSharedGroupId(wordGroupCondition(symptom), symptom.group, facts);
};

function formatQueues(member: Watched, { reports }: Facts): string {
  const queues = reports?.findReport(member)?.durations?.queues ?? [];
  if (queues.length === 0) return '';
  return `It worked on the ${queues.length === 1 ? 'queue' : 'queues'} ${plain(formatNames(queues))}.`;
}

export const wordUnconsumed: Wording<'unconsumed'> = ({ service, symptoms }, { facts }) => {
  const { member, senders } = symptoms[0] as UnconsumedSymptom;
  return {
    title: `${service.name} has no consumer left, and messages are still sent to it`,
    reason: joinSentences(
      `${member.nodeId} was the last to leave, in an orderly way.`,
      formatQueues(member, facts),
      `The messages come from ${formatNames(senders)}.`,
    ),
    advice: `Start a consumer of ${service.name}, or stop sending these messages.`,
  };
};

function formatTakeover({ job }: JobSymptom): string {
  if (!('holder' in job)) return '';
  if (job.holder !== null && job.holder !== job.failure.nodeId)
    return `${job.holder} has the lease now, and no run has succeeded there yet.`;
  return job.hasFitCandidate ? 'Another member will take it over.' : 'No other member can take it over.';
}

export const wordJob: Wording<'job'> = ({ symptoms }) => {
  const symptom = symptoms[0] as JobSymptom;
  const { service, name, failure } = symptom.job;
  const { nodeId, count, error } = failure;
  const runs = count === 1 ? 'A run has' : `${formatNumber(count)} runs in a row have`;
  const where = isScript(symptom) && count > 1 ? `, the last one on ${nodeId}` : ` on ${nodeId}`;
  return {
    title: `The ${isScript(symptom) ? 'script' : 'job'} '${truncate(name, JOB_NAME_LENGTH_MAX)}' of ${service} keeps failing`,
    reason: `${runs} failed${where}, with "${truncate(error, JOB_ERROR_LENGTH_MAX)}". ${formatTakeover(symptom)}`,
    advice: `Read the ${isScript(symptom) ? 'output of the command on' : 'log of'} ${nodeId}. The problem is over when a run succeeds.`,
  };
};
