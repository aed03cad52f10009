/** Words the failures of a Kafka cluster, or of the topic or broker in it that fails. */
import { formatCount, formatNames, formatWork, plain } from '@muster/explain';
import { formatDescribeTopicCommand, formatLeaderlessCommand, formatTopicAclsCommand } from '@muster/report-texts';
import { countFailuresOrStreak, listCallingServices, sumBy } from '@muster/reports';
import { extractKeyName } from '../input/facts.js';
import type { BrokersCause } from '../links/cause.js';
import { type KafkaAnswer, type KafkaAnswerKind, listKafkaAnswers } from '../links/kafka-answers.js';
import { wordServer } from './of-targets.js';
import { chooseVerb, joinSentences } from './phrases.js';
import type { Wording, Words } from './words.js';

/** Holds the parts from which the sentences about one kind of answer are built. */
interface Phrases {
  /** Names the topics, as in "the topic orders". */
  readonly topics: string;
  /** Holds the topic that a command asks about. */
  readonly topic: string;
  readonly services: string;
  readonly brokers: string;
  /** Holds the address of a broker that a command can ask. */
  readonly place: string;
  /** Counts the sends, as in "12 sends in shop (2 members)". */
  readonly sends: string;
  /** Names the error codes. */
  readonly codes: string;
  /** Says that the sends are refused, and with which error code. */
  readonly refusal: string;
}

const WITH_LOGIN = 'add --command-config FILE for SASL or TLS';

/** Words a send that is refused for lack of a permission on something other than its topic. */
const wordMissingRight =
  (resource: string, permission: string) =>
  ({ topics, services, refusal }: Phrases): Words => ({
    title: `Kafka denies ${services} a permission that its sends to ${topics} need`,
    reason: `${refusal} The client is connected, but has no permission for ${resource}.`,
    advice: `Give the Kafka user of ${services} the ${permission} permission on ${resource}.`,
  });

