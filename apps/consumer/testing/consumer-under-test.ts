/** A whole consumer in this process, on its own embedded bus or Kafka topics. Tracks published and stored records. */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ALL_TOPICS, deadLetterTopic, encodeLog, LOGS_TOPIC, type MessageBus } from '@muster/contracts';
import { createMessageBus, type EmbeddedBroker, startEmbeddedBroker } from '@muster/messaging';
import { type RunningService, startService } from '@muster/service-host';
import { until } from '@muster/testing';
import { consumerService } from '../src/consumer-service.js';
import { Database } from '../src/database/database.js';
import type { ListOf, LogItem } from '../src/query/log-reader.js';
import type { ConsumerStats } from '../src/stats/consumer-state.js';
import { logRecord } from './batches.js';

export class ConsumerUnderTest {
  /** Ids of records that the bus has acknowledged. */
  readonly published: string[] = [];
  deadLetters = 0;

  private constructor(
    private readonly folder: string,
    private readonly broker: EmbeddedBroker | null,
    readonly bus: MessageBus,
    private readonly service: RunningService,
  ) {}

  /** @param kafka Brokers; without them the bus is embedded. */
  static async start(databaseUrl: string, kafka = ''): Promise<ConsumerUnderTest> {
    const folder = mkdtempSync(join(tmpdir(), 'muster-consumer-test-'));
    const socketPath = join(folder, 'bus.sock');
    const broker = kafka === '' ? await startEmbeddedBroker({ socketPath, dataFile: join(folder, 'bus.db') }) : null;
    const busUrl = kafka === '' ? `embedded:${socketPath}` : `kafka://${kafka}`;
    const prefix = kafka === '' ? '' : `${randomUUID()}.`;
    const bus = createMessageBus(busUrl, { clientId: 'test', kafka: { prefix } });
    await until('the bus is up', () => bus.status().state === 'up');
    await bus.ensureTopics(ALL_TOPICS);
    const service = await startService(
      consumerService({
        MUSTER_BUS_URL: busUrl,
        MUSTER_KAFKA_PREFIX: prefix,
        MUSTER_DATABASE_URL: databaseUrl,
        MUSTER_HTTP_HOST: '127.0.0.1',
        MUSTER_HTTP_PORT: '0',
        MUSTER_NODE_ID: 'consumer-test',
        MUSTER_CLUSTER_COORDINATORS: 'http://127.0.0.1:1',
        MUSTER_LOG_LEVEL: 'silent',
      }),
    );
    const consumer = new ConsumerUnderTest(folder, broker, bus, service);
    await bus.subscribe({
      topics: [deadLetterTopic(LOGS_TOPIC.name).name],
      group: 'test',
      from: 'earliest',
      onBatch: async ({ records }) => void (consumer.deadLetters += records.length),
    });
    return consumer;
  }

  async publish(count: number): Promise<void> {
    const records = Array.from({ length: count }, (_, index) => logRecord({ source: `source-${index % 24}` }));
    await this.bus.publish(
      LOGS_TOPIC.name,
      records.map((record) => ({ key: record.source, value: encodeLog(record) })),
    );
    this.published.push(...records.map(({ id }) => id));
  }

  get database(): Database {
    return this.service.app.get(Database);
  }

  ask(path: string, signal?: AbortSignal): Promise<Response> {
    return fetch(`http://127.0.0.1:${this.service.port}${path}`, { signal });
  }

  async isReady(): Promise<boolean> {
    return (await this.ask('/health/ready')).ok;
  }

  /** -1 while the database does not answer. */
  async count(): Promise<number> {
    const answer = await this.ask('/logs/count');
    return answer.ok ? ((await answer.json()) as { count: number }).count : -1;
  }

  async stats(): Promise<ConsumerStats> {
    return (await (await this.ask('/stats')).json()) as ConsumerStats;
  }

  /** Sum over the labels of a metric; `labels` is text that has to be among them. */
  async metric(name: string, labels = ''): Promise<number> {
    const text = await this.service.host.metrics.metrics();
    return text
      .split('\n')
      .filter((line) => new RegExp(`^${name}(\\{| )`).test(line) && line.includes(labels))
      .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
  }

  async storedIds(): Promise<string[]> {
    const found: string[] = [];
    for (let cursor: string | null = ''; cursor !== null;) {
      const answer = await this.ask(`/logs?limit=1000${cursor === '' ? '' : `&cursor=${cursor}`}`);
      const page = (await answer.json()) as ListOf<LogItem>;
      found.push(...page.items.map(({ id }) => id));
      cursor = page.nextCursor;
    }
    return found;
  }

  async stop(): Promise<void> {
    await this.service.close();
    await this.bus.close();
    await this.broker?.close();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
