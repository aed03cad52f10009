/**
 * Transparently prefixes every topic and group, so that clusters with different prefixes can share one Kafka. Errors
 * and logs show the prefixed names.
 */
import {
  type BusStatus,
  type MessageBus,
  type OutgoingRecord,
  partitionKey,
  type PartitionOffsets,
  type RecordBatch,
  type SubscribeOptions,
  type Subscription,
  type TopicPartition,
  type TopicSpec,
} from '@muster/contracts';

type Whole = MessageBus & Required<Pick<MessageBus, 'partitionCount' | 'groupLabels'>>;

export const withPrefix = (bus: Whole, prefix: string): MessageBus =>
  prefix === '' ? bus : new PrefixedBus(bus, prefix);

export class PrefixedBus implements MessageBus {
  readonly partitionOffsets?: (at: TopicPartition) => Promise<PartitionOffsets>;

  constructor(
    private readonly bus: Whole,
    private readonly prefix: string,
  ) {
    const read = bus.partitionOffsets?.bind(bus);
    if (read !== undefined) this.partitionOffsets = (at) => read({ ...at, topic: this.#wire(at.topic) });
  }

  get kind(): MessageBus['kind'] {
    return this.bus.kind;
  }

  ensureTopics(topics: readonly TopicSpec[]): Promise<void> {
    return this.bus.ensureTopics(topics.map((topic) => ({ ...topic, name: this.#wire(topic.name) })));
  }

  partitionCount(topic: string): Promise<number> {
    return this.bus.partitionCount(this.#wire(topic));
  }

  groupLabels(group: string): Promise<readonly string[] | null> {
    return this.bus.groupLabels(this.#wire(group));
  }

  publish(topic: string, records: readonly OutgoingRecord[]): Promise<void> {
    return this.bus.publish(this.#wire(topic), records);
  }

  async subscribe(options: SubscribeOptions): Promise<Subscription> {
    const { topics, group, positions, onBatch } = options;
    const subscription = await this.bus.subscribe({
      ...options,
      topics: topics.map((topic) => this.#wire(topic)),
      group: this.#wire(group),
      ...(typeof positions === 'function' ? { positions: (assigned) => this.#positions(positions, assigned) } : {}),
      onBatch: (batch: RecordBatch) => onBatch({ ...batch, topic: this.#own(batch.topic) }),
    });
    return {
      ready: subscription.ready,
      assigned: () => subscription.assigned().map((at) => this.#ownPlace(at)),
      memberId: () => subscription.memberId?.() ?? null,
      lag: () => subscription.lag(),
      pause: () => subscription.pause(),
      resume: () => subscription.resume(),
      close: () => subscription.close(),
    };
  }

  status(): BusStatus {
    const status = this.bus.status();
    if (status.refusals === undefined) return status;
    return { ...status, refusals: status.refusals.map((it) => ({ ...it, topic: this.#own(it.topic) })) };
  }

  close(): Promise<void> {
    return this.bus.close();
  }

  #wire(name: string): string {
    return `${this.prefix}${name}`;
  }

  #own(name: string): string {
    return withoutPrefix(name, this.prefix);
  }

  #ownPlace({ topic, partition }: TopicPartition): TopicPartition {
    return { topic: this.#own(topic), partition };
  }

  async #positions(
    read: Exclude<SubscribeOptions['positions'], 'bus' | undefined>,
    assigned: readonly TopicPartition[],
  ): Promise<ReadonlyMap<string, bigint>> {
    const known = await read(assigned.map((at) => this.#ownPlace(at)));
    return new Map(
      assigned.flatMap((at) => {
        const position = known.get(partitionKey(this.#ownPlace(at)));
        return position === undefined ? [] : [[partitionKey(at), position] as const];
      }),
    );
  }
}

export const withoutPrefix = (name: string, prefix: string): string =>
  name.startsWith(prefix) ? name.slice(prefix.length) : name;
