/** Words why a Kafka consumer is stuck. */
import type { ConsumerCrash, ConsumerVerdict, Standstill, TopicPartition } from '@muster/contracts';
import { formatCount, formatSeconds } from './format.js';

/** A longer name is shortened, so that the cause still fits into a reason. */
const NAME_LENGTH_MAX = 100;
const CRASHED = 'has crashed and does not restart';

export const shorten = (text: string, lengthMax: number): string =>
  text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1).toWellFormed()}…`;

export const quoteName = (name: string): string => `"${shorten(name, NAME_LENGTH_MAX)}"`;

export const formatPartition = ({ topic, partition }: TopicPartition): string =>
  `partition ${partition} of ${quoteName(topic)}`;

/** True if the verdict is about a partition as the brokers show it, and not about the consumer that holds it. */
export const isOfPartition = ({ kind }: ConsumerVerdict): boolean =>
  kind === 'partition-still' || kind === 'partition-withheld' || kind === 'rebalancing';

/** The error that the verdict quotes; empty if it has none. */
export const errorOfVerdict = (verdict: ConsumerVerdict): string => ('error' in verdict ? verdict.error : '');

/** `it has made no progress on partition 3 of "orders" in group "billing" for 12 s; its handler hangs at offset 7`. */
export function formatVerdict(verdict: ConsumerVerdict): string {
  const error = errorOfVerdict(verdict);
  return error === '' ? formatWithoutError(verdict) : `${formatWithoutError(verdict)}: ${error}`;
}

/** The same, for a place that shows the error apart. */
export function formatWithoutError(verdict: ConsumerVerdict): string {
  if (!('stillMs' in verdict))
    return [`its consumer of group ${quoteName(verdict.group)} ${CRASHED}`, ...formatCrashCause(verdict)].join(': ');
  const cause = formatVerdictCause(verdict);
  const partition = formatPartition(verdict);
  if (isOfPartition(verdict)) return `${partition}: ${cause}`;
  return `it has made no progress on ${partition} in group ${quoteName(verdict.group)} ${formatWait(verdict)}; ${cause}`;
}

/** The verdict without its group, its partition and its error. */
export function formatVerdictCause(verdict: ConsumerVerdict): string {
  switch (verdict.kind) {
    case 'hanging':
      return `its handler hangs at offset ${verdict.offset}`;
    case 'outlasting':
      return `its handler outlasts the session timeout, so the group rebalances and repeats offset ${verdict.offset}`;
    case 'not-advancing':
      return `it does not go on with offset ${verdict.offset}`;
    case 'uncommitted':
      return `the brokers see no commit after offset ${verdict.offset}`;
    case 'failing':
      return `offset ${verdict.offset} has failed ${verdict.count} times`;
    case 'repeating':
      return `it has gone back to offset ${verdict.offset} ${verdict.count} times`;
    case 'not-fetching':
      return 'it has stopped fetching although the brokers answer';
    case 'not-releasing':
      return 'it does not give the partition up to the member that is to take it';
    case 'partition-still':
      return `no progress ${formatWait(verdict)}`;
    case 'partition-withheld':
      return `no progress ${formatWait(verdict)}; its owner does not give it up`;
    case 'rebalancing':
      return `the group has been rebalancing for ${formatSeconds(verdict.stillMs)}`;
    case 'crashed':
    case 'no-codec':
    case 'refused':
      return `it ${CRASHED}`;
  }
}

function formatWait(verdict: Standstill): string {
  const { kind, stillMs, waiting } = verdict;
  const isExact = isOfPartition(verdict) || kind === 'uncommitted' || kind === 'not-releasing';
  const records = waiting === 0 ? '' : `, with ${isExact ? '' : 'at least '}${formatCount(waiting, 'record')} waiting`;
  return `for ${formatSeconds(stillMs)}${records}`;
}

function formatCrashCause(crash: ConsumerCrash): string[] {
  switch (crash.kind) {
    case 'crashed':
      return crash.record ? [`offset ${crash.record.offset} of ${formatPartition(crash.record)} has failed`] : [];
    case 'no-codec':
      return [`its client has no codec for records that are compressed with ${crash.codec}`];
    case 'refused':
      return [`Kafka returns ${crash.code}${crash.topic === undefined ? '' : ` for the topic ${crash.topic}`}`];
  }
}

/** The limit of a check's detail in the contracts. Characters. */
const CHECK_DETAIL_LENGTH_MAX = 256;

/** The verdict as the `detail` of its check. */
export const formatVerdictInCheck = (verdict: ConsumerVerdict): string =>
  shorten(formatVerdict(verdict), CHECK_DETAIL_LENGTH_MAX);

/** What to do about a stuck consumer. The verdict is undefined if its member has sent only a text. */
export function adviseOnVerdict(verdict: ConsumerVerdict | undefined): string {
  if (verdict?.kind === 'refused')
    return ['TOPIC_AUTHORIZATION_FAILED', 'GROUP_AUTHORIZATION_FAILED'].includes(verdict.code)
      ? 'Give its Kafka user the Read permission on its topics and on its group, then restart it.'
      : "Look up Kafka's error code in the details, and correct the setting of the consumer or topic that it concerns. Then restart the consumer.";
  return (verdict && ADVICE[verdict.kind]) ?? 'Check its logs for an error of its Kafka client, then restart it.';
}

const ADVICE: Readonly<Partial<Record<ConsumerVerdict['kind'], string>>> = {
  failing: 'Fix the handler or skip that record. A restart will fail on it again.',
  hanging: 'Check its handler for a call without a timeout, then restart it.',
  outlasting: 'Call heartbeat() in its handler, raise sessionTimeout, or shorten the work.',
  'no-codec': 'Register that codec in CompressionCodecs of kafkajs. A restart will fail on the same records.',
};
