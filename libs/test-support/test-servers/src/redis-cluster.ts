/** A Redis Cluster of three primaries with a replica each, as local processes. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort, TestProcess, programIn } from '@muster/testing';
import { becomesTrue } from './deadline.js';
import { whyNoRedisGroup } from './redis-group.js';

const NODES = 6;
const PASSWORD = 'only-for-tests';
/** Silence after which the others declare a node failed. */
const NODE_TIMEOUT_MS = 1500;
const WITHIN_MS = 45_000;

const run = promisify(execFile);

export class RedisCluster {
  private readonly processes = new Map<number, TestProcess>();

  private constructor(
    private readonly folder: string,
    private readonly tls: RedisClusterTls | undefined,
  ) {}

  /** Rejects with what is missing. Resolves when all slots are served and all replicas follow. */
  static async start(tls?: RedisClusterTls): Promise<RedisCluster> {
    const reason = whyNoRedisGroup();
    if (reason !== null) throw new Error(reason);
    const cluster = new RedisCluster(await mkdtemp(join(tmpdir(), 'muster-redis-cluster-')), tls);
    try {
      await cluster.open();
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  /** The ports of the running nodes. */
  get ports(): number[] {
    return [...this.processes.keys()];
  }

  /** Names one node, and nothing says that it is part of a cluster. */
  url(port = this.ports[0]): string {
    return this.tls === undefined
      ? `redis://:${PASSWORD}@127.0.0.1:${port}`
      : `rediss://:${PASSWORD}@localhost:${port}`;
  }

  /** The port of the primary that holds the key. */
  async primaryOf(key: string): Promise<number> {
    const [first = 0] = this.ports;
    return Number(/^MOVED \d+ \S+:(\d+)/.exec(await this.ask(first, 'EXISTS', key))?.[1] ?? first);
  }

  /** Kills a primary once its replica has all its writes. */
  async kill(port: number): Promise<void> {
    const isReplicated = async (): Promise<boolean> =>
      /slave0:.*state=online,offset=(\d+),[^]*master_repl_offset:\1\s/.test(
        await this.ask(port, 'INFO', 'replication'),
      );
    if (!(await becomesTrue(isReplicated, WITHIN_MS))) throw new Error('the replica does not follow');
    await this.processes.get(port)?.stop('SIGKILL', 5000);
    this.processes.delete(port);
  }

  async stop(): Promise<void> {
    await Promise.all([...this.processes.values()].map((one) => one.stop('SIGKILL', 5000)));
    await rm(this.folder, { recursive: true, force: true });
  }

  private async open(): Promise<void> {
    for (let count = 0; count < NODES; count++) this.serve(await freePort(), await freePort());
    await this.untilAllSay(/PONG/, 'PING');
    const nodes = this.ports.map((port) => `127.0.0.1:${port}`);
    await this.cli('--cluster', 'create', ...nodes, '--cluster-replicas', '1', '--cluster-yes');
    await this.untilAllSay(/cluster_state:ok/, 'CLUSTER', 'INFO');
    await this.untilAllSay(/master_link_status:up|state=online/, 'INFO', 'replication');
    await this.untilAllSay(/(slave[^]*){3}/, 'CLUSTER', 'NODES');
  }

  private serve(port: number, busPort: number): void {
    const { tls } = this;
    const settings = {
      bind: '127.0.0.1',
      dir: this.folder,
      save: '',
      dbfilename: `${port}.rdb`,
      requirepass: PASSWORD,
      masterauth: PASSWORD,
      'repl-diskless-sync-delay': 0,
      'cluster-enabled': 'yes',
      'cluster-port': busPort,
      'cluster-config-file': `${port}.conf`,
      'cluster-node-timeout': NODE_TIMEOUT_MS,
      port: tls === undefined ? port : 0,
      ...(tls && {
        'tls-port': port,
        'tls-cert-file': tls.certFile,
        'tls-key-file': tls.keyFile,
        'tls-ca-cert-file': tls.caFile,
        'tls-auth-clients': 'no',
        'tls-cluster': 'yes',
        'tls-replication': 'yes',
      }),
    };
    const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)]);
    const env = process.env;
    this.processes.set(port, new TestProcess(programIn('redis-server', env) ?? 'redis-server', args, { env }));
  }

  private async untilAllSay(wanted: RegExp, ...command: readonly string[]): Promise<void> {
    for (const [port, server] of this.processes)
      if (!(await becomesTrue(async () => wanted.test(await this.ask(port, ...command)), WITHIN_MS)))
        throw new Error(`Redis at ${port} does not say ${wanted}: ${server.report()}`);
  }

  /** Empty while nobody listens. */
  private ask(port: number, ...args: readonly string[]): Promise<string> {
    return this.cli('-h', '127.0.0.1', '-p', String(port), ...args).catch(() => '');
  }

  private async cli(...args: readonly string[]): Promise<string> {
    const tls = this.tls === undefined ? [] : ['--tls', '--cacert', this.tls.caFile];
    const options = { env: { ...process.env, REDISCLI_AUTH: PASSWORD }, timeout: WITHIN_MS };
    return (await run('redis-cli', [...tls, ...args], options)).stdout;
  }
}

export interface RedisClusterTls {
  readonly certFile: string;
  readonly keyFile: string;
  readonly caFile: string;
}
