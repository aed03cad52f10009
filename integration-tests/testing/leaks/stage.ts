/** A real `muster server`, and all that the programs of the leak test need around them. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { programOf, ROOT, SERVER_WAIT_MS, Service, TestServer } from '@muster/test-cluster';
import { eventually, Inbox } from '@muster/testing';
import { Kafka, logLevel } from 'kafkajs';
import pg from 'pg';
import { TABLES } from './carriers.js';
import { Wiretap } from './wiretap.js';

const { DATABASE_URL, KAFKA_BROKERS } = process.env;

export interface Launch {
  /** Its service and node id. */
  readonly name: string;
  readonly source: string;
  readonly env: Readonly<Record<string, string>>;
  readonly hasMessages: boolean;
  readonly isWrapped?: boolean | undefined;
  /** Further flags of `muster run`, and the arguments of a wrapped program. */
  readonly flags?: readonly string[];
  readonly programArgs?: readonly string[];
}

async function runSql(statements: string): Promise<void> {
  if (DATABASE_URL === undefined) return;
  const client = new pg.Client(DATABASE_URL);
  await client.connect();
  try {
    await client.query(statements);
  } finally {
    await client.end();
  }
}

export class Stage {
  /** Names the schema and the topics of this run. It has only letters, so that the agent masks none of it. */
  readonly id = `leaks${randomUUID().replaceAll(/[^a-f]/g, '')}`;
  private readonly programs: Service[] = [];

  private constructor(
    readonly server: TestServer,
    readonly tap: Wiretap,
    /** The receiver of messages. */
    readonly inbox: Inbox,
    /** A server that the programs call. It fails, and quotes their request. */
    private readonly vendor: Inbox,
  ) {
    vendor.answer = (response, { path }) => response.writeHead(503).end(decodeURIComponent(path).replaceAll('/', ' '));
  }

  static async plan(): Promise<Stage> {
    const server = await TestServer.plan();
    return new Stage(server, await Wiretap.open(server.port + 1), await Inbox.open(), await Inbox.open());
  }

  async open(): Promise<void> {
    await runSql(`create schema ${this.id}; set search_path = ${this.id}; ${TABLES}`);
    await this.server.startOpen({ MUSTER_NOTIFY_WEBHOOK_URL: this.inbox.url });
  }

  async createTopics(names: readonly string[]): Promise<void> {
    if (KAFKA_BROKERS === undefined) return;
    const options = { logLevel: logLevel.NOTHING, connectionTimeout: 20_000, retry: { retries: 10 } };
    const admin = new Kafka({ brokers: KAFKA_BROKERS.split(','), ...options }).admin();
    await admin.createTopics({ topics: names.map((topic) => ({ topic, numPartitions: 1 })), waitForLeaders: false });
    for (const topic of names)
      await eventually(`a leader of ${topic}`, () => admin.fetchTopicOffsets(topic).catch(() => null), Boolean);
    await admin.disconnect();
  }

  /** Resolves once the program listens, and has sent a heartbeat through the wiretap. */
  async launch({ name, source, env, hasMessages, isWrapped, flags = [], programArgs = [] }: Launch): Promise<Service> {
    const file = join(this.server.home, `${name}.cjs`);
    writeFileSync(file, source);
    const args = isWrapped
      ? [programOf('cli'), 'run', '--service', name, ...flags, '--', process.execPath, file, ...programArgs]
      : ['--require', join(ROOT, 'libs/sdk/agent/dist/register.js'), file];
    const program = Service.start(name, args, {
      NODE_PATH: join(ROOT, 'node_modules'),
      MUSTER_CLUSTER_COORDINATORS: this.tap.url,
      MUSTER_NODE_ID: name,
      MUSTER_ERROR_MESSAGES: String(hasMessages),
      ...(!isWrapped && { MUSTER_SERVICE: name }),
      ...(DATABASE_URL !== undefined && { DATABASE_URL, PGOPTIONS: `-c search_path=${this.id}` }),
      ...(KAFKA_BROKERS !== undefined && { KAFKA_BROKERS }),
      VENDOR_URL: this.vendor.url,
      ...env,
    });
    this.programs.push(program);
    const isUp = (): boolean => program.output.includes('all servers listen') && this.tap.beatsOf(name).length > 0;
    await eventually(
      `${name} to start`,
      () => program.report(),
      () => isUp() || program.hasEnded,
      SERVER_WAIT_MS,
    );
    if (program.hasEnded) throw new Error(`${name} has ended: ${program.output}`);
    return program;
  }

  async close(): Promise<void> {
    await Promise.all(this.programs.map((program) => program.stop('SIGTERM', 2000)));
    this.tap.close();
    await Promise.all([this.server.close(), this.inbox.close(), this.vendor.close()]);
    await runSql(`drop schema if exists ${this.id} cascade`);
  }
}
