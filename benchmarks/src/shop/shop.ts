/** `examples/shop`, installed as a user does, on servers of its own and beside a cluster. */
import { execFile } from 'node:child_process';
import { cpSync, globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { messageOf } from '@muster/base';
import { NotifyingCluster, ROOT } from '@muster/test-cluster';
import { KafkaCluster, OwnPostgres } from '@muster/test-servers';
import { freePort, TestProcess } from '@muster/testing';
import { processTree } from '../processes.js';
import { type Env, releaseWith, type Repair, SERVICES, type ShopDeployment } from './deployment.js';

export const PRELOAD = '--require muster-agent/register';
export const RESTART_MS = 2000;
const STEP_MS_MAX = 300_000;

/** A process that is started again after any exit, until it is stopped. */
export class Instance {
  readonly nodeId: string;
  private running: TestProcess | null = null;

  constructor(
    readonly service: string,
    readonly port: number,
    private readonly launch: (env: Env) => TestProcess,
  ) {
    this.nodeId = `${service}-${port}`;
  }

  get pid(): number {
    if (this.running === null) throw new Error(`${this.nodeId} is stopped`);
    return this.running.pid;
  }

  start(env: Env = {}): void {
    const own = { PORT: String(this.port), MUSTER_SERVICE: this.service, MUSTER_NODE_ID: this.nodeId };
    const started = (this.running = this.launch({ ...own, NODE_OPTIONS: PRELOAD, ...env }));
    started.child.once('exit', () => setTimeout(() => this.running === started && this.start(env), RESTART_MS).unref());
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const { running } = this;
    this.running = null;
    await running?.stop(signal);
  }
}

/** The Muster that the shop joins. */
interface Joined {
  readonly group: { readonly urls: readonly string[] };
  stop(): Promise<void>;
}

export const runnerIn =
  (folder: string) =>
  (command: string, args: readonly string[], env: Env = {}): Promise<unknown> =>
    promisify(execFile)(command, args, { cwd: folder, env: { ...process.env, ...env }, timeout: STEP_MS_MAX });

/** Copies the shop into `folder`, and builds it with the agent of this checkout. Needs the npm registry. */
export async function installShop(folder: string): Promise<void> {
  const run = runnerIn(folder);
  cpSync(join(ROOT, 'examples', 'shop'), folder, { recursive: true });
  await run(process.execPath, [join(ROOT, 'tools', 'run.cjs'), '--pack', join(folder, 'packed')]);
  await run('npm', [
    'install',
    '--prefer-offline',
    '--no-audit',
    ...globSync(join(folder, 'packed', 'muster-agent-*.tgz')),
  ]);
  await run('npm', ['run', 'build']);
}

const missing =
  (server: string) =>
  (error: unknown): never => {
    throw new Error(`The shop needs a ${server} of its own. ${messageOf(error)}`, { cause: error });
  };

export class Shop<Cluster extends Joined = Joined> implements ShopDeployment {
  /** Where the instances listen. Coordinators must be able to reach it. */
  host = '127.0.0.1';
  /** For every instance that starts from now on. */
  variables: Env = {};
  readonly instances: Instance[] = [];

  private constructor(
    readonly folder: string,
    readonly cluster: Cluster,
    readonly postgres: OwnPostgres,
    readonly kafka: KafkaCluster,
  ) {}

  /** Beside three coordinators of its own, with these settings. */
  static run<T>(settings: Env, use: (shop: Shop<NotifyingCluster>) => Promise<T>): Promise<T> {
    return Shop.beside(() => NotifyingCluster.start(settings), use);
  }

  /** No instance runs yet. Everything is stopped and removed when `use` ends. */
  static async beside<Cluster extends Joined, T>(
    cluster: () => Promise<Cluster>,
    use: (shop: Shop<Cluster>) => Promise<T>,
  ): Promise<T> {
    const folder = mkdtempSync(join(tmpdir(), 'muster-shop-'));
    const started: { stop(): Promise<void> }[] = [];
    const kept = <Part extends (typeof started)[number]>(part: Part): Part => (started.unshift(part), part);
    const run = runnerIn(folder);
    try {
      const postgres = kept(await OwnPostgres.start().catch(missing('PostgreSQL')));
      const kafka = kept(
        await KafkaCluster.prepare(process.env, [{ address: '127.0.0.1', before: [] }]).catch(missing('Kafka')),
      );
      await installShop(folder);
      await Promise.all(kafka.brokers.map((broker) => broker.start()));
      const shop = new Shop(folder, kept(await cluster()), postgres, kafka);
      await run(process.execPath, ['dist/setup.js'], shop.env());
      return await use(kept(shop));
    } finally {
      for (const part of started) await part.stop();
      rmSync(folder, { recursive: true, force: true });
    }
  }

  async add(service: string): Promise<Instance> {
    const launch = (env: Env): TestProcess =>
      new TestProcess(process.execPath, [`dist/${service}.js`], { cwd: this.folder, env: { ...this.env(), ...env } });
    const instance = new Instance(service, await freePort(), launch);
    this.instances.push(instance);
    return instance;
  }

  of(service: string): Instance[] {
    return this.instances.filter((one) => one.service === service);
  }

  /** Stops the instance gracefully, and starts it with these variables. */
  async deploy(instance: Instance, env: Env = {}): Promise<void> {
    await instance.stop();
    instance.start(env);
  }

  async start(): Promise<void> {
    for (const service of SERVICES.flatMap((one) => [one, one])) await this.add(service);
    for (const instance of this.instances) instance.start();
  }

  async nodeIds(): Promise<string[]> {
    return this.instances.map(({ nodeId }) => nodeId);
  }

  webUrls(): string[] {
    return this.urlsOf('web');
  }

  async query(sql: string): Promise<number> {
    return (await this.postgres.ask(sql)).length;
  }

  async freezePostgres(): Promise<Repair> {
    process.kill(this.postgres.pid, 'SIGSTOP');
    const pids = processTree(this.postgres.pid);
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    return () => pids.toReversed().forEach((pid) => process.kill(pid, 'SIGCONT'));
  }

  async stopPostgres(): Promise<Repair> {
    process.kill(this.postgres.pid, 'SIGINT');
    return () => this.postgres.restart();
  }

  async killKafka(): Promise<Repair> {
    await Promise.all(this.kafka.brokers.map((broker) => broker.end('SIGKILL')));
    return () => Promise.all(this.kafka.brokers.map((broker) => broker.start()));
  }

  async kill(service: string): Promise<Repair> {
    await Promise.all(this.of(service).map((one) => one.stop('SIGKILL')));
    return () => this.of(service).forEach((one) => one.start());
  }

  /** To one instance, whose heap is small enough for a leak to fill it soon. */
  async release(service: string, bug: string): Promise<Repair> {
    const [first] = this.of(service);
    if (first === undefined) throw new Error(`the shop has no ${service}`);
    await this.deploy(first, { ...releaseWith(bug), NODE_OPTIONS: `${PRELOAD} --max-old-space-size=80` });
    return () => this.deploy(first);
  }

  configure(service: string, env: Env): Promise<unknown> {
    return Promise.all(this.of(service).map((one) => this.deploy(one, env)));
  }

  /** The members leave gracefully, because the cluster may outlive them. */
  async stop(): Promise<void> {
    await Promise.all(this.instances.map((one) => one.stop()));
  }

  private urlsOf(service: string): string[] {
    return this.of(service).map(({ port }) => `http://${this.host}:${port}`);
  }

  private env(): Env {
    return {
      ...this.variables,
      DATABASE_URL: this.postgres.url,
      KAFKA_BROKERS: this.kafka.url,
      MUSTER_CLUSTER_COORDINATORS: this.cluster.group.urls.join(),
      LISTEN_HOST: this.host,
      MUSTER_NODE_ADVERTISE_HOST: this.host,
      CATALOG_URLS: this.urlsOf('catalog').join(),
      ORDERS_URLS: this.urlsOf('orders').join(),
    };
  }
}
