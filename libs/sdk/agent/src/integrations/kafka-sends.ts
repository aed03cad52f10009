/**
 * Observes the sends of kafkajs and `@platformatic/kafka`. A cluster is named after the first broker that a client has
 * reached.
 */
import type { EventEmitter } from 'node:events';
import { memoized, type Failure } from '@muster/counting';
import { before, follow, type Outcome, safely } from '../hooks/guards.js';
import { addressOf, CallTable } from '../observe/call-table.js';
import { clusters } from '../observe/clusters.js';
import { startingWork } from '../observe/context.js';
import { failureOf } from '../observe/failure.js';
import { noteSent } from '../observe/process-counter.js';
import type { Refusal } from '../observe/kafka-refusals.js';
import { shownWork } from '../observe/work-names.js';
import { countRecordsByTopic } from './kafka-records.js';

export interface KafkaJsClient {
  readonly events: { readonly REQUEST: string };
  on(event: string, listener: (event: { readonly payload: { readonly broker: string } }) => void): unknown;
}

type Broker = Readonly<{ host: string; port: number }>;

interface BrokerPool {
  readonly metadata: { readonly clusterId?: unknown; readonly brokers: readonly Broker[] };
  readonly seedBroker?: { readonly brokerAddress: string };
}

/**
 * Returns the first broker that answered. Until one has, the client's socket failures are reported instead of sends.
 */
type FirstBroker = () => string | undefined;

const nothing = (): void => undefined;

/** Puts a broker's address into the agent's form, because kafkajs writes an IPv6 address without brackets. */
const normalizeBroker = memoized((broker): string => {
  const colonAt = broker.lastIndexOf(':');
  return addressOf(broker.slice(0, colonAt), broker.slice(colonAt + 1));
});

function followBrokers(listen: (answered: (address: string) => void) => void): FirstBroker {
  let first: string | undefined;
  listen((address) => {
    first ??= address;
    CallTable.current?.kafka.noteSignOfLife(address);
  });
  return () => first;
}

export const followKafkaJs = (client: KafkaJsClient): FirstBroker =>
  followBrokers((answered) =>
    client.on(client.events.REQUEST, ({ payload }) => {
      answered(payload.broker);
      CallTable.current?.kafka.noteResponse(normalizeBroker(payload.broker));
    }),
  );

function nameCluster(id: unknown, brokers: Iterable<Broker>, seed: string | undefined): void {
  const nodes = [...brokers].map(({ host, port }) => addressOf(host, port));
  if (typeof id === 'string') clusters.name(id, seed === undefined ? nodes : [seed, ...nodes]);
}

export const followMetadata = ({ prototype }: { readonly prototype: object }): unknown =>
  follow(prototype, 'refreshMetadata', (pool: BrokerPool) => ({
    succeeded: () => nameCluster(pool.metadata.clusterId, pool.metadata.brokers, pool.seedBroker?.brokerAddress),
    failed: nothing,
    drop: nothing,
  }));

export function followPlatformatic(client: EventEmitter): FirstBroker {
  const first = followBrokers((answered) =>
    client.on('client:broker:connect', (event: { broker: Broker }) =>
      safely(() => answered(addressOf(event.broker.host, event.broker.port))),
    ),
  );
  client.on('client:metadata', (metadata: { id: unknown; brokers: Map<number, Broker> }) =>
    safely(() => nameCluster(metadata.id, metadata.brokers.values(), first())),
  );
  return first;
}

/**
 * Returns a function that says whether the program has closed a producer, because kafkajs keeps that state private. A
 * producer that has tried to connect again does not count as closed, even if the attempt failed.
 */
export function followDisconnects(producer: unknown): () => boolean {
  let isClosed = false;
  before(producer, 'connect', () => (isClosed = false));
  before(producer, 'disconnect', () => (isClosed = true));
  return () => isClosed;
}

export function countSends(producer: unknown, broker: FirstBroker, isClosed: () => boolean): void {
  for (const name of ['send', 'sendBatch'])
    follow(producer, name, (_, [record]) => beginSend(broker(), record, isClosed() ? failureAfterClose : failureOf));
  follow(producer, 'transaction', () => ({
    succeeded: (transaction) => countSends(transaction, broker, isClosed),
    failed: nothing,
    drop: nothing,
  }));
}

const failureAfterClose = (error: unknown): Failure => failureOf(error, 'local');

/**
 * Counts the records of a send at once, and begins a call if the `address` of the cluster is known. `findRefusal` is
 * given for a client that shows Kafka's answer only in the error with which a send ends.
 */
export function beginSend(
  address: string | undefined,
  given: unknown,
  classify: (error: unknown) => Failure,
  findRefusal?: (failure: Failure) => Refusal | undefined,
): Outcome | undefined {
  const counts = countRecordsByTopic(given);
  for (const [topic, records] of counts) if (records > 0) noteSent(topic, records);
  const table = CallTable.current;
  if (table === null || address === undefined) return undefined;
  const [topic] = counts.keys();
  const target = table.target('kafka', address);
  target.topic = topic;
  const topics = table.kafka.topicsOf(target);
  const send = topics.begin(counts.keys());
  // Work that has ended counts as the sender too, because NestJS sends a reply after its handler has ended.
  const work = startingWork();
  const handler = work?.topic === undefined ? undefined : work.name;
  const call = table.begin('kafka', address, {
    failureOf(error) {
      const failure = classify(error);
      if (failure.class === 'local') return failure;
      const sentBy = handler && shownWork(handler);
      const refusal = findRefusal?.(failure);
      if (refusal === undefined || topic === undefined) return topics.explainFailure(send, failure, sentBy);
      // A timeout that a broker reports does not count as a timeout of the call, because the broker has answered.
      const failureClass = failure.class === 'auth' ? 'auth' : 'remote';
      topics.noteRefusal(topic, refusal, failureClass);
      return topics.explainFailure(send, { ...failure, class: failureClass }, sentBy);
    },
  });
  return {
    succeeded(result) {
      topics.end(send, true);
      call.succeeded(result);
    },
    failed(error) {
      topics.end(send, false);
      call.failed(error);
    },
    drop() {
      topics.end(send, false);
      call.drop();
    },
    resume: (callback, self, args) => call.resume(callback, self, args),
  };
}
