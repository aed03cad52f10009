/**
 * A Kafka client that can be cut off for good.
 *
 * The client library goes on retrying after its caller gave up, and would write old records behind newer ones. After
 * `retire` its sockets are gone and it gets no new ones, so nothing it still tries can leave the process.
 */
import { Socket } from 'node:net';
import type { Kafka, KafkaConfig, logCreator } from 'kafkajs';
import type { Logger } from '@muster/contracts';
import type { OpenSocket } from './security/sockets.js';

export type KafkaLibrary = typeof import('kafkajs');

export interface FencedClient {
  readonly kafka: Kafka;
  /** The latest authorization error. kafkajs logs it but does not pass it on. */
  refusal(): string | null;
  retire(): void;
}

const KEEP_ALIVE_MS = 30_000;
const LISTENERS_MAX = 256;

export function fencedClient(
  library: KafkaLibrary,
  config: Omit<KafkaConfig, 'socketFactory' | 'logCreator' | 'ssl'>,
  { openSocket, logger }: { readonly openSocket: OpenSocket; readonly logger: Logger },
): FencedClient {
  const sockets = new Set<Socket>();
  let isRetired = false;
  let refusal: string | null = null;
  const kafka = new library.Kafka({
    ...config,
    logLevel: library.logLevel.WARN,
    logCreator: logsTo(logger, (words) => (refusal = words)),
    socketFactory: ({ host, port, onConnect }) => {
      if (isRetired) return deadSocket();
      const socket = openSocket({ host, port, onConnect });
      socket.setKeepAlive(true, KEEP_ALIVE_MS);
      // Each request that waits for the connection adds a listener.
      socket.setMaxListeners(LISTENERS_MAX);
      sockets.add(socket);
      socket.once('close', () => sockets.delete(socket));
      return socket;
    },
  });
  return {
    kafka,
    refusal: () => refusal,
    retire: () => {
      isRetired = true;
      // With an error: the library cleans up after errors only, and would keep its timers after a silent end.
      for (const socket of sockets) socket.destroy(retired());
    },
  };
}

const retired = (): Error => new Error('this client was retired');

function deadSocket(): Socket {
  const socket = new Socket();
  process.nextTick(() => socket.destroy(retired()));
  return socket;
}

/** Logs at debug level: kafkajs also logs errors that it recovers from, and throws those that matter. */
function logsTo(logger: Logger, onRefusal: (words: string) => void): logCreator {
  return () =>
    ({ namespace, log }) => {
      const { message, timestamp: _, logger: __, stack: ___, ...facts } = log;
      const words: unknown = facts['error'];
      if (typeof words === 'string' && words.startsWith('Not authorized')) onRefusal(words);
      logger.debug({ ...facts, namespace }, `kafka client: ${message}`);
    };
}