const WORDS_BY_KIND: Readonly<Record<KafkaAnswerKind, (phrases: Phrases) => Words>> = {
  'topic-missing': ({ topics, services, refusal }) => ({
    title: `Kafka does not have ${topics}`,
    reason: `${refusal} No such topic exists, or it lacks the partition.`,
    advice: `Create ${topics}, or correct the name in ${services}. If it was deleted, find out by whom.`,
  }),
  'topic-invalid': ({ topics, services, refusal }) => ({
    title: `Kafka does not accept the name of ${topics}`,
    reason: `${refusal} The name is not allowed, or it is that of one of Kafka's internal topics.`,
    advice: `Correct the topic's name in ${services}. It may have up to 249 ASCII letters, digits, dots, underscores and hyphens.`,
  }),
  'topic-denied': ({ topics, topic, services, place, refusal }) => ({
    title: `Kafka does not allow ${services} to write to ${topics}`,
    reason: `${refusal} The client is connected, but has no permission for that topic.`,
    advice: `Give the Kafka user of ${services} the Write permission on ${topics}. List its ACLs (needs Describe on the cluster; ${WITH_LOGIN}): ${formatTopicAclsCommand({ place, topic })}`,
  }),
  'cluster-denied': wordMissingRight('the cluster', 'IdempotentWrite'),
  'group-denied': wordMissingRight('the consumer group whose offsets it commits', 'Read'),
  'transaction-denied': wordMissingRight('its transactional id', 'Write'),
  'record-too-large': ({ topics, services, refusal }) => ({
    title: `Records for ${topics} are too large for Kafka`,
    reason: `${refusal} Sending the same records again cannot help.`,
    advice: `Find out what has made the records or batches of ${services} larger, and shrink or compress them. Or raise max.message.bytes of ${topics}, and any such limit of the producer.`,
  }),
  'record-invalid': (phrases) => ({
    title: `Kafka rejects the records for ${phrases.topics} as invalid`,
    reason: `${phrases.refusal} A compacted topic gives this answer to records without a key, and so does a broker that checks schemas to records that do not fit.`,
    advice: `Check whether cleanup.policy of ${phrases.topics} includes compact. If so, give every record of ${phrases.services} a key, or undo that setting. Show the settings (${WITH_LOGIN}): ${formatDescribeTopicCommand(phrases)}`,
  }),
  'record-corrupt': (phrases) => ({
    title: `Kafka rejects the records for ${phrases.topics} as corrupt`,
    reason: `${phrases.refusal} Their checksum or size is wrong. Older brokers also give this answer to records without a key on a compacted topic.`,
    advice: `Check whether the Kafka client or the compression codec of ${phrases.services} has changed, and whether cleanup.policy of ${phrases.topics} includes compact (${WITH_LOGIN}): ${formatDescribeTopicCommand(phrases)}`,
  }),
  'record-time': ({ topics, services, refusal }) => ({
    title: `Kafka rejects the timestamps of the records for ${topics}`,
    reason: `${refusal} They are further from the broker's time than the topic allows.`,
    advice: `Check the clock of ${services}, and that any timestamp it sets is in milliseconds. If the times are right, raise message.timestamp.before.max.ms or message.timestamp.after.max.ms of ${topics}.`,
  }),
  'record-codec': ({ topics, services, refusal }) => ({
    title: `Kafka does not accept the compression of the records for ${topics}`,
    reason: `${refusal} The broker, or the version of the protocol that the client speaks, lacks that codec.`,
    advice: `Choose another compression in the producer of ${services}, such as gzip, or upgrade its Kafka client.`,
  }),
  policy: ({ topics, services, refusal }) => ({
    title: `A policy of Kafka forbids the sends to ${topics}`,
    reason: `${refusal} They break a rule that the operator of this Kafka has set, such as a limit of its plan.`,
    advice: `Ask the operator of this Kafka which rule applies to ${topics}. Then change the topic, or what ${services} sends.`,
  }),
  'producer-fenced': ({ topics, services, refusal }) => ({
    title: `Kafka has fenced off the producer of ${services} for ${topics}`,
    reason: `${refusal} Another producer has taken its transactional id, or its transaction has timed out.`,
    advice: `Give each member of ${services} a transactional id of its own, and commit within the transaction timeout. A fenced producer must be replaced, so restart the members that still fail.`,
  }),
  'producer-sequence': ({ topics, services, refusal }) => ({
    title: `Kafka has lost track of the producer of ${services} for ${topics}`,
    reason: `${refusal} What Kafka remembers of this idempotent producer does not fit its records.`,
    advice: `Restart the members of ${services} that fail, so that they get new producer ids. If it happens again, check whether their sends run concurrently, or whether a producer idles until Kafka forgets it.`,
  }),
  refused: ({ topics, services, codes, refusal }) => ({
    title: `Kafka refuses the sends to ${topics}`,
    reason: `${refusal} Kafka is reachable, and this is its answer.`,
    advice: `Look up ${codes} among the error codes of Kafka's protocol. Then check what has changed in the settings of ${topics}, or in the producer of ${services}.`,
  }),
  'no-leader': (phrases) => ({
    title: `A partition of ${phrases.topics} has no leader in Kafka`,
    reason: `${phrases.refusal} No broker with a current copy of that partition is available.`,
    advice: `Bring back a broker that holds the partition. List it with its replicas (${WITH_LOGIN}): ${formatLeaderlessCommand(phrases)}`,
  }),
  'leader-moved': (phrases) => ({
    title: `Sends to ${phrases.topics} do not find the leader of their partition in Kafka`,
    reason: `${phrases.refusal} This answer is ordinary while a leader moves, but it has outlasted the client's retries.`,
    advice: `Check whether the leaders of ${phrases.topics} keep changing, and that no two brokers advertise the same address. List the leaders (${WITH_LOGIN}): ${formatDescribeTopicCommand(phrases)}`,
  }),
  'too-few-replicas': (phrases) => ({
    title: `Kafka has too few in-sync replicas of ${phrases.topics}`,
    reason: `${phrases.refusal} Fewer replicas are in sync than min.insync.replicas demands.`,
    advice: `Bring back the brokers that are listed under Replicas but not under Isr, and check that min.insync.replicas does not exceed the number of replicas. List them (${WITH_LOGIN}): ${formatDescribeTopicCommand(phrases)}`,
  }),
  'slow-replicas': (phrases) => ({
    title: `The replicas of ${phrases.topics} do not confirm records in time`,
    reason: `${phrases.refusal} The leader has answered, but its followers had not copied the records within the producer's timeout.`,
    advice: `Check the load of the followers under Isr, and the timeout of the producer in ${phrases.services}. List them (${WITH_LOGIN}): ${formatDescribeTopicCommand(phrases)}`,
  }),
  storage: (phrases) => ({
    title: `Kafka cannot write ${phrases.topics} to its disk`,
    reason: `${phrases.refusal} A log directory that holds a partition of it is full or has failed.`,
    advice: `Check the disks of the brokers that hold ${phrases.topics}. List them (${WITH_LOGIN}): ${formatDescribeTopicCommand(phrases)}`,
  }),
  'broker-silent': ({ brokers, topics, sends }) => ({
    title: `The Kafka broker at ${brokers} is not responding`,
    reason: `Blocked for over 5 s: ${sends}, such as those to ${topics}. Another broker of this Kafka is responding.`,
    advice: `Check the broker at ${brokers}: its process, its disk, and the network to it. If it is healthy, check the followers for which it may wait.`,
  }),
  overtaken: (phrases) => ({
    title: `Sends to ${phrases.topics} are blocked, while Kafka accepts other sends`,
    reason: `Blocked for over 5 s: ${phrases.sends}. Later sends have succeeded. The client does not show Kafka's response, so Muster cannot say what is wrong with the topic.`,
    advice: `Check that the topic exists, and that each of its partitions has a leader that answers and enough in-sync replicas (${WITH_LOGIN}): ${formatDescribeTopicCommand(phrases)}`,
  }),
};

