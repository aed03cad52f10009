/** A bus that carries records only while a gate is open. Otherwise it looks like a bus that is down, and says why. */
import {
  ALL_TOPICS,
  BusError,
  type BusStatus,
  type MessageBus,
  type OutgoingRecord,
  type PartitionOffsets,
  type SubscribeOptions,
  type Subscription,
  type TopicPartition,
  type TopicSpec,
} from '@muster/contracts';
import type { Gate } from './gate.js';
import { GatedSubscription } from './gated-subscription.js';
import { nextTurn } from './signal.js';

export interface GatedBusOptions {
  /** How long a call to publish waits for the first verdict. */
  readonly patienceMs: number;
  readonly onClose?: () => void;
}

export class GatedBus implements MessageBus {
  readonly kind: MessageBus['kind'];
  readonly partitionCount?: (topic: string) => Promise<number>;
  readonly partitionOffsets?: (at: TopicPartition) => Promise<PartitionOffsets>;
  readonly groupLabels?: (group: string) => Promise<readonly string[] | null>;

  constructor(
    private readonly bus: MessageBus,
    private readonly gate: Gate,
    private readonly options: GatedBusOptions,
  ) {
    this.kind = bus.kind;
    if (bus.partitionCount !== undefined) this.partitionCount = bus.partitionCount.bind(bus);
    if (bus.partitionOffsets !== undefined) this.partitionOffsets = bus.partitionOffsets.bind(bus);
    // The members of another cluster's group say nothing about this process.
    const readLabels = bus.groupLabels?.bind(bus);
    if (readLabels !== undefined) this.groupLabels = async (group) => (gate.isOpen ? readLabels(group) : null);
  }

  ensureTopics(topics: readonly TopicSpec[]): Promise<void> {
    return this.bus.ensureTopics(topics);
  }

  publish(topic: string, records: readonly OutgoingRecord[]): Promise<void> {
    return this.gate.isOpen ? this.bus.publish(topic, records) : this.#publishOnceDecided(topic, records);
  }

  subscribe(options: SubscribeOptions): Promise<Subscription> {
    return Promise.resolve(new GatedSubscription(this.gate, (inner) => this.bus.subscribe(inner), options));
  }

  status(): BusStatus {
    const status = this.bus.status();
    const { state, reason } = this.gate.verdict;
    if (state === 'open' || status.state !== 'up') return status;
    if (state === 'undecided') return { ...status, state: 'connecting', detail: reason };
    const refusals = ALL_TOPICS.map(({ name }) => ({ action: 'write' as const, topic: name, reason }));
    return { ...status, state: 'down', detail: reason, refusals: [...(status.refusals ?? []), ...refusals] };
  }

  close(): Promise<void> {
    this.options.onClose?.();
    return this.bus.close();
  }

  async #publishOnceDecided(topic: string, records: readonly OutgoingRecord[]): Promise<void> {
    if (this.bus.status().state !== 'down') await this.gate.untilDecided(this.options.patienceMs);
    if (this.gate.isOpen) return this.bus.publish(topic, records);
    await nextTurn();
    throw new BusError('BUS_DOWN', true, this.status().detail || this.gate.verdict.reason);
  }
}
