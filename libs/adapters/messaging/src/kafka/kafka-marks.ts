/**
 * Reads and writes the mark that names the owner of the topics.
 *
 * The mark is the metadata of an offset that a group without members has committed. Coordinators may already write
 * that, whereas a topic of its own would need new ACLs. Kafka forgets it after `offsets.retention.minutes`.
 */
import { withinMsOrThrow } from '@muster/base';
import { HEARTBEATS_TOPIC, LOGS_TOPIC } from '@muster/contracts';
import type { Cluster } from 'kafkajs';
import type { FencedClient } from './fenced-client.js';
import { clusterOf } from './internals/clusters.js';
import { isForbidden } from './kafka-errors.js';
import type { KafkaLink } from './kafka-link.js';

export interface Mark {
  readonly owner: string;
  /** `cluster.name`, for messages. */
  readonly cluster: string;
  /** The group of coordinators that wrote the mark; empty if a producer did. */
  readonly clusterId: string;
}

/** `hidden`: the ACLs of this process do not let it read the mark. */
export type FoundMark = Mark | 'none' | 'hidden';

const GROUP_PREFIX = 'coordinator-';
/** No node id begins with an underscore, so these are no coordinator's groups. */
const PLACES = {
  coordinators: { group: `${GROUP_PREFIX}_owner`, topic: HEARTBEATS_TOPIC.name },
  producers: { group: `${GROUP_PREFIX}_none`, topic: LOGS_TOPIC.name },
} as const;
/** Monitors of lag take this offset for none. */
const NO_OFFSET = '-1';
const NO_GENERATION = -1;
/** Brokers log each denied request, so one is repeated only this often. */
const HIDDEN_FOR_MS = 300_000;

type GroupBroker = Awaited<ReturnType<Cluster['findGroupCoordinator']>>;

export class KafkaMarks {
  readonly #groupId: string;
  readonly #topic: string;
  #session: { readonly client: FencedClient; readonly cluster: Cluster } | null = null;
  #hiddenUntilMs = 0;

  /** Producers mark the topics where a cluster has no coordinators. Release 2.0 reads only the mark of coordinators. */
  constructor(
    private readonly link: KafkaLink,
    writer: keyof typeof PLACES,
  ) {
    const prefix = link.settings.kafka.prefix ?? '';
    this.#groupId = prefix + PLACES[writer].group;
    this.#topic = prefix + PLACES[writer].topic;
  }

  async read(): Promise<FoundMark> {
    const topics = [{ topic: this.#topic, partitions: [{ partition: 0, offset: NO_OFFSET }] }];
    const answer = await this.#ask((broker) => broker.offsetFetch({ groupId: this.#groupId, topics }));
    if (answer === 'hidden') return answer;
    const { responses } = answer as unknown as { responses: { partitions: { metadata: string | null }[] }[] };
    const text = responses[0]?.partitions[0]?.metadata ?? '';
    return text === '' ? 'none' : (JSON.parse(text) as Mark);
  }

  /** False if the ACLs forbid it. Rejects while its topic is missing. */
  async write(mark: Mark): Promise<boolean> {
    const partitions = [{ partition: 0, offset: NO_OFFSET, metadata: JSON.stringify(mark) }];
    const topics = [{ topic: this.#topic, partitions }];
    const request = { groupId: this.#groupId, groupGenerationId: NO_GENERATION, memberId: '', topics };
    return (await this.#ask((broker) => broker.offsetCommit(request))) !== 'hidden';
  }

  close(): void {
    this.#session?.cluster.disconnect().catch(() => undefined);
    this.#session?.client.retire();
    this.#session = null;
  }

  async #ask<T>(request: (broker: GroupBroker) => Promise<T>): Promise<T | 'hidden'> {
    const { link } = this;
    if (performance.now() < this.#hiddenUntilMs) return 'hidden';
    await link.untilUp();
    if (this.#session === null) {
      const client = await link.client({ initialRetryTime: 50, maxRetryTime: 200, retries: link.brokers.length });
      this.#session = { client, cluster: clusterOf(client.kafka) };
    }
    const { client, cluster } = this.#session;
    const exchange = async (): Promise<T> => {
      await cluster.connect();
      await cluster.refreshMetadataIfNecessary();
      return request(await cluster.findGroupCoordinator({ groupId: this.#groupId }));
    };
    try {
      return await withinMsOrThrow(exchange(), link.settings.requestTimeoutMs, () => new Error('no answer in time'));
    } catch (error) {
      this.close();
      if (!isForbidden(error) && client.refusal() === null) throw error;
      this.#hiddenUntilMs = performance.now() + HIDDEN_FOR_MS;
      return 'hidden';
    }
  }
}
