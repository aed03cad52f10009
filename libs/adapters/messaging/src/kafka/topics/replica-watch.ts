/**
 * Warns for as long as a topic has fewer replicas than it should. That happens when it is created before all brokers
 * have started, and Kafka never adds replicas by itself.
 */
import { LogThrottle } from '@muster/base';
import type { KafkaLink } from '../kafka-link.js';
import { replicaCountOf } from './kafka-topics.js';
import { type ExistingTopic, replicasMissing } from './wanted-topic.js';

const CHECK_EVERY_MS = 30_000;
const WARN_EVERY_MS = 3_600_000;

export class ReplicaWatch {
  readonly #counts = new Map<string, number>();
  readonly #warnings = new LogThrottle(WARN_EVERY_MS);
  #timer: NodeJS.Timeout | undefined;
  /** The highest number of brokers listed at once, because a broker that is down still belongs to the cluster. */
  #brokerCount = 0;

  constructor(private readonly link: KafkaLink) {}

  watch(topics: readonly ExistingTopic[]): void {
    for (const { name, replicaCount } of topics) this.#counts.set(name, replicaCount);
    this.#timer ??= setInterval(() => void this.#check(), CHECK_EVERY_MS).unref();
    this.#warn();
  }

  /** By topic. */
  missing(): ReadonlyMap<string, number> {
    const facts = this.link.brokerFacts();
    const count = (this.#brokerCount = Math.max(this.#brokerCount, facts.count));
    return new Map([...this.#counts].map(([name, has]) => [name, replicasMissing(has, { ...facts, count })]));
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** Notices replicas that an operator has added. Never rejects. */
  async #check(): Promise<void> {
    const names = this.#short();
    if (names.length === 0 || !this.link.isUp()) return;
    try {
      const { topics } = await this.link.withAdmin('counting replicas', (admin) =>
        admin.fetchTopicMetadata({ topics: names }),
      );
      for (const { name, partitions } of topics) this.#counts.set(name, replicaCountOf(partitions));
    } catch (error) {
      this.link.settings.logger.debug({ error: String(error) }, 'replicas cannot be counted now');
    }
    this.#warn();
  }

  #short(): string[] {
    return [...this.missing()].filter(([, count]) => count > 0).map(([name]) => name);
  }

  #warn(): void {
    for (const topic of this.#short()) {
      if (this.#warnings.admit(topic, performance.now()) === null) continue;
      this.link.settings.logger.warn(
        { topic, replicas: this.#counts.get(topic), brokers: this.#brokerCount },
        'a topic has too few replicas to lose a broker safely; how to add them: docs/operating/kafka.md#replicas',
      );
    }
  }
}
