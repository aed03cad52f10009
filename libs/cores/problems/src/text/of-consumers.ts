/** Words the causes that lie in consumer groups, in messages without a consumer, and in jobs under a lease. */
import type { ConsumerGroup, GroupBacklog } from '@muster/contracts';
import {
  adviseOnVerdict,
  asSentence,
  formatCount,
  formatNames,
  formatNumber,
  formatSeconds,
  plain,
  reasonsOf,
} from '@muster/explain';
import { sumBy } from '@muster/reports';
import { type Facts, listServiceNames } from '../input/facts.js';
import { truncate } from '../input/limits.js';
import type { Breakdown } from '../links/breakdown.js';
import { filterByKind, type GroupSymptom, type JobSymptom, type UnconsumedSymptom } from '../symptoms/symptom.js';
import { isScript } from '../verdict/of-consumers.js';
import { joinSentences } from './phrases.js';
import { adviseOnRelease } from './rollouts.js';
import type { Wording, WordingContext, Words } from './words.js';

/** A shorter time of growth says little about the rates. */
const GROWTH_SHOWN_MS = 30_000;
const JOB_NAME_LENGTH_MAX = 120;
const JOB_ERROR_LENGTH_MAX = 400;

/** Makes a sentence of the reason. A node id at its start is not capitalised, because that would be another id. */
function formatGroupReason(reason: string, { members }: ConsumerGroup): string {
  const nodeId = members.find((member) => reason.startsWith(`${member}: `));
  return nodeId === undefined ? asSentence(reason) : `${nodeId}: ${asSentence(reason.slice(nodeId.length + 2))}`;
}

