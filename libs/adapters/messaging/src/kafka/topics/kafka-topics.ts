/**
 * Creates missing topics, and accepts existing ones unless they would lose records. Reports the settings that an
 * operator should or must change.
 */
import { BusError, type TopicSpec } from '@muster/contracts';
import type { Admin, ITopicMetadata } from 'kafkajs';
import { Signal } from '../../shared/signal.js';
import { isForbidden, rootFault } from '../kafka-errors.js';
import type { KafkaLink } from '../kafka-link.js';
import {
  type BrokerFacts,
  copiesToTry,
  createCommand,
  essentialSettings,
  type ExistingTopic,
  missingSettings,
  remarksOn,
  settingsFor,
  type TopicSetting,
  whyUnusable,
} from './wanted-topic.js';

const POLL_MS = 50;
/** The protocol's config source for a topic-level setting. */
const SET_FOR_THE_TOPIC = 1;
/** Topics already reported, per link. */
const warned = new WeakMap<KafkaLink, Set<string>>();

/** Resolves with the topics as they are. */
export async function ensureKafkaTopics(link: KafkaLink, topics: readonly TopicSpec[]): Promise<ExistingTopic[]> {
  if (topics.length === 0) return [];
  const listed = new Set<string>();
  for (const { name } of topics) if (await topicExists(link, name)) listed.add(name);
  const brokers = link.brokerFacts();
  const missing = topics.filter((topic) => !listed.has(topic.name));
  if (missing.length > 0) await create(link, missing, brokers);
  const existing = await describe(link, topics);
  for (const topic of topics) {
    const found = existing.get(topic.name);
    if (found === undefined) continue;
    const as = listed.has(topic.name) ? await complete(link, topic, found) : found;
    const fault = whyUnusable(topic, as, brokers);
    if (fault !== null) throw new BusError('BUS_TOPIC_SHAPE', false, fault);
    warnOnce(link, topic, as, brokers);
  }
  return [...existing.values()];
}

const withTopicAdmin = <T>(link: KafkaLink, doing: string, work: (admin: Admin) => Promise<T>): Promise<T> =>
  link.withAdmin(doing, work, 'topics');

/** False also for a topic that this process may not see. */
export const topicExists = (link: KafkaLink, name: string): Promise<boolean> =>
  withTopicAdmin(link, `looking for '${name}'`, (admin) => exists(admin, name));

/** Asks by name: a list of all topics fails while any topic of anybody lacks a leader. */
async function exists(admin: Admin, name: string): Promise<boolean> {
  try {
    await admin.fetchTopicMetadata({ topics: [name] });
    return true;
  } catch (error) {
    const { type = '' } = rootFault(error);
    if (type === 'LEADER_NOT_AVAILABLE') return true;
    if (['UNKNOWN_TOPIC_OR_PARTITION', 'INVALID_TOPIC_EXCEPTION'].includes(type) || isForbidden(error)) return false;
    throw error;
  }
}

const REFUSED_SETTING = ['INVALID_CONFIG', 'POLICY_VIOLATION'];

type ChooseSettings = (topic: TopicSpec) => Readonly<Record<string, string>>;

async function create(link: KafkaLink, missing: readonly TopicSpec[], brokers: BrokerFacts): Promise<void> {
  const faults = new Map<string, { readonly type: string; readonly message: string }>();
  const attempt = async (
    topics: readonly TopicSpec[],
    copies: number,
    chooseSettings: ChooseSettings,
  ): Promise<void> => {
    for (const { name } of topics) faults.delete(name);
    for (const [name, fault] of await tryToCreate(link, topics, copies, chooseSettings)) faults.set(name, fault);
  };
  let left = missing;
  for (const copies of copiesToTry(brokers)) {
    await attempt(left, copies, (topic) => settingsFor(topic, copies));
    // Some Kafka services fix `min.insync.replicas`, and refuse a topic that sets it.
    const overruled = left.filter(({ name }) => REFUSED_SETTING.includes(faults.get(name)?.type ?? ''));
    if (overruled.length > 0) await attempt(overruled, copies, essentialSettings);
    left = left.filter(({ name }) => faults.get(name)?.type === 'INVALID_REPLICATION_FACTOR');
    if (left.length === 0) break;
  }
  const refused = missing.filter(({ name }) => faults.has(name));
  if (refused.length === 0) return;
  const names = refused.map(({ name }) => `'${name}'`).join(', ');
  const why = faults.get(refused[0]?.name ?? '')?.message;
  const commands = refused.map((topic) => createCommand(topic, brokers)).join('\n');
  throw new BusError(
    'BUS_FAILED',
    false,
    `missing, or hidden from this process, which cannot create it: ${names} (${why}). Create it:\n${commands}`,
  );
}

/** Returns errors by topic. A topic that another process created first is not an error. */
async function tryToCreate(
  link: KafkaLink,
  topics: readonly TopicSpec[],
  copies: number,
  chooseSettings: ChooseSettings,
): Promise<Map<string, { readonly type: string; readonly message: string }>> {
  const work = (admin: Admin): Promise<unknown> =>
    admin
      // Waiting for leaders is done below: the library's own wait fails on topics that were created.
      .createTopics({
        waitForLeaders: false,
        topics: topics.map((topic) => ({
          topic: topic.name,
          numPartitions: topic.partitionCount,
          replicationFactor: copies,
          configEntries: Object.entries(chooseSettings(topic)).map(([name, value]) => ({ name, value })),
        })),
      })
      .catch((error: unknown) => error);
  const outcome = await withTopicAdmin(link, `creating ${topics.map(({ name }) => name).join(', ')}`, work);
  if (!(outcome instanceof Error)) return new Map();
  const faults = errorsOf(outcome).map((error) => ({ topic: (error as { topic?: string }).topic, ...named(error) }));
  if (faults.some(({ topic }) => topic === undefined)) throw outcome;
  return new Map(
    faults.filter(({ type }) => type !== 'TOPIC_ALREADY_EXISTS').map((fault) => [fault.topic as string, fault]),
  );
}

