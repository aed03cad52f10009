/** Reads the dead-letter topics of a cluster from its bus, and publishes their records again. */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { messageOf } from '@muster/base';
import { deadLetterTopic, type MessageBus, partitionKey, type Subscription } from '@muster/contracts';
import { serviceBus, type ServiceBusParts } from '@muster/messaging';
import { CliError, EXIT } from '../../exit-codes.js';
import { type Letter, letterOf, type Source, TOPIC_OF } from './letter.js';

interface Progress {
  /** Infinite while letters are being handled. */
  idleSinceMs: number;
  failure: string | null;
}

const POLL_EVERY_MS = 25;
/** Joining a group takes several requests. */
const IDLE_TIMEOUTS_MAX = 2;

export class DeadLetterQueue {
  private readonly bus: MessageBus;
  /** Captured from the log, because the bus retries forever and reports failures only there. */
  private lastError = 'no answer';

  constructor(private readonly config: ServiceBusParts['config']) {
    const note = (facts: object): void => {
      if ('error' in facts) this.lastError = messageOf(facts.error);
    };
    const logger = { debug: () => {}, info: () => {}, warn: note, error: note };
    this.bus = serviceBus({ config, host: { nodeId: 'muster-dlq', logger } });
  }

  /** Passes on, in batches, the letters that exist now. A retry that fails again is therefore not read twice. */
  async read(sources: readonly Source[], take: (letters: readonly Letter[]) => Promise<void> | void): Promise<void> {
    const sourceByTopic = new Map(sources.map((source) => [deadLetterTopic(TOPIC_OF[source]).name, source]));
    const topics = [...sourceByTopic.keys()];
    const ends = new Map<string, bigint>();
    const positions = new Map<string, bigint>();
    const progress: Progress = { idleSinceMs: performance.now(), failure: null };
    const subscription = await this.bus.subscribe({
      topics,
      group: `muster-dlq-${randomUUID()}`,
      from: 'earliest',
      // Kafka would keep a group with committed offsets for a week.
      positions: () => Promise.resolve(positions),
      commits: false,
      onBatch: async (batch) => {
        const source = sourceByTopic.get(batch.topic);
        const end = ends.get(partitionKey(batch)) ?? batch.highWatermark;
        ends.set(partitionKey(batch), end);
        const last = batch.records.at(-1);
        if (last !== undefined) positions.set(partitionKey(batch), last.offset + 1n);
        const records = batch.records.filter(({ offset }) => offset < end);
        if (source === undefined || records.length === 0 || progress.failure !== null) return;
        progress.idleSinceMs = Number.POSITIVE_INFINITY;
        try {
          await take(records.map((record) => letterOf(source, batch.partition, record)));
        } catch (error) {
          // Not thrown: the bus would make dead letters of the dead letters.
          progress.failure = messageOf(error);
        }
        progress.idleSinceMs = performance.now();
      },
    });
    try {
      await this.untilRead(subscription, topics, progress);
    } finally {
      await subscription.close();
    }
  }

  async publish(letters: readonly Letter[]): Promise<void> {
    for (const [source, some] of Map.groupBy(letters, (letter) => letter.source))
      await this.bus.publish(
        TOPIC_OF[source],
        some.map(({ record }) => record),
      );
  }

  close(): Promise<void> {
    return this.bus.close();
  }

  private async untilRead(subscription: Subscription, topics: readonly string[], progress: Progress): Promise<void> {
    for (;;) {
      await pause(POLL_EVERY_MS);
      const { state, detail, refusals = [] } = this.bus.status();
      const failure = progress.failure ?? refusals[0]?.reason;
      if (failure !== undefined) throw new CliError(EXIT.failed, failure);
      const idleMs = performance.now() - progress.idleSinceMs;
      if (state === 'down' && idleMs > this.config.bus.requestTimeoutMs / 2)
        throw new CliError(EXIT.noCluster, `the bus cannot be reached: ${detail}`);
      const assigned = new Set(subscription.assigned().map(({ topic }) => topic));
      if (assigned.size === topics.length && subscription.lag() === 0) return;
      if (idleMs > IDLE_TIMEOUTS_MAX * this.config.bus.requestTimeoutMs)
        throw new CliError(
          EXIT.failed,
          `cannot read ${topics.join(' and ')}: ${this.lastError}. Check kafka.prefix, and that a consumer has run to create the topics.`,
        );
    }
  }
}
