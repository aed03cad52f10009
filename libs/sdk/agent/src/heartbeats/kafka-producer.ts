/** Connects a producer of the application's own kafkajs, by its public API. Loaded only for `heartbeat.kafka`. */
import { markOwn } from '@muster/net';
import kafkajs, { type Producer } from 'kafkajs';
import type { KafkaBeatOptions } from '../options/options.js';

const REQUEST_MS_MAX = 5000;

/** `turn` chooses the first broker, because kafkajs tries no other without retries. */
export async function connectProducer({ brokers, ...config }: KafkaBeatOptions, turn: number): Promise<Producer> {
  const { Kafka, logLevel, Partitioners } = kafkajs;
  const first = turn % brokers.length;
  const kafka = new Kafka({
    clientId: 'muster-agent',
    logLevel: logLevel.NOTHING,
    requestTimeout: REQUEST_MS_MAX,
    ...(config as object),
    brokers: [...brokers.slice(first), ...brokers.slice(0, first)],
    // The next heartbeat replaces a failed one.
    retry: { retries: 0 },
  });
  // Coordinators expect a node in the partition that Kafka's Java client would choose.
  const producer = markOwn(kafka).producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    allowAutoTopicCreation: false,
  });
  try {
    await producer.connect();
    return producer;
  } catch (error) {
    await producer.disconnect();
    throw error;
  }
}
