/** Reads which partitions a consumer of Confluent's client holds, from its internal client. No broker is asked. */
import type { TopicPartition } from '@muster/contracts';
import { fieldsOf } from '../hooks/guards.js';
import type { Holding } from './watch.js';

interface Metadata {
  readonly topics?: readonly { readonly name: string; readonly partitions: readonly unknown[] }[];
}

interface InnerClient {
  readonly globalConfig?: Readonly<Record<string, unknown>>;
  /** The client fetches the metadata of all topics when it connects, and keeps it in this field. */
  readonly _metadata?: Metadata;
  subscription(): readonly string[];
  on(event: 'rebalance', listener: (error: unknown) => void): unknown;
}

const ASSIGN_PARTITIONS = -175;
const DEFAULT_SESSION_MS = 45_000;
/** Under KIP-848, a consumer that gains no partition gets no event. Three of the broker's heartbeats are enough to gain one. */
const SETTLED_AFTER_MS = 15_000;
const REGEX_PREFIX = '^';

const countsByMetadata = new WeakMap<Metadata, ReadonlyMap<string, number>>();

function countPartitions(metadata: Metadata | undefined, topic: string): number | undefined {
  if (metadata === undefined) return undefined;
  if (!countsByMetadata.has(metadata))
    countsByMetadata.set(metadata, new Map(metadata.topics?.map(({ name, partitions }) => [name, partitions.length])));
  return countsByMetadata.get(metadata)?.get(topic);
}

/**
 * Returns a function that reads what the consumer holds. Call `followHolding` before the consumer runs, because only
 * the client's events show whether an empty assignment is final or part of a rebalance.
 */
export function followHolding(
  inner: unknown,
  listHeld: () => readonly TopicPartition[],
  nowMs = (): number => performance.now(),
): () => Holding {
  const client = inner as InnerClient;
  let isJoining = true;
  let changedAtMs = nowMs();
  client.on('rebalance', (error) => {
    isJoining = fieldsOf(error).code !== ASSIGN_PARTITIONS;
    changedAtMs = nowMs();
  });
  const isQuietlySettled = (): boolean =>
    client.globalConfig?.['group.protocol'] === 'consumer' && nowMs() - changedAtMs >= SETTLED_AFTER_MS;
  return () => ({
    sessionMs: Number(client.globalConfig?.['session.timeout.ms'] ?? DEFAULT_SESSION_MS),
    isJoining: isJoining && !isQuietlySettled(),
    subscribed: client.subscription().filter((topic) => !topic.startsWith(REGEX_PREFIX)),
    held: listHeld(),
    countPartitions: (topic) => countPartitions(client._metadata, topic),
  });
}
