/**
 * A Kafka client that can be cut off for good.
 *
 * The client library goes on retrying after its caller gave up, and would write old records behind newer ones. After
 * `retire` its sockets are gone and it gets no new ones, so nothing it still tries can leave the process.
 *
 * It is also cut off from brokers that Kafka no longer lists. A frozen or unreachable broker then looks like a killed
 * one, which the library replaces at once.
 */
import { Socket } from 'node:net';
import type { Logger } from '@muster/contracts';
import type { Kafka, KafkaConfig, logCreator } from 'kafkajs';
import { correctClusters } from './internals/clusters.js';
import type { OpenSocket } from './security/sockets.js';

export type KafkaLibrary = typeof import('kafkajs');

export interface FencedClient {
  readonly kafka: Kafka;
  /** The latest authorization error. kafkajs logs it but does not pass it on. */
  refusal(): string | null;
  /** Ends the connections to the broker at `host:port`. */
  cut(address: string): void;
  retire(): void;
}

export interface FenceParts {
  readonly openSocket: OpenSocket;
  readonly logger: Logger;
  readonly isLost: (address: string) => boolean;
  readonly onRetired: () => void;
}

const KEEP_ALIVE_MS = 30_000;
const LISTENERS_MAX = 256;

export function fencedClient(
  library: KafkaLibrary,
  config: Omit<KafkaConfig, 'socketFactory' | 'logCreator' | 'ssl'>,
  { openSocket, logger, isLost, onRetired }: FenceParts,
): FencedClient {
  const sockets = new Map<Socket, string>();
  let isRetired = false;
  let refusal: string | null = null;
  const kafka = new library.Kafka({
    ...config,
    logLevel: library.logLevel.WARN,
    logCreator: logsTo(logger, (text) => (refusal = text)),
    socketFactory: ({ host, port, onConnect }) => {
      const address = `${host}:${port}`;
      if (isRetired) return deadSocket(retired());
      if (isLost(address)) return deadSocket(lost(address));
      const socket = openSocket({ host, port, onConnect });
      socket.setKeepAlive(true, KEEP_ALIVE_MS);
      // Each request that waits for the connection adds a listener.
      socket.setMaxListeners(LISTENERS_MAX);
      sockets.set(socket, address);
      socket.once('close', () => sockets.delete(socket));
      return socket;
    },
  });
  correctClusters(kafka, isLost);
  return {
    kafka,
    refusal: () => refusal,
    cut: (address) => {
      for (const [socket, to] of sockets) if (to === address) socket.destroy(lost(address));
    },
    retire: () => {
      isRetired = true;
      // Destroy with an error: kafkajs cleans up only after errors, and would otherwise keep its timers.
      for (const socket of sockets.keys()) socket.destroy(retired());
      onRetired();
    },
  };
}

const retired = (): Error => new Error('this client was retired');
/** This error code makes kafkajs look up the new leaders and retry. */
const lost = (address: string): Error =>
  Object.assign(new Error(`Kafka no longer lists the broker at ${address}`), { code: 'ECONNREFUSED' });

function deadSocket(error: Error): Socket {
  const socket = new Socket();
  process.nextTick(() => socket.destroy(error));
  return socket;
}

/** Logs at debug level: kafkajs also logs errors that it recovers from, and throws those that matter. */
function logsTo(logger: Logger, onRefusal: (text: string) => void): logCreator {
  return () =>
    ({ namespace, log }) => {
      const { message, timestamp: _, logger: __, stack: ___, ...facts } = log;
      const text: unknown = facts['error'];
      if (typeof text === 'string' && text.startsWith('Not authorized')) onRefusal(text);
      logger.debug({ ...facts, namespace }, `kafka client: ${message}`);
    };
}
