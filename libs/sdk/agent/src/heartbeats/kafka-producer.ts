/**
 * Connects a producer through the public API of the application's kafkajs. This file is loaded only for
 * `heartbeat.kafka`.
 */
import { markOwn } from '@muster/net';
import kafkajs, { type Producer } from 'kafkajs';
import type { KafkaBeatOptions } from '../options/options.js';

const REQUEST_MS_MAX = 5000;

/** `turn` rotates the list of brokers, because without retries kafkajs tries only the first broker. */
export async function connectProducer({ brokers, ...config }: KafkaBeatOptions, turn: number): Promise<Producer> {
  const { Kafka, logLevel, Partitioners } = kafkajs;
  const first = turn % brokers.length;
  const kafka = new Kafka({
    clientId: 'muster-agent',
    logLevel: logLevel.NOTHING,
    requestTimeout: REQUEST_MS_MAX,
    ...(config as object),
    // A log-in implies TLS, because the password would otherwise travel in the clear.
    ssl: config.ssl ?? Boolean(config.sasl),
    brokers: [...brokers.slice(first), ...brokers.slice(0, first)],
    // Sends are not retried, because the next heartbeat replaces a failed heartbeat.
    retry: { retries: 0 },
  });
  // This partitioner is required, because coordinators expect a node in the partition that Kafka's Java client would
  // choose.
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
