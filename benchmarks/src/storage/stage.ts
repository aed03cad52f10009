/** What the storage benchmarks share: a Kafka broker that they feed directly, and a consumer as a process. */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { encodeLog, type LogRecord, LOGS_TOPIC, type MessageBus } from '@muster/contracts';
import { createMessageBus } from '@muster/messaging';
import { programOf, scratchFolder, Service, until } from '@muster/test-cluster';
import { type OwnKafka, type OwnPostgres, startOwnKafka } from '@muster/test-servers';
import { freePort } from '@muster/testing';

const PUBLISH_RECORDS = 5000;
const WAIT_MS_MAX = 600_000;

export class Feed {
  private constructor(
    readonly kafka: OwnKafka,
    private readonly bus: MessageBus,
  ) {}

  static async start(): Promise<Feed> {
    const kafka = await startOwnKafka(process.env);
    const bus = createMessageBus(`kafka://${kafka.url}`, { clientId: 'bench-storage' });
    await bus.ensureTopics([LOGS_TOPIC]);
    return new Feed(kafka, bus);
  }

  async publish(from: number, to: number, recordOf: (n: number) => LogRecord): Promise<void> {
    for (let at = from; at < to; at += PUBLISH_RECORDS) {
      const records = Array.from({ length: Math.min(PUBLISH_RECORDS, to - at) }, (_, n) => recordOf(at + n));
      await this.bus.publish(
        LOGS_TOPIC.name,
        records.map((record) => ({ key: record.source, value: encodeLog(record) })),
      );
    }
  }

  async stop(): Promise<void> {
    await this.bus.close();
    await this.kafka.stop();
  }
}

export class Consumer {
  private constructor(
    readonly process: Service,
    private readonly url: string,
    private readonly folder: string,
  ) {}

  /** It has a group of its own, and thus reads the topic from its beginning. */
  static async start(feed: Feed, postgres: OwnPostgres, build?: string): Promise<Consumer> {
    const [port, folder] = [await freePort(), scratchFolder('storage')];
    const service = Service.start('consumer', [programOf('consumer', build)], {
      MUSTER_BUS_URL: `kafka://${feed.kafka.url}`,
      MUSTER_DATABASE_URL: postgres.url,
      MUSTER_CONSUMER_GROUP: randomUUID(),
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: String(port),
      MUSTER_NODE_DATA_DIR: folder,
      MUSTER_LOG_LEVEL: 'warn',
    });
    return new Consumer(service, `http://127.0.0.1:${port}`, folder);
  }

  async get<T>(path: string): Promise<T> {
    const response = await fetch(`${this.url}${path}`);
    if (!response.ok) throw new Error(`GET ${path} answered ${response.status}: ${await response.text()}`);
    return (await response.json()) as T;
  }

  async ready(): Promise<void> {
    await until('a consumer that is ready', WAIT_MS_MAX, () => this.get('/health/ready'));
  }

  /** Waits until it has stored this many records, duplicates included. Returns the number by then. */
  handled(count: number): Promise<number> {
    return until(
      `${count} stored records`,
      WAIT_MS_MAX,
      async () => {
        const { stored, duplicates } = await this.get<{ stored: Record<string, number>; duplicates: number }>('/stats');
        const handled = (stored[LOGS_TOPIC.name] ?? 0) + duplicates;
        return handled >= count ? handled : undefined;
      },
      100,
    );
  }

  async stop(): Promise<void> {
    await this.process.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Calls `work`, and stops the server whatever happens. */
export async function running<Server extends { stop(): Promise<void> }, T>(
  starting: Promise<Server>,
  work: (server: Server) => Promise<T>,
): Promise<T> {
  const server = await starting;
  try {
    return await work(server);
  } finally {
    await server.stop();
  }
}

/** Bytes on disk of all tables of log records, with their indexes. */
export async function logBytes(postgres: OwnPostgres): Promise<number> {
  const [row] = await postgres.ask<{ bytes: string }>(
    `SELECT sum(pg_total_relation_size(oid)) AS bytes FROM pg_class WHERE relkind = 'r' AND starts_with(relname, 'log_')`,
  );
  return Number(row?.bytes);
}