function wordGroupCondition({ group, condition }: GroupSymptom): Words {
  const name = `Consumer group ${plain(group.group)}`;
  const reasons = reasonsOf(group);
  const [firstReason = ''] = reasons;
  if (condition === 'overtaken')
    return {
      title: `${name} has lost records`,
      reason: formatGroupReason(firstReason, group),
      advice: 'Raise the retention of the topic, or add consumers: Kafka deleted these records before they were read.',
    };
  if (condition === 'unowned')
    return {
      title: `${name} is still not consuming`,
      reason: 'It has made no progress, and no consumer is reading its records now.',
      advice: 'Start its consumers, or delete the group if it is no longer needed.',
    };
  return {
    title: `${name} is stuck`,
    reason: joinSentences(
      formatGroupReason(firstReason, group),
      reasons.length > 1 && `${formatCount(reasons.length, 'consumer')} are stuck.`,
    ),
    advice: adviseOnVerdict(group.reasons?.[0]?.reasonFacts),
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

function formatGrowth({ growth }: GroupBacklog): string {
  if (growth === undefined || growth.forMs < GROWTH_SHOWN_MS) return '';
  const { forMs, records, handled } = growth;
  return `In ${formatSeconds(forMs)} it received ${formatCount(records + handled, 'record')}, and processed ${formatNumber(handled)}.`;
}

function wordHotPartition(name: string, { partition, topic, nodeId, hot }: GroupBacklog): Words {
  const { records = 0, others } = hot ?? {};
  const got = `Since it fell behind, that partition got ${formatCount(records, 'record')}`;
  const isShareKnown = others !== undefined;
  return {
    title: `${name} is falling behind: partition ${partition} of ${plain(topic)} is hot`,
    reason: isShareKnown
      ? `${got}, and all others together got ${formatNumber(others)}.`
      : `${got}. No other member of the group is nearly as far behind.`,
    advice: joinSentences(
      `Find what sends to ${plain(topic)} with one key or to one partition, such as an import, and spread those records over more keys.`,
      'More consumers do not speed that partition up, because only one can read it.',
      !isShareKnown && `If the other partitions get as many records, find out why ${nodeId} is slower.`,
    ),
  };
}

/**
 * Words the lag of a service from what its agents have measured. `general` holds the words that fit any lag, and is
 * returned as it is if only the brokers show the lag.
 */
export function wordBacklog(general: Words, { service }: Breakdown, { incident }: WordingContext): Words {
  const groups = filterByKind('group', incident.symptoms).map(({ group }) => group);
  const group = groups.find(({ backlog }) => backlog?.isExcessive) ?? groups.find(({ backlog }) => backlog);
  if (group?.backlog === undefined) return general;
  const { backlog } = group;
  const place = `partition ${backlog.partition} of ${plain(backlog.topic)}`;
  const wait = `Records on ${place} wait for at least ${formatSeconds(1000 * backlog.waitSeconds)} for ${backlog.nodeId}, in the consumer group ${plain(group.group)}.`;
  if (backlog.hot === undefined)
    return { ...general, reason: joinSentences(wait, formatGrowth(backlog), general.reason) };
  const words = wordHotPartition(service.name, backlog);
  return { ...words, reason: joinSentences(wait, words.reason) };
}

export const wordUnconsumed: Wording<'unconsumed'> = ({ service: { name }, symptoms }, { release }) => {
  const { member, queues } = symptoms[0] as UnconsumedSymptom;
  const names = queues.flatMap((queue) => queue.name ?? []);
  const where = `the ${names.length === 1 ? 'queue' : 'queues'} ${plain(formatNames(names))}`;
  const senders = formatNames([...new Set(queues.flatMap((queue) => queue.senders))].sort());
  const count = formatCount(
    sumBy(queues, (queue) => queue.count),
    'message',
  );
  const wait = formatSeconds(Math.max(...queues.map(({ sinceMs }) => sinceMs)));
  const sent = `About ${count} from ${senders} have not been taken in ${wait}.`;
  if (queues.every(({ isSubscribed }) => isSubscribed))
    return {
      title: `${name} has taken no job from ${where} since its restart`,
      reason: joinSentences(sent, `${member.nodeId} subscribes, and the processes before it took such jobs promptly.`),
      advice: joinSentences(
        adviseOnRelease(release),
        `Check that ${name} uses the same broker, database and prefix as ${senders}, and that the queue is not paused.`,
      ),
    };
  const lastId = queues.find(({ isSubscribed }) => !isSubscribed)?.worker.nodeId;
  return {
    title: `${name} has no consumers left, but messages are still being sent to it`,
    reason: joinSentences(`${lastId} was the last consumer.`, names.length > 0 && `It worked on ${where}.`, sent),
    advice: joinSentences(adviseOnRelease(release), `Start a consumer of ${name}, or stop sending these messages.`),
  };
};

function formatTakeover({ job }: JobSymptom): string {
  if (!('holder' in job)) return '';
  if (job.holder !== null && job.holder !== job.failure.nodeId)
    return `${job.holder} has the lease now, and no run has succeeded there yet.`;
  if (job.isHolderStaying === true) return 'The next run will be there too.';
  return job.hasFitCandidate ? 'Another member will take it over.' : 'No other member can take it over.';
}

export const wordJob: Wording<'job'> = ({ symptoms }) => {
  const symptom = symptoms[0] as JobSymptom;
  const { service, name, failure } = symptom.job;
  const { nodeId, count, error } = failure;
  const runs = count === 1 ? 'A run has' : `${formatNumber(count)} runs in a row have`;
  const where = isScript(symptom) && count > 1 ? `, the last one on ${nodeId}` : ` on ${nodeId}`;
  return {
    title: `${service}: the ${isScript(symptom) ? 'script' : 'job'} '${truncate(name, JOB_NAME_LENGTH_MAX)}' ${count === 1 ? 'has failed' : 'keeps failing'}`,
    reason: `${runs} failed${where}, with "${truncate(error, JOB_ERROR_LENGTH_MAX)}". ${formatTakeover(symptom)}`,
    advice: `Check the ${isScript(symptom) ? 'output of the command on' : 'logs of'} ${nodeId} for the error. This is resolved when a run succeeds.`,
  };
};
