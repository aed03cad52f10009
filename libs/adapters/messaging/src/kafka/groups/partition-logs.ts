/** Where the logs of partitions begin and end: two requests to each leader, however many groups read them. */
import type { Doubt, PartitionReading } from '@muster/consumption';
import type { Cluster } from 'kafkajs';
import { brokerOf, isRefusal, READ_COMMITTED, type TopicLeaders, UNKNOWN_TOPIC } from '../internals/brokers.js';
import { firstRecord } from './first-record.js';

type Log = PartitionReading['log'];
const [EARLIEST, LATEST] = [-2, -1];
/** Brokers send the first batch whole, however large it is. */
const PEEK_BYTES = 16_384;

export class PartitionLogs {
  #leaders = new Map<string, TopicLeaders>();
  #logs = new Map<string, Log[]>();
  #isStale = false;

  constructor(private readonly cluster: Cluster) {}

  /** `queriedNodeId`: a broker that is known to answer. */
  async read(topics: ReadonlySet<string>, queriedNodeId: number): Promise<void> {
    this.#logs = new Map([...topics].map((topic) => [topic, []]));
    if (topics.size === 0) return;
    if (this.#isStale || [...topics].some((topic) => !this.#leaders.has(topic))) {
      const { topicMetadata } = await (await brokerOf(this.cluster, queriedNodeId)).metadata([...topics]);
      this.#leaders = new Map(topicMetadata.map((it) => [it.topic, it]));
      this.#isStale = false;
    }
    // Partitions of a leader that does not answer stay unavailable.
    await Promise.allSettled(this.cluster.getNodeIds().map((nodeId) => this.#readLeader(Number(nodeId))));
  }

  of(topic: string, partition: number): Log {
    const log = this.#logs.get(topic)?.[partition];
    if (log !== undefined) return log;
    this.#isStale = true;
    const { topicErrorCode = -1, partitionMetadata = [] } = this.#leaders.get(topic) ?? {};
    if (topicErrorCode === UNKNOWN_TOPIC || (topicErrorCode === 0 && partition >= partitionMetadata.length))
      return 'gone';
    return isRefusal(topicErrorCode) ? 'refused' : 'unavailable';
  }

  async resolve(doubt: Doubt): Promise<void> {
    const { topic, partition, position } = doubt;
    const led = this.#leaders.get(topic)?.partitionMetadata.find(({ partitionId }) => partitionId === partition);
    if (led === undefined) return;
    const broker = await brokerOf(this.cluster, led.leader);
    const { responses } = await broker.fetch({
      isolationLevel: READ_COMMITTED,
      maxWaitTime: 0,
      maxBytes: PEEK_BYTES,
      topics: [{ topic, partitions: [{ partition, fetchOffset: String(position), maxBytes: PEEK_BYTES }] }],
    });
    const fetched = responses[0]?.partitions[0];
    if (fetched === undefined) return;
    if (isRefusal(fetched.errorCode)) doubt.resolve('refused');
    else if (fetched.errorCode === 0) doubt.resolve(firstRecord(fetched, position));
  }

  async #readLeader(nodeId: number): Promise<void> {
    const led = [...this.#logs.keys()].flatMap((topic) => {
      const own = this.#leaders.get(topic)?.partitionMetadata.filter(({ leader }) => leader === nodeId) ?? [];
      return own.length === 0 ? [] : [{ topic, own }];
    });
    if (led.length === 0) return;
    const broker = await brokerOf(this.cluster, nodeId);
    const ask = async (timestamp: number): Promise<Map<string, Map<number, number>>> => {
      const topics = led.map(({ topic, own }) => ({
        topic,
        partitions: own.map(({ partitionId }) => ({ partition: partitionId, timestamp })),
      }));
      const { responses } = await broker.listOffsets({ isolationLevel: READ_COMMITTED, topics });
      return new Map(
        responses.map(({ topic, partitions }) => [
          topic,
          new Map(partitions.filter((it) => it.errorCode === 0).map((it) => [it.partition, Number(it.offset)])),
        ]),
      );
    };
    const [starts, ends] = await Promise.all([ask(EARLIEST), ask(LATEST)]);
    for (const [topic, logs] of this.#logs)
      for (const [partition, end] of ends.get(topic) ?? []) {
        const start = starts.get(topic)?.get(partition);
        if (start !== undefined) logs[partition] = { start, end };
      }
  }
}