function named(error: unknown): { readonly type: string; readonly message: string } {
  const { type = '', message = String(error) } = rootFault(error);
  return { type, message };
}

/** Other errors mean that permission is missing, or that the service does not support the request. */
const isRetriable = (error: unknown): boolean => !(error instanceof BusError) || error.retriable;

const errorsOf = (error: unknown): readonly unknown[] => {
  const several = (error as { errors?: unknown }).errors;
  return Array.isArray(several) && several.length > 0 ? several : [error];
};

/** Applies settings that the topic does not set itself, if permitted. Returns the resulting topic. */
async function complete(link: KafkaLink, topic: TopicSpec, found: ExistingTopic): Promise<ExistingTopic> {
  const missing = missingSettings(topic, found);
  if (found.settings === null || Object.keys(missing).length === 0) return found;
  const { ConfigResourceTypes } = await link.library();
  // The request replaces all topic-level settings, so it must repeat the existing ones.
  const own = [...found.settings].filter(([, { isOwn }]) => isOwn).map(([name, { value }]) => [name, value] as const);
  const configEntries = [...own, ...Object.entries(missing)].map(([name, value]) => ({ name, value }));
  try {
    await withTopicAdmin(link, `setting ${Object.keys(missing).join(', ')} of '${topic.name}'`, (admin) =>
      admin.alterConfigs({
        validateOnly: false,
        resources: [{ type: ConfigResourceTypes.TOPIC, name: topic.name, configEntries }],
      }),
    );
  } catch (error) {
    if (isRetriable(error)) throw error;
    return found;
  }
  link.settings.logger.info({ topic: topic.name, ...missing }, 'a topic was given settings that it lacked');
  const settings = new Map(found.settings);
  for (const [name, value] of Object.entries(missing)) settings.set(name, { value, isOwn: true });
  return { ...found, settings };
}

function warnOnce(link: KafkaLink, topic: TopicSpec, as: ExistingTopic, brokers: BrokerFacts): void {
  const known = warned.get(link) ?? new Set();
  warned.set(link, known);
  if (known.has(topic.name)) return;
  known.add(topic.name);
  for (const remark of remarksOn(topic, as, brokers))
    link.settings.logger.warn({ topic: topic.name }, `a topic is used as it is: ${remark}`);
}

/** Waits until every partition of every topic has a leader. */
async function describe(link: KafkaLink, topics: readonly TopicSpec[]): Promise<ReadonlyMap<string, ExistingTopic>> {
  const names = topics.map(({ name }) => name);
  const dueMs = performance.now() + link.settings.requestTimeoutMs;
  for (;;) {
    const found = await withTopicAdmin(link, 'reading the shape of topics', (admin) => readyTopics(admin, names));
    if (found !== null) {
      const settings = await settingsOf(link, names);
      return new Map(found.map((it) => [it.name, existingTopic(it, settings?.get(it.name) ?? null)]));
    }
    if (performance.now() > dueMs)
      throw new BusError(
        'BUS_TIMEOUT',
        true,
        `topics ${names.join(', ')} have no leader after ${link.settings.requestTimeoutMs} ms`,
      );
    await new Signal().wait(POLL_MS);
  }
}

const existingTopic = (
  { name, partitions }: ITopicMetadata,
  settings: ReadonlyMap<string, TopicSetting> | null,
): ExistingTopic => ({
  name,
  settings,
  partitionCount: partitions.length,
  replicaCount: replicaCountOf(partitions),
});

export const replicaCountOf = (partitions: ITopicMetadata['partitions']): number =>
  Math.min(...partitions.map(({ replicas }) => replicas.length));

/** Null while one of them cannot be used yet. */
async function readyTopics(admin: Admin, names: readonly string[]): Promise<readonly ITopicMetadata[] | null> {
  try {
    const { topics } = await admin.fetchTopicMetadata({ topics: [...names] });
    const isReady =
      topics.length >= names.length &&
      topics.every(
        (topic) => topic.partitions.length > 0 && topic.partitions.every((partition) => partition.leader >= 0),
      );
    return isReady ? topics : null;
  } catch (error) {
    if (['UNKNOWN_TOPIC_OR_PARTITION', 'LEADER_NOT_AVAILABLE'].includes(rootFault(error).type ?? '')) return null;
    throw error;
  }
}

/** Null if reading them is not permitted; the topics may still be fine. */
async function settingsOf(
  link: KafkaLink,
  names: readonly string[],
): Promise<ReadonlyMap<string, ReadonlyMap<string, TopicSetting>> | null> {
  const { ConfigResourceTypes } = await link.library();
  try {
    const { resources } = await withTopicAdmin(link, 'reading the settings of topics', (admin) =>
      admin.describeConfigs({
        includeSynonyms: false,
        resources: names.map((name) => ({ type: ConfigResourceTypes.TOPIC, name })),
      }),
    );
    return new Map(
      resources.map(({ resourceName, configEntries }) => [
        resourceName,
        new Map(
          configEntries.map(({ configName, configValue, configSource }) => [
            configName,
            { value: configValue, isOwn: Number(configSource) === SET_FOR_THE_TOPIC },
          ]),
        ),
      ]),
    );
  } catch (error) {
    if (isRetriable(error)) throw error;
    return null;
  }
}
