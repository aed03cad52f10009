/** An installed application as processes on this machine, with servers of its own. */
import { rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { scratchFolder } from '@muster/test-cluster';
import { PgBouncer } from '@muster/test-servers';
import { Cable, freePort, smallDisk, TestProcess } from '@muster/testing';
import type { Application } from './application.js';
import { type Deployment, type Env, expandVariables, releaseWith, type Repair } from './deployment.js';
import { ENTRY_URL, Fleet, type FleetPart } from './fleet/fleet.js';
import { runnerIn } from './install.js';
import { Instance, PRELOAD } from './instance.js';
import { type Provider, startApi, startBucket, startMail } from './providers.js';
import { type Server, startServer } from './servers.js';

const DISK_BYTES = 16_000_000;

/** What a fault needs from the start. */
export interface Needs {
  /** Of each program. */
  readonly instances?: number;
  /** A proxy before that server, which can delay its answers or refuse connections. */
  readonly proxy?: 'database' | 'broker' | 'provider' | 'bucket' | 'statistics';
  /** The usual delay of that proxy, or without one of the API. */
  readonly delayMs?: number;
  /** All programs share a PgBouncer with so many connections to the database. */
  readonly poolerSize?: number;
  readonly smallDisk?: boolean;
  /** All customers come over connections that are kept alive to the first instance. */
  readonly isPinned?: boolean;
  /** A second API, which always answers 503. */
  readonly statistics?: boolean;
  /** A network like that of production, with these servers. */
  readonly fleet?: readonly FleetPart[];
}

interface LocalOptions extends Needs {
  /** Where the application is installed. */
  readonly folder: string;
  /** Where the instances listen. Coordinators must be able to reach it. */
  readonly host?: string;
}

interface Parts {
  database: Server;
  broker?: Server;
  provider?: Provider;
  bucket?: Provider;
  statistics?: Provider;
  proxy?: Cable;
  fleet?: Fleet;
}

export class LocalDeployment implements Deployment {
  /** For every instance that starts from now on. They say which Muster it joins. */
  readonly variables: Record<string, string> = {};
  readonly instances: Instance[] = [];
  private readonly home = scratchFolder('application');

  private constructor(
    private readonly application: Application,
    readonly options: LocalOptions,
    readonly parts: Readonly<Parts>,
  ) {}

  /** No instance runs yet. `cleanup` stops and removes everything. */
  static async prepare(
    application: Application,
    options: LocalOptions,
    cleanup: AsyncDisposableStack,
  ): Promise<LocalDeployment> {
    const { database, broker, provider, setup } = application;
    const parts: Parts = { database: await startServer(database, cleanup) };
    if (options.poolerSize) {
      const { url } = parts.database;
      const pooler = await PgBouncer.start(url, [`default_pool_size = ${options.poolerSize}`]);
      cleanup.defer(() => pooler.stop());
      parts.database = { ...parts.database, url: pooler.urlOf(url) };
    }
    if (options.fleet) parts.fleet = await Fleet.prepare(options.fleet, parts.database);
    if (broker) parts.broker = await startServer(broker, cleanup);
    if (provider) parts.provider = await (provider === 'api' ? startApi : startMail)(cleanup, options.folder);
    if (application.hasBucket) parts.bucket = await startBucket(cleanup);
    if (options.statistics) parts.statistics = Object.assign(await startApi(cleanup), { refusal: 503 });
    const { proxy, delayMs = 0 } = options;
    const server = proxy && parts[proxy];
    if (server) {
      parts.proxy = cleanup.adopt(new Cable(new URL(server.url)), (one) => one.cut());
      parts.proxy.delayMs = 0;
      await parts.proxy.mend();
      Object.assign(server, { url: withPort(server.url, parts.proxy.port) });
    } else if (parts.provider) parts.provider.delayMs = delayMs;
    const deployment = cleanup.adopt(new LocalDeployment(application, options, parts), (one) => one.stop());
    deployment.switchBug('');
    if (setup) await runnerIn(options.folder)(process.execPath, setup, deployment.env());
    // The delay begins after the set-up, which may take thousands of queries.
    if (parts.proxy) parts.proxy.delayMs = delayMs;
    return deployment;
  }

  part<Name extends keyof Parts>(name: Name): NonNullable<Parts[Name]> {
    const part = this.parts[name];
    if (part === undefined) throw new Error(`${this.application.name} has no ${name}`);
    return part;
  }

  async add(name: string): Promise<Instance> {
    const program = this.application.programs.find((one) => one.name === name);
    if (program === undefined) throw new Error(`${this.application.name} has no ${name}`);
    const pod = await this.parts.fleet?.addPod(name);
    const before = this.options.smallDisk ? smallDisk(this.dataFolder, DISK_BYTES).before : (pod?.before ?? []);
    const node = resolve(this.options.folder, this.application.node ?? process.execPath);
    const [command = '', ...args] = [...before, ...(program.before ?? []), node, ...program.args];
    const launch = (own: Env): TestProcess => {
      const env: Env = { ...this.env(), ...pod?.env, ...own };
      return new TestProcess(
        command,
        args.map((arg) => expandVariables(arg, env)),
        { cwd: this.options.folder, env },
      );
    };
    const instance = new Instance(program, pod?.url ?? `http://${this.host}:${await freePort()}`, launch, pod?.nodeId);
    this.instances.push(instance);
    return instance;
  }

  async remove(instance: Instance): Promise<void> {
    await instance.stop();
    this.instances.splice(this.instances.indexOf(instance), 1);
  }

  of(program: string): Instance[] {
    return this.instances.filter((one) => one.program.name === program);
  }

  /** One after the other, because the first may migrate the database. */
  async start(): Promise<void> {
    const { instances = this.application.instances } = this.options;
    for (const { name, instances: count = instances } of this.application.programs)
      while (this.of(name).length < count) await this.add(name);
    await this.parts.fleet?.start(this.instances, this.options.folder);
    for (const instance of this.instances) {
      instance.start();
      await instance.ready();
    }
  }

  async nodeIds(): Promise<string[]> {
    return this.instances.filter((one) => !one.isStopped).map(({ nodeId }) => nodeId);
  }

  webUrls(): string[] {
    if (this.parts.fleet) return [ENTRY_URL];
    const { web, listensEarly, isBehindGateway } = this.application;
    if (isBehindGateway) return [`${this.variables['MUSTER_URL']}/${web}`];
    const running = this.of(web).filter((one, at) => !one.isStopped && (at === 0 || !this.options.isPinned));
    const ready = running.filter(({ isStarting }) => !isStarting);
    return (listensEarly && ready.length > 0 ? ready : running).map(({ url }) => url);
  }

  query(sql: string): Promise<number> {
    return this.administer('database', sql);
  }

  async administer(server: 'database' | 'broker', command: string): Promise<number> {
    const { administer } = this.part(server);
    if (administer === undefined) throw new Error(`the ${server} of ${this.application.name} takes no commands`);
    return administer(command);
  }

  async freezeDatabase(): Promise<Repair> {
    return this.parts.database.freeze();
  }

  stopDatabase(): Promise<Repair> {
    return this.parts.database.halt();
  }

  stopBroker(): Promise<Repair> {
    return this.part('broker').halt();
  }

  async kill(program: string, signal: NodeJS.Signals = 'SIGKILL'): Promise<Repair> {
    await Promise.all(this.of(program).map((one) => one.stop(signal)));
    return () => this.of(program).forEach((one) => one.start());
  }

  /** To one instance, whose heap is small enough for a leak to fill it soon. */
  async release(program: string, bug: string): Promise<Repair> {
    const first = this.firstOf(program);
    await first.restart({ ...releaseWith(bug), NODE_OPTIONS: `${PRELOAD} --max-old-space-size=80` });
    return () => first.restart();
  }

  configure(program: string, env: Env): Promise<unknown> {
    return Promise.all(this.of(program).map((one) => one.restart(env)));
  }

  /** In the running programs. */
  switchBug(bug: string): Repair {
    writeFileSync(join(this.home, 'bug'), bug);
    return () => this.switchBug('');
  }

  /** The small disk is mounted only in the namespace of that process. */
  fillDisk(program: string): Repair {
    const folder = `/proc/${this.firstOf(program).pid}/root${this.dataFolder}`;
    const { bavail, bsize } = statfsSync(folder);
    writeFileSync(join(folder, 'filler'), Buffer.alloc(Math.min(DISK_BYTES, bavail * bsize)));
    // A process that has crashed has taken its disk along.
    return () => rmSync(join(folder, 'filler'), { force: true });
  }

  firstOf(program: string): Instance {
    const [first] = this.of(program);
    if (first === undefined) throw new Error(`${this.application.name} has no ${program}`);
    return first;
  }

  get dataFolder(): string {
    return join(this.home, 'data');
  }

  /** The members leave gracefully, because the cluster may outlive them. */
  private async stop(): Promise<void> {
    await Promise.all(this.instances.map((one) => one.stop()));
    rmSync(this.home, { recursive: true, force: true });
  }

  private get host(): string {
    return this.options.host ?? '127.0.0.1';
  }

  /** Returns the variables that every program and script of the application gets. */
  env(): Env {
    const { application, host } = this;
    const { database, broker, provider, bucket, statistics } = this.parts;
    const urls = application.programs.map(
      ({ name }) =>
        [
          `${name.toUpperCase()}_URLS`,
          this.of(name)
            .map(({ url }) => url)
            .join(),
        ] as const,
    );
    return {
      ...application.env,
      ...this.variables,
      ...Object.fromEntries(urls),
      ...(broker && { BROKER_URL: broker.url }),
      ...(broker && application.broker === 'kafka' && { KAFKA_BROKERS: new URL(broker.url).host }),
      ...(provider && { [application.provider === 'api' ? 'API_URL' : 'MAIL_URL']: provider.url }),
      ...(bucket && { BUCKET_URL: bucket.url }),
      ...(statistics && { STATISTICS_URL: statistics.url }),
      DATABASE_URL: database.url,
      DATA_FOLDER: this.dataFolder,
      BUG_FILE: join(this.home, 'bug'),
      LISTEN_HOST: host,
      MUSTER_NODE_ADVERTISE_HOST: host,
      PATH: process.env['PATH'] ?? '',
    };
  }
}

export const withPort = (url: string, port: number): string => Object.assign(new URL(url), { port }).href;
