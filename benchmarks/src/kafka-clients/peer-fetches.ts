/**
 * Lets `@platformatic/kafka` send and decode the fetches of our bus, while kafkajs keeps the group and the commits.
 *
 * Only for measuring: it has no TLS or SASL, and ignores headers and transactions, which favours the peer.
 */
import { createRequire } from 'node:module';

interface Connection {
  connect(host: string, port: number): Promise<void>;
  close(): Promise<void>;
}

interface PeerPartition {
  readonly partitionIndex: number;
  readonly highWatermark: bigint;
  readonly records: readonly PeerBatch[] | null;
}

interface PeerBatch {
  readonly firstOffset: bigint;
  readonly firstTimestamp: bigint;
  readonly records: readonly { offsetDelta: number; timestampDelta: bigint; key: Buffer; value: Buffer }[];
}

type PeerFetch = (...fields: unknown[]) => Promise<{ responses: { topicId: string; partitions: PeerPartition[] }[] }>;

export interface FetchLibrary {
  readonly Connection: new (clientId: string) => Connection;
  readonly fetchV11: { readonly api: { readonly async: PeerFetch } };
}

interface Fetch {
  readonly maxWaitTime: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  readonly isolationLevel: number;
  readonly topics: { topic: string; partitions: { partition: number; fetchOffset: string; maxBytes: number }[] }[];
}

/** The internal class of kafkajs. */
interface Broker {
  readonly connectionPool: { readonly host: string; readonly port: number };
  fetch: (this: Broker, request: Fetch) => Promise<unknown>;
}

/** Applies to the whole process while `work` runs. */
export async function withPeerFetches(library: FetchLibrary, work: () => Promise<void>): Promise<void> {
  const { prototype } = createRequire(import.meta.url)('kafkajs/src/broker') as { prototype: Broker };
  const original = prototype.fetch;
  const connections = new Map<Broker, Connection>();
  prototype.fetch = async function (request) {
    const connection = connections.get(this) ?? new library.Connection('bench-peer');
    connections.set(this, connection);
    await connection.connect(this.connectionPool.host, this.connectionPool.port);
    const { responses } = await library.fetchV11.api.async(connection, ...fieldsOf(request));
    return {
      responses: responses.map((it) => ({ topicName: it.topicId, partitions: it.partitions.map(partitionOf) })),
    };
  };
  try {
    await work();
    if (connections.size === 0) throw new Error('the bus did not fetch through the peer');
  } finally {
    prototype.fetch = original;
    await Promise.all([...connections.values()].map((connection) => connection.close()));
  }
}

/** The fields of a Fetch request of version 11, without a session or a rack. */
function fieldsOf({ maxWaitTime, minBytes, maxBytes, isolationLevel, topics }: Fetch): unknown[] {
  const wanted = topics.map(({ topic, partitions }) => ({
    topicId: topic,
    partitions: partitions.map((it) => ({
      partition: it.partition,
      currentLeaderEpoch: -1,
      fetchOffset: BigInt(it.fetchOffset),
      partitionMaxBytes: it.maxBytes,
    })),
  }));
  return [maxWaitTime, minBytes, maxBytes, isolationLevel, 0, -1, wanted, [], ''];
}

function partitionOf({ partitionIndex, highWatermark, records: batches }: PeerPartition): object {
  const messages: object[] = [];
  for (const { firstOffset, firstTimestamp, records } of batches ?? [])
    for (const { offsetDelta, timestampDelta, key, value } of records)
      messages.push({
        offset: firstOffset + BigInt(offsetDelta),
        timestamp: firstTimestamp + timestampDelta,
        key,
        value,
      });
  return { partition: partitionIndex, highWatermark: String(highWatermark), messages };
}
