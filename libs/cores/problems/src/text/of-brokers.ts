/** Words the failures of a Kafka cluster, or of the topic or broker in it that fails. */
import { formatCount, formatNames, plain } from '@muster/explain';
import {
  countFailuresOrStreak,
  formatDescribeTopicCommand,
  formatLeaderlessCommand,
  formatTopicAclsCommand,
  listCallingServices,
  sumBy,
} from '@muster/reports';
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
  /** Says that the sends are refused, and with which error code. */
  readonly refusal: string;
}

const WITH_LOGIN = 'add --command-config FILE for SASL or TLS';

const WORDS_BY_KIND: Readonly<Record<KafkaAnswerKind, (phrases: Phrases) => Words>> = {
  'topic-missing': ({ topics, services, refusal }) => ({
    title: `Kafka does not have ${topics}`,
    reason: `${refusal} No such topic exists, or it lacks the partition.`,
    advice: `Create ${topics}, or correct the name in ${services}. If it was deleted, find out by whom.`,
  }),
  'topic-denied': ({ topics, topic, services, place, refusal }) => ({
    title: `Kafka does not allow ${services} to write to ${topics}`,
    reason: `${refusal} The client is connected, but has no permission for that topic.`,
    advice: `Give the Kafka user of ${services} the Write permission on ${topics}. List its ACLs (needs Describe on the cluster; ${WITH_LOGIN}): ${formatTopicAclsCommand({ place, topic })}`,
  }),
  'record-too-large': ({ topics, services, refusal }) => ({
    title: `Records for ${topics} are too large for Kafka`,
    reason: `${refusal} Sending the same records again cannot help.`,
    advice: `Find out what has made the records or batches of ${services} larger, and shrink or compress them. Or raise max.message.bytes of ${topics}, and any such limit of the producer.`,
  }),
  'no-leader': (phrases) => ({
    title: `A partition of ${phrases.topics} has no leader in Kafka`,
    reason: `${phrases.refusal} No broker with a current copy of that partition is available.`,
    advice: `Bring back a broker that holds the partition. List it with its replicas (${WITH_LOGIN}): ${formatLeaderlessCommand(phrases)}`,
  }),
  'too-few-replicas': (phrases) => ({
    title: `Kafka has too few in-sync replicas of ${phrases.topics}`,
    reason: `${phrases.refusal} Fewer replicas are in sync than min.insync.replicas demands.`,
    advice: `Bring back the brokers that are listed under Replicas but not under Isr, and check that min.insync.replicas does not exceed the number of replicas. List them (${WITH_LOGIN}): ${formatDescribeTopicCommand(phrases)}`,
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
  return WORDS_BY_KIND[kind]({
    topics: topicsPhrase,
    topic: topics[0] ?? '',
    services,
    brokers: formatNames(brokers.map(plain)),
    place,
    sends,
    refusal: `${refuser} returns ${formatNames(codes)} for ${topicsPhrase}, which has failed or blocked ${sends}.`,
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