function wordAnswer({ kind, calls, topics, brokers }: KafkaAnswer, { servers: [first] }: BrokersCause): Words {
  const place = first.kind === 'dependency' ? first.target.place : extractKeyName(first.key);
  const names = topics.map(plain);
  const topicsPhrase = `the ${chooseVerb(names.length, 'topic', 'topics')} ${formatNames(names)}`;
  const services = formatNames(listCallingServices(calls));
  const count = sumBy(calls, ({ failures }) => countFailuresOrStreak(failures));
  const members = formatCount(new Set(calls.map(({ from }) => from)).size, 'member');
  const sends = `${formatCount(count, 'send')} in ${services} (${members})`;
  const codes = [...new Set(calls.flatMap(({ failures }) => failures?.code ?? []))].map(plain);
  // Confluent's client gives this code also for a record above its own limit, which it never sends.
  const refuser = codes.includes('ERR_MSG_SIZE_TOO_LARGE') ? `Kafka at ${place}, or its client,` : `Kafka at ${place}`;
  const handlers = [...new Set(calls.flatMap(({ failures }) => failures?.sentBy ?? []))].map(formatWork);
  const ofHandlers = handlers.length > 0 && `They come from ${plain(formatNames(handlers))}.`;
  return WORDS_BY_KIND[kind]({
    topics: topicsPhrase,
    topic: topics[0] ?? '',
    services,
    brokers: formatNames(brokers.map(plain)),
    place,
    sends,
    codes: formatNames(codes),
    refusal: joinSentences(
      `${refuser} returns ${formatNames(codes)} for ${topicsPhrase}, which has failed or blocked ${sends}.`,
      ofHandlers,
    ),
  });
}

export const wordBrokers: Wording<'brokers'> = (cause, context) => {
  const [answer, ...otherAnswers] = listKafkaAnswers(cause).map((found) => wordAnswer(found, cause));
  if (answer !== undefined)
    return {
      title: answer.title,
      reason: joinSentences(answer.reason, ...otherAnswers.map(({ title, reason }) => `${title}: ${reason}`)),
      advice: joinSentences(...[answer, ...otherAnswers].map(({ advice }) => advice)),
    };
  const [first, ...others] = cause.servers;
  const words = wordServer(first, context);
  const ofOthers = others
    .map((broker) => wordServer(broker, context))
    .map(({ title, reason }) => `${title}: ${reason}`);
  const ofBus = cause.isBus && "Muster's leading coordinator cannot reach Kafka either.";
  return { ...words, reason: joinSentences(words.reason, ofBus, ...ofOthers) };
};
