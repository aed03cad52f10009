/**
 * Patches the connection pool ("cluster") behind a producer, consumer or admin client of kafkajs 2.2.4, in our own
 * clients only. `kafka-brokers.long.spec.ts` fails if these internals change.
 */
import type { Cluster, Kafka } from 'kafkajs';

interface Exchange {
  readonly request: { encode(): Promise<{ readonly buffer: Buffer }> };
  readonly response: object;
}

type Lookup = (...api: unknown[]) => (request: unknown) => Exchange;

interface InnerBroker {
  readonly connectionPool: { readonly host: string; readonly port: number };
  readonly lookupRequest: Lookup;
  metadata: (
    this: InnerBroker,
    topics?: readonly string[],
  ) => Promise<{ brokers: readonly { host: string; port: number }[] }>;
}

interface InnerCluster {
  readonly brokerPool: {
    createBroker: (options: object) => InnerBroker;
    readonly seedBroker: InnerBroker;
    readonly metadata: object | null;
    refreshMetadata(topics: readonly string[]): Promise<void>;
  };
  metadata: (request?: { readonly topics?: readonly string[] }) => Promise<object | null>;
  findGroupCoordinator: (group: object) => Promise<InnerBroker>;
  findControllerBroker: () => Promise<InnerBroker>;
  refreshMetadata(): Promise<void>;
  connect(): Promise<void>;
}

type CreateCluster = (options: object) => InnerCluster;

/** Resolves with `host:port` of every broker in service. */
export type BrokerLister = () => Promise<readonly string[]>;

function creatorKey(kafka: Kafka): symbol {
  const key = Object.getOwnPropertySymbols(kafka).find((it) => it.description === 'private:Kafka:createCluster');
  if (key === undefined) throw new Error('this version of kafkajs gives no access to single brokers');
  return key;
}

export const clusterOf = (kafka: Kafka): Cluster =>
  (Reflect.get(kafka, creatorKey(kafka)) as CreateCluster)({ allowAutoTopicCreation: false }) as unknown as Cluster;

/** Asks the first address of the client and no other broker. */
export async function brokerLister(kafka: Kafka): Promise<BrokerLister> {
  const cluster = clusterOf(kafka) as unknown as InnerCluster;
  await cluster.connect();
  return async () => (await cluster.brokerPool.seedBroker.metadata()).brokers.map(addressOf);
}

/** The same broker, with each of its requests passed through `change`. */
export function withRequests<T extends object>(broker: T, change: (exchange: Exchange) => Exchange): T {
  const lookupRequest: Lookup =
    (...api) =>
    (request) =>
      change((broker as unknown as InnerBroker).lookupRequest(...api)(request));
  return Object.create(broker, { lookupRequest: { value: lookupRequest } }) as T;
}

/** Applies to every producer, consumer and admin client that `kafka` makes from now on. */
export function correctClusters(kafka: Kafka, isLost: (address: string) => boolean): void {
  const key = creatorKey(kafka);
  const create = Reflect.get(kafka, key) as CreateCluster;
  const corrected: CreateCluster = (options) => {
    const cluster = create(options);
    const { createBroker } = cluster.brokerPool;
    cluster.brokerPool.createBroker = (it) => askOnlyForNamedTopics(createBroker(it));
    const find = cluster.findGroupCoordinator.bind(cluster);
    cluster.findGroupCoordinator = async (group) => replacedWhenLost(await find(group), isLost);
    chooseControllerAnew(cluster);
    revealMetadataErrors(cluster);
    return cluster;
  };
  Reflect.set(kafka, key, corrected);
}

const addressOf = ({ host, port }: { readonly host: string; readonly port: number }): string => `${host}:${port}`;

/**
 * Without a topic, kafkajs asks for all topics, and fails if any partition of anybody has no leader. The request begins
 * with the number of topics: -1 means all, and 0 none.
 */
function askOnlyForNamedTopics(broker: InnerBroker): InnerBroker {
  const { metadata } = broker;
  const forNone = withRequests(broker, ({ request, response }) => {
    const encode = async (): Promise<{ readonly buffer: Buffer }> => {
      const encoded = await request.encode();
      encoded.buffer.writeInt32BE(0, 0);
      return encoded;
    };
    return { request: { ...request, encode }, response };
  });
  broker.metadata = function ofNamedTopics(topics = []) {
    return metadata.call(topics.length === 0 ? forNone : this, topics);
  };
  return broker;
}

/**
 * A new producer gets its id from the broker that the metadata names as controller, which KRaft chooses at random.
 * kafkajs would repeat the request at that broker, although it may have no ids to give while a frozen controller is
 * replaced.
 */
function chooseControllerAnew(cluster: InnerCluster): void {
  const find = cluster.findControllerBroker.bind(cluster);
  let isRepeated = false;
  cluster.findControllerBroker = async () => {
    if (isRepeated) await cluster.refreshMetadata();
    isRepeated = true;
    return find();
  };
}

/**
 * For a topic in its cache, kafkajs swallows the brokers' errors and returns null, so a deleted topic would end in a
 * `TypeError`. Refreshing the cache throws the real error.
 */
function revealMetadataErrors(cluster: InnerCluster): void {
  const ask = cluster.metadata.bind(cluster);
  cluster.metadata = async (request) => {
    const answer = await ask(request);
    if (answer !== null) return answer;
    await cluster.brokerPool.refreshMetadata(request?.topics ?? []);
    return cluster.brokerPool.metadata;
  };
}

/**
 * A consumer of kafkajs looks for another group coordinator only if the old one tells it to. A lost broker cannot, so
 * that answer is given in its place. The consumer then keeps its member id, and its group waits for no session to end.
 */
function replacedWhenLost(coordinator: InnerBroker, isLost: (address: string) => boolean): InnerBroker {
  const address = addressOf(coordinator.connectionPool);
  const guarded = withRequests(coordinator, (exchange) => {
    if (!isLost(address)) return exchange;
    const facts = { name: 'KafkaJSProtocolError', type: 'NOT_COORDINATOR_FOR_GROUP', retriable: true };
    throw Object.assign(new Error(`the group coordinator at ${address} is lost`), facts);
  });
  // Requests connect by themselves. Otherwise kafkajs would exchange this broker for the unguarded one.
  return Object.assign(guarded, { isConnected: () => true });
}
