/** Sends heartbeats through Kafka for the option `heartbeat.kafka`. A failed producer is replaced after a pause. */
import { messageOf } from '@muster/base';
import type { Logger, MessageBus } from '@muster/contracts';
import type { connectProducer } from './kafka-producer.js';
import type { KafkaBeatOptions } from '../options/options.js';

type Producer = Awaited<ReturnType<typeof connectProducer>>;

/** After a failure, heartbeats take the direct lanes for this long before Kafka is tried again. */
const PAUSE_MS = 2000;
const NOT_ALLOWED =
  'no coordinator has confirmed that it reads these Kafka topics: heartbeat.kafka.prefix must be their kafka.prefix';

export class KafkaBeats implements Pick<MessageBus, 'publish'> {
  private turn = 0;
  private producer: Promise<Producer> | null = null;
  private failure: { readonly error: unknown; readonly untilMs: number } | null = null;
  private isClosed = false;

  constructor(
    private readonly options: KafkaBeatOptions,
    private readonly logger: Logger,
    /** Without the word of its own coordinators, the agent could become a member of another cluster. */
    private readonly isAllowed: () => boolean = () => true,
  ) {}

  async publish(...[topic, records]: Parameters<MessageBus['publish']>): Promise<void> {
    if (this.isClosed) throw new Error('the agent has stopped');
    if (this.failure !== null && performance.now() < this.failure.untilMs) throw this.failure.error;
    const prefixed = (this.options.prefix ?? '') + topic;
    if (!this.isAllowed()) {
      // A missing package is reported first, because no coordinator can remedy that.
      await loadProducer().catch((error: unknown) => this.fail(prefixed, error));
      throw new Error(NOT_ALLOWED);
    }
    const used = (this.producer ??= this.connect());
    const messages = records.map(({ key, value }) => ({ key, value: value && Buffer.from(value) }));
    try {
      await (await used).send({ topic: prefixed, messages, acks: 1 });
      if (this.failure !== null) this.logger.info({}, 'Kafka takes heartbeats again');
      this.failure = null;
    } catch (error) {
      // The failed producer is dropped, so that a new producer looks up the brokers and partition leaders again.
      if (this.producer === used) this.disconnect();
      this.fail(prefixed, error);
    }
  }

  close(): void {
    this.isClosed = true;
    this.disconnect();
  }

  /** Warns once for a run of failures, and pauses before the next attempt. */
  private fail(topic: string, error: unknown): never {
    if (this.failure === null && !this.isClosed)
      this.logger.warn(
        {},
        `Kafka takes no heartbeats for ${topic}, so they go straight to the coordinators: ${explain(error)}`,
      );
    this.failure = { error, untilMs: performance.now() + PAUSE_MS };
    throw error;
  }

  private async connect(): Promise<Producer> {
    return (await loadProducer()).connectProducer(this.options, this.turn++);
  }

  private disconnect(): void {
    void this.producer?.then((producer) => producer.disconnect()).catch(() => undefined);
    this.producer = null;
  }
}

const loadProducer = (): Promise<{ connectProducer: typeof connectProducer }> =>
  import('./kafka-producer.js').catch((cause: unknown) => {
    throw new Error('heartbeat.kafka needs the package kafkajs: run npm install kafkajs', { cause });
  });

function explain(error: unknown): string {
  const message = messageOf(error);
  return /before secure TLS connection|wrong version number|packet length too long/.test(message)
    ? `${message}; this port may not speak TLS: use one that does, or set heartbeat.kafka.ssl to false`
    : message;
}
