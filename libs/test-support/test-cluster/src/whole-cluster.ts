/** Every service as a process, on a Kafka and a PostgreSQL that the caller provides. */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '@muster/testing';
import { CoordinatorGroup } from './coordinator-group.js';
import { type App, programOf, scratchFolder, Service, until } from './service.js';

export interface WholeClusterOptions {
  readonly coordinators: number;
  readonly brokers: string;
  readonly databaseUrl: string;
  /** Additional variables for all services. */
  readonly env: Readonly<Record<string, string>>;
  /** Arguments for Node itself, by app; not for coordinators. */
  readonly nodeArgs?: (app: App) => readonly string[];
}

const START_MS_MAX = 120_000;

export class WholeCluster {
  readonly services: Service[] = [];
  gatewayUrl = '';
  producerUrl = '';
  consumerUrl = '';
  private readonly data = scratchFolder('whole');

  private constructor(
    readonly group: CoordinatorGroup,
    private readonly env: WholeClusterOptions['env'],
    private readonly nodeArgs: WholeClusterOptions['nodeArgs'],
  ) {}

  /** Resolves once the gateway reaches the producer and the consumer. Topics get a prefix of their own. */
  static async start({
    coordinators,
    brokers,
    databaseUrl,
    env,
    nodeArgs,
  }: WholeClusterOptions): Promise<WholeCluster> {
    const shared = { MUSTER_KAFKA_PREFIX: `${randomUUID().slice(0, 8)}.`, ...env };
    const group = await CoordinatorGroup.start({
      count: coordinators,
      isApart: false,
      busUrl: `kafka://${brokers}`,
      env: shared,
    });
    const cluster = new WholeCluster(group, { ...shared, MUSTER_DATABASE_URL: databaseUrl }, nodeArgs);
    try {
      cluster.gatewayUrl = await cluster.add('gateway');
      cluster.consumerUrl = await cluster.add('consumer');
      cluster.producerUrl = await cluster.add('producer');
      await until(
        'a record to be taken',
        START_MS_MAX,
        () => cluster.post([{ service: 'start', message: 'first' }]).then(() => true),
        250,
      );
      await until('a record to be stored', START_MS_MAX, async () => (await cluster.count('start')) || undefined, 250);
      return cluster;
    } catch (error) {
      await cluster.stop();
      const said = cluster.services.map(({ name, output }) => `${name} said: ${output}`).join('\n');
      throw new Error(`${String(error)}\n${said}`, { cause: error });
    }
  }

  /** Starts a service and resolves with its URL, before it is ready. */
  async add(app: App, nodeId = `${app}-1`): Promise<string> {
    const port = await freePort();
    const env = {
      MUSTER_NODE_ID: nodeId,
      MUSTER_NODE_DATA_DIR: join(this.data, nodeId),
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: String(port),
      MUSTER_BUS_URL: this.group.busUrl,
      MUSTER_CLUSTER_COORDINATORS: this.group.urls.join(','),
      MUSTER_PRODUCER_RATE_PER_SECOND: '0',
      ...this.env,
    };
    this.services.push(Service.start(nodeId, [...(this.nodeArgs?.(app) ?? []), programOf(app)], env));
    return `http://127.0.0.1:${port}`;
  }

  /** Posts log records through the gateway, and resolves with the member that answered. */
  async post(records: readonly object[], headers: Readonly<Record<string, string>> = {}): Promise<string | null> {
    const response = await fetch(`${this.gatewayUrl}/api/logs`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...headers },
      body: JSON.stringify(records),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(text);
    return response.headers.get('x-muster-node');
  }

  /** The stored records of a service. */
  async count(service: string): Promise<number> {
    const response = await fetch(`${this.gatewayUrl}/api/logs/count?service=${service}`);
    return ((await response.json()) as { count?: number }).count ?? 0;
  }

  async stop(): Promise<void> {
    await Promise.all(this.services.map((service) => service.stop()));
    await this.group.stop();
    rmSync(this.data, { recursive: true, force: true });
  }
}
