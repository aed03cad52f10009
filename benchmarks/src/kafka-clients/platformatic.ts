/** `@platformatic/kafka` as a peer. */
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import type { Readable } from 'node:stream';
import type { OutgoingRecord } from '@muster/contracts';
import type { FetchLibrary } from './peer-fetches.js';

export const PEER = '@platformatic/kafka@2.15.0';

export interface Client {
  publish(topic: string, records: readonly OutgoingRecord[]): Promise<unknown>;
  /** Reads a topic from its start in a new group, and resolves after `count` records. */
  read(topic: string, count: number): Promise<void>;
  close(): Promise<void>;
}

interface Library extends FetchLibrary {
  readonly Producer: new (options: object) => { send(options: object): Promise<unknown>; close(): Promise<void> };
  readonly Consumer: new (options: object) => {
    consume(options: object): Promise<Readable>;
    close(force: boolean): Promise<void>;
  };
  readonly stringSerializer: unknown;
  readonly stringDeserializer: unknown;
}

export const loadPeer = (): Library => createRequire(import.meta.url)('@platformatic/kafka') as Library;

/** Has the guarantees and fetch sizes of our adapter. */
export function platformatic(library: Library, brokers: string): Client {
  const common = { clientId: 'bench-peer', bootstrapBrokers: brokers.split(',') };
  const producer = new library.Producer({
    ...common,
    idempotent: true,
    acks: -1,
    serializers: { key: library.stringSerializer },
  });
  return {
    publish: (topic, records) => producer.send({ messages: records.map(({ key, value }) => ({ topic, key, value })) }),
    async read(topic, count) {
      const consumer = new library.Consumer({
        ...common,
        groupId: randomUUID(),
        deserializers: { key: library.stringDeserializer },
        maxWaitTime: 100,
        maxBytesPerPartition: 2 ** 20,
        maxBytes: 8 * 2 ** 20,
      });
      const stream = await consumer.consume({ topics: [topic], mode: 'earliest' });
      let left = count;
      try {
        await new Promise<void>((resolve, reject) => {
          stream.on('error', reject).on('data', () => --left === 0 && resolve());
        });
      } finally {
        await consumer.close(true);
      }
    },
    close: () => producer.close(),
  };
}
