/**
 * Single brokers, as kafkajs has them inside. Its admin client asks about one group or topic at a time, and fails a whole
 * answer for one bad entry; here many are asked about at once, and each entry keeps its error code.
 *
 * `kafka-groups.spec.ts` fails if the inside of kafkajs changes.
 */
import type { Cluster } from 'kafkajs';
import { withRequests } from './clusters.js';
import { type Commits, decodeCommits, encodeCommitsRequest, OFFSET_FETCH, type TopicOffsets } from './many-commits.js';

interface Coded {
  readonly errorCode: number;
}

export interface DescribedGroup extends Coded {
  readonly groupId: string;
  readonly state: string;
  readonly members: readonly { memberId: string; clientId: string; clientHost: string; memberAssignment: Buffer }[];
}

export interface TopicLeaders {
  readonly topic: string;
  readonly topicErrorCode: number;
  readonly partitionMetadata: readonly { readonly partitionId: number; readonly leader: number }[];
}

export interface Fetched extends Coded {
  readonly abortedTransactions: readonly { readonly producerId: string; readonly firstOffset: string }[];
  readonly messages: readonly {
    readonly offset: string;
    readonly isControlRecord?: boolean;
    readonly batchContext?: { readonly producerId: string; readonly inTransaction: boolean };
  }[];
}

export interface Broker {
  readonly versions: Readonly<Record<number, { readonly maxVersion: number }>>;
  readonly connectionPool: { send<T>(exchange: { request: object; response: object }): Promise<T> };
  listGroups(): Promise<Coded & { groups: { groupId: string; protocolType: string }[] }>;
  describeGroups(request: { groupIds: readonly string[] }): Promise<{ groups: DescribedGroup[] }>;
  offsetFetch(request: { groupId: string; topics: [] }): Promise<Commits>;
  metadata(topics: readonly string[]): Promise<{ topicMetadata: TopicLeaders[] }>;
  listOffsets(request: object): Promise<{ responses: TopicOffsets[] }>;
  fetch(request: object): Promise<{ responses: { partitions: Fetched[] }[] }>;
}

const asItIs = (answer: unknown): unknown => answer;
const asEncoder = (buffer: Buffer): object => ({ buf: buffer, buffer });

export const READ_COMMITTED = 1;
export const UNKNOWN_TOPIC = 3;
/** Authorization failed for a topic, a group or the cluster. */
export const isRefusal = (errorCode: number): boolean => errorCode >= 29 && errorCode <= 31;

export async function brokerOf(cluster: Cluster, nodeId: number): Promise<Broker> {
  const broker = (await cluster.findBroker({ nodeId: String(nodeId) })) as unknown as Broker;
  return withRequests(broker, ({ request, response }) => ({ request, response: { ...response, parse: asItIs } }));
}

/** Brokers before Kafka 3.0 take one request for each group. */
export async function commitsOf(broker: Broker, groupIds: readonly string[]): Promise<Map<string, Commits>> {
  if ((broker.versions[OFFSET_FETCH.apiKey]?.maxVersion ?? 0) >= OFFSET_FETCH.apiVersion)
    return broker.connectionPool.send({
      request: { ...OFFSET_FETCH, encode: () => asEncoder(encodeCommitsRequest(groupIds)) },
      response: { decode: decodeCommits, parse: asItIs },
    });
  const one = async (groupId: string) => [groupId, await broker.offsetFetch({ groupId, topics: [] })] as const;
  return new Map(await Promise.all(groupIds.map(one)));
}
