/**
 * Direct access to the internal broker objects of kafkajs. Its admin client queries one group or topic at a time, and
 * fails a whole response for one bad entry. Here requests are batched, and each entry keeps its error code.
 *
 * `kafka-groups.io.spec.ts` fails if the internals of kafkajs change.
 */
import type { Cluster } from 'kafkajs';
import { withRequests } from './clusters.js';
import {
  type ClassicMember,
  decodeClassicGroups,
  decodeConsumerGroups,
  DESCRIBE_CLASSIC,
  DESCRIBE_CONSUMER,
  type DescribedGroup,
  encodeDescribeRequest,
} from './group-descriptions.js';
import { type Commits, decodeCommits, encodeCommitsRequest, OFFSET_FETCH, type TopicOffsets } from './many-commits.js';

interface Coded {
  readonly errorCode: number;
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
  describeGroups(request: { groupIds: readonly string[] }): Promise<{ groups: DescribedGroup<ClassicMember>[] }>;
  leaveGroup(request: { groupId: string; memberId: string }): Promise<Coded & { members?: readonly Coded[] }>;
  offsetFetch(request: { groupId: string; topics: [] }): Promise<Commits>;
  metadata(topics: readonly string[]): Promise<{ topicMetadata: TopicLeaders[] }>;
  listOffsets(request: object): Promise<{ responses: TopicOffsets[] }>;
  fetch(request: object): Promise<{ responses: { partitions: Fetched[] }[] }>;
}

const asItIs = (answer: unknown): unknown => answer;
const asEncoder = (buffer: Buffer): object => ({ buf: buffer, buffer });

export const READ_COMMITTED = 1;
export const UNKNOWN_TOPIC = 3;
export const UNKNOWN_MEMBER = 25;
export const UNKNOWN_GROUP = 69;
const UNSUPPORTED_VERSION = 35;
const NOT_OF_KIP_848: ReadonlySet<number> = new Set([UNKNOWN_GROUP, UNSUPPORTED_VERSION]);
/** Authorization failed for a topic, a group or the cluster. */
export const isRefusal = (errorCode: number): boolean => errorCode >= 29 && errorCode <= 31;

export async function brokerOf(cluster: Cluster, nodeId: number): Promise<Broker> {
  const broker = (await cluster.findBroker({ nodeId: String(nodeId) })) as unknown as Broker;
  return withRequests(broker, ({ request, response }) => ({ request, response: { ...response, parse: asItIs } }));
}

/** Brokers before Kafka 3.0 take one request for each group. */
export async function commitsOf(broker: Broker, groupIds: readonly string[]): Promise<Map<string, Commits>> {
  if (knows(broker, OFFSET_FETCH)) return ask(broker, OFFSET_FETCH, encodeCommitsRequest(groupIds), decodeCommits);
  const one = async (groupId: string) => [groupId, await broker.offsetFetch({ groupId, topics: [] })] as const;
  return new Map(await Promise.all(groupIds.map(one)));
}

/**
 * A group can change its protocol at any time, so none is remembered: all are asked about as classic ones, and those
 * that the broker does not know that way as groups of KIP-848. A group that is neither has the state `Dead`.
 */
export async function describe(
  broker: Broker,
  groupIds: readonly string[],
  withRights: boolean,
): Promise<DescribedGroup[]> {
  const classic = knows(broker, DESCRIBE_CLASSIC)
    ? await ask(broker, DESCRIBE_CLASSIC, encodeDescribeRequest(groupIds, withRights), decodeClassicGroups)
    : (await broker.describeGroups({ groupIds })).groups;
  const others = classic.filter(isUnknown).map(({ groupId }) => groupId);
  if (others.length === 0 || !knows(broker, DESCRIBE_CONSUMER)) return classic;
  const newer = await ask(broker, DESCRIBE_CONSUMER, encodeDescribeRequest(others, withRights), decodeConsumerGroups);
  const found = new Map(newer.filter(({ errorCode }) => !NOT_OF_KIP_848.has(errorCode)).map((it) => [it.groupId, it]));
  return classic.map((group) => found.get(group.groupId) ?? group);
}

export const isUnknown = ({ errorCode, state }: DescribedGroup): boolean =>
  errorCode === UNKNOWN_GROUP || (errorCode === 0 && state === 'Dead');

interface Api {
  readonly apiKey: number;
  readonly apiVersion: number;
}

const knows = ({ versions }: Broker, { apiKey, apiVersion }: Api): boolean =>
  (versions[apiKey]?.maxVersion ?? -1) >= apiVersion;

const ask = <T>(broker: Broker, api: Api, request: Buffer, decode: (bytes: Buffer) => T): Promise<T> =>
  broker.connectionPool.send({
    request: { ...api, encode: () => asEncoder(request) },
    response: { decode, parse: asItIs },
  });
