/** `MessageBus` over Kafka: puts link, publisher, topics and subscriptions together. */
import { systemTimers } from '@muster/base';
import {
  BusError,
  type BusRecord,
  type BusStatus,
  deadLetterTopic,
  type MessageBus,
  type OutgoingRecord,
  type PartitionOffsets,
  type SubscribeOptions,
  type Subscription,
  type TopicPartition,
  type TopicSpec,
} from '@muster/contracts';
import { busMetrics, type BusMetrics } from '../shared/bus-metrics.js';
import { deadLetterRecord, withoutValue } from '../shared/dead-letter.js';
import { busSettings, type MessageBusOptions } from '../shared/options.js';
import { withoutPrefix } from '../shared/prefixed-bus.js';
import { readGroupLabels } from './group-labels.js';
import { busErrorOf } from './kafka-errors.js';
import { KafkaLink } from './kafka-link.js';
import { KafkaPublisher } from './kafka-publisher.js';
import { KafkaSubscription } from './kafka-subscription.js';
import { ensureKafkaTopics, topicExists } from './topics/kafka-topics.js';
import { MissingTopics } from './topics/missing-topics.js';
import { ReplicaWatch } from './topics/replica-watch.js';

/** What the headers of a dead letter may add to a record of the largest size. Bytes. */
const DEAD_LETTER_ROOM_BYTES = 64 * 1024;

export class KafkaBus implements MessageBus {
  readonly kind = 'kafka';
  readonly #metrics: BusMetrics;
  readonly #link: KafkaLink;
  readonly #publisher: KafkaPublisher;
  readonly #replicas: ReplicaWatch;
  readonly #missingTopics: MissingTopics;
  readonly #subscriptions = new Set<KafkaSubscription>();
  readonly #deadLetterTopics = new Map<string, Promise<void>>();
  #isClosed = false;

  constructor(brokers: readonly string[], options: MessageBusOptions) {
    const settings = busSettings(options);
    const { prefix = '' } = settings.kafka;
    this.#metrics = busMetrics(options.metrics, (name) => withoutPrefix(name, prefix));
    this.#link = new KafkaLink(brokers, settings, (state) => this.#onChange(state));
    this.#publisher = new KafkaPublisher(this.#link, this.#metrics);
    this.#replicas = new ReplicaWatch(this.#link);
    this.#missingTopics = new MissingTopics({
      exists: (name) => topicExists(this.#link, name),
      prepare: async (topic) => this.#replicas.watch(await ensureKafkaTopics(this.#link, [topic])),
      timers: systemTimers,
      logger: settings.logger,
    });
    this.#metrics.observe({
      topicsMissing: () => this.#missingTopics.byTopic(),
      replicasMissing: () => this.#replicas.missing(),
      isUp: () => this.#link.isUp(),
      queued: () => this.#publisher.queued,
      clockAheadMs: () => this.#publisher.clock.aheadMs,
      lags: () => new Map([...this.#subscriptions].map((it) => [it.group, it.lag()])),
    });
  }

  get link(): KafkaLink {
    return this.#link;
  }

  async ensureTopics(topics: readonly TopicSpec[]): Promise<void> {
    await this.#link.untilUp();
    const names = topics.map(({ name }) => name);
    try {
      this.#replicas.watch(await ensureKafkaTopics(this.#link, topics));
      this.#missingTopics.watch(topics);
      this.#link.refusals.clear('create', names);
    } catch (error) {
      const { retriable, message } = busErrorOf(error, 'preparing topics');
      if (!retriable) this.#link.refusals.note('create', names, message);
      throw error;
    }
  }

  partitionCount(topic: string): Promise<number> {
    return this.#publisher.counts.of(topic);
  }

  async partitionOffsets({ topic, partition }: TopicPartition): Promise<PartitionOffsets> {
    const doing = `reading the offsets of '${topic}'`;
    const partitions = await this.#link.withAdmin(doing, (admin) => admin.fetchTopicOffsets(topic), 'offsets');
    const found = partitions.find((offsets) => offsets.partition === partition);
    if (found === undefined) throw new BusError('BUS_FAILED', false, `${doing}: it has no partition ${partition}`);
    return { start: BigInt(found.low), end: BigInt(found.high) };
  }

  groupLabels(group: string): Promise<readonly string[] | null> {
    return readGroupLabels(this.#link, group);
  }

  publish(topic: string, records: readonly OutgoingRecord[]): Promise<void> {
    if (this.#isClosed) return Promise.reject(this.#link.downError());
    return this.#publisher.publish(topic, records);
  }

  subscribe(options: SubscribeOptions): Promise<Subscription> {
    if (this.#isClosed) return Promise.reject(this.#link.downError());
    const subscription: KafkaSubscription = new KafkaSubscription(options, {
      link: this.#link,
      metrics: this.#metrics,
      deadLetter: (at, record, reason) => this.#deadLetter(at, record, reason),
      onClosed: () => this.#subscriptions.delete(subscription),
    });
    this.#subscriptions.add(subscription);
    return Promise.resolve(subscription);
  }

  status(): BusStatus {
    return this.#link.status();
  }

  async close(): Promise<void> {
    await Promise.all([...this.#subscriptions].map((subscription) => subscription.close()));
    this.#isClosed = true;
    await this.#publisher.close();
    this.#replicas.close();
    this.#missingTopics.close();
    this.#link.close();
  }

  #onChange(state: BusStatus['state']): void {
    const { logger } = this.#link.settings;
    if (state === 'up') {
      if (this.#link.status().wasUp === true) this.#metrics.reconnected();
      logger.info({ brokers: this.#link.brokers }, 'connected to Kafka');
    } else if (state === 'down') {
      logger.warn({ brokers: this.#link.brokers, detail: this.#link.status().detail }, 'Kafka is away');
      this.#publisher.rejectWaiting();
    }
  }

  async #deadLetter(at: TopicPartition, record: BusRecord, reason: string): Promise<void> {
    const spec = deadLetterTopic(at.topic);
    await this.#ensureDeadLetterTopic(spec);
    // Without the prefix, so that a reader of the dead letter can republish under this name.
    const topic = withoutPrefix(at.topic, this.#link.settings.kafka.prefix ?? '');
    const letter = deadLetterRecord({ topic, partition: at.partition }, record, reason, Date.now());
    try {
      await this.#publisher.publish(spec.name, [letter], this.#link.settings.recordBytesMax + DEAD_LETTER_ROOM_BYTES);
    } catch (error) {
      if (!(error instanceof BusError && error.code === 'BUS_RECORD_TOO_LARGE')) throw error;
      await this.#publisher.publish(spec.name, [withoutValue(letter)]);
    }
    this.#metrics.deadLettered(at.topic);
    this.#link.settings.logger.error(
      { topic: at.topic, partition: at.partition, offset: String(record.offset), reason },
      'a record could not be processed and was sent to the dead-letter topic',
    );
  }

  #ensureDeadLetterTopic(spec: TopicSpec): Promise<void> {
    const known = this.#deadLetterTopics.get(spec.name);
    if (known !== undefined) return known;
    const ensured = ensureKafkaTopics(this.#link, [spec])
      .then((topics) => this.#replicas.watch(topics))
      .catch((error: unknown) => {
        // A topic with other settings will do, as long as it stores the dead letter.
        if (error instanceof BusError && error.code === 'BUS_TOPIC_SHAPE') return;
        this.#deadLetterTopics.delete(spec.name);
        throw error;
      });
    this.#deadLetterTopics.set(spec.name, ensured);
    return ensured;
  }
}
