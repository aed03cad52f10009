/** Three Kafka brokers as local processes, each also a controller, with Kafka's own defaults. Each can be harmed. */
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePort, type TestProcess } from '@muster/testing';
import { becomesTrue } from './deadline.js';
import { electPreferredLeaders } from './elect-leaders.js';
import type { SearchOptions } from './found-server.js';
import {
  formatStorage,
  type KafkaProgram,
  kafkaProgram,
  launchBroker,
  newClusterId,
  propertiesText,
} from './kafka-program.js';
import { whyNotServing } from './serving.js';

const WITHIN_MS = 120_000;

export interface BrokerHost {
  readonly address: string;
  /** A command that runs a program on this host. */
  readonly before: readonly string[];
}

const LOOPBACK: BrokerHost = { address: '127.0.0.1', before: [] };

export class ClusterBroker {
  private process: TestProcess | null = null;

  /** `url` is `host:port`. */
  constructor(
    readonly nodeId: number,
    readonly url: string,
    private readonly launch: () => TestProcess,
  ) {}

  /** Resolves when it serves, which needs a majority of the brokers to run. */
  async start(): Promise<void> {
    const process = (this.process = this.launch());
    const serves = async (): Promise<boolean> => (await whyNotServing('kafka', this.url, 1000)) === null;
    if (!(await becomesTrue(serves, WITHIN_MS, () => process.hasEnded)))
      throw new Error(`broker ${this.nodeId} does not serve: ${process.report()}`);
  }

  /** With SIGTERM it hands its partitions over first. */
  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    await this.process?.stop(signal, WITHIN_MS);
  }

  freeze(): void {
    this.process?.signal('SIGSTOP');
  }

  thaw(): void {
    this.process?.signal('SIGCONT');
  }
}

export class KafkaCluster {
  private constructor(
    readonly brokers: readonly ClusterBroker[],
    private readonly program: KafkaProgram,
  ) {}

  /** Formats the storage of the brokers, and starts none of them. */
  static async prepare(
    env: SearchOptions['env'],
    hosts: readonly BrokerHost[] = [LOOPBACK, LOOPBACK, LOOPBACK],
  ): Promise<KafkaCluster> {
    const program = await kafkaProgram({ env });
    if ('reason' in program) throw new Error(`Kafka cannot be started: ${program.reason}`);
    const nodes = [];
    for (const [at, { address, before }] of hosts.entries())
      nodes.push({
        id: at + 1,
        before,
        url: `${address}:${await freePort()}`,
        quorum: `${address}:${await freePort()}`,
      });
    const voters = nodes.map(({ id, quorum }) => `${id}@${quorum}`).join(',');
    const clusterId = newClusterId();
    const brokers = nodes.map(async ({ id, before, url, quorum }) => {
      const settings = join(program.folder, `server-${id}.properties`);
      const text = propertiesText({
        'node.id': id,
        'process.roles': 'broker,controller',
        'controller.quorum.voters': voters,
        listeners: `PLAINTEXT://${url},CONTROLLER://${quorum}`,
        'controller.listener.names': 'CONTROLLER',
        'log.dirs': join(program.folder, `data-${id}`),
        'offsets.topic.replication.factor': Math.min(3, hosts.length),
        'transaction.state.log.replication.factor': Math.min(3, hosts.length),
        'transaction.state.log.min.isr': Math.min(2, hosts.length),
        // The default does not fit into the small heap.
        'log.cleaner.dedupe.buffer.size': 16_777_216,
      });
      await writeFile(settings, text);
      const fault = await formatStorage(program, { settings, clusterId, more: [] });
      if (fault !== null) throw new Error(fault);
      return new ClusterBroker(id, url, () => launchBroker(program, settings, before));
    });
    return new KafkaCluster(await Promise.all(brokers), program);
  }

  /** `host:port` of all brokers, with commas between. */
  get url(): string {
    return this.brokers.map(({ url }) => url).join(',');
  }

  /** Gives every partition to its first replica, as Kafka does by itself every five minutes. Resolves with how many moved. */
  electPreferredLeaders(): Promise<number> {
    return electPreferredLeaders(this.brokers[0]!.url);
  }

  async stop(): Promise<void> {
    await Promise.all(this.brokers.map((broker) => broker.end('SIGKILL')));
    await rm(this.program.folder, { recursive: true, force: true });
  }
}
