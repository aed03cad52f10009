/**
 * A Redis primary, a replica and three Sentinels, for failover tests: kill the primary, and wait.
 *
 * Redis replicates asynchronously, so the replica may lack the last acknowledged writes.
 */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort, TestProcess, programIn } from '@muster/testing';
import { becomesTrue } from './deadline.js';

const NAME = 'mymaster';
const SENTINELS = 3;
/** Silence after which a Sentinel declares the primary down. */
const DOWN_AFTER_MS = 1000;
const WITHIN_MS = 45_000;

const run = promisify(execFile);

type Env = Readonly<Record<string, string | undefined>>;

/** Null if a group can be started. */
export const whyNoRedisGroup = (env: Env = process.env): string | null =>
  programIn('redis-server', env) !== null && programIn('redis-cli', env) !== null
    ? null
    : 'no redis-server and redis-cli on the PATH (Debian: apt-get install redis-server)';

export class RedisGroup {
  private readonly processes: TestProcess[] = [];

  private constructor(
    private readonly env: Env,
    private readonly folder: string,
    private readonly ports: { readonly primary: number; readonly replica: number; readonly sentinels: number[] },
  ) {}

  /** Rejects with what is missing. Resolves when the replica follows and all Sentinels know of each other. */
  static async start(env: Env = process.env): Promise<RedisGroup> {
    const reason = whyNoRedisGroup(env);
    if (reason !== null) throw new Error(reason);
    const [primary = 0, replica = 0, ...sentinels] = await Promise.all(
      Array.from({ length: 2 + SENTINELS }, () => freePort()),
    );
    const folder = await mkdtemp(join(tmpdir(), 'muster-redis-group-'));
    const group = new RedisGroup(env, folder, { primary, replica, sentinels });
    try {
      await group.open();
      return group;
    } catch (error) {
      await group.stop();
      throw error;
    }
  }

  /** Addresses of the Sentinels, as settings take them. */
  get sentinels(): string[] {
    return this.ports.sentinels.map((port) => `127.0.0.1:${port}`);
  }

  /** For `openStore`. */
  get url(): string {
    return `redis://sentinel/0?sentinels=${this.sentinels.join()}&name=${NAME}`;
  }

  /** Resolves when the replica has all that the primary confirmed until now. */
  async replicated(): Promise<void> {
    if ((await this.ask(this.ports.primary, 'WAIT', '1', String(WITHIN_MS))) !== '1')
      throw new Error('the replica does not follow');
  }

  /** Switches out-of-memory errors of the primary on or off. */
  async fill(isFull: boolean): Promise<void> {
    if ((await this.ask(this.ports.primary, 'CONFIG', 'SET', 'maxmemory', isFull ? '1' : '0')) !== 'OK')
      throw new Error('the limit was not taken');
  }

  /** Writes that were not yet replicated are lost. */
  async killPrimary(): Promise<void> {
    await this.processes[0]?.stop('SIGKILL', 5000);
  }

  /** Whether the first Sentinel names the replica as primary. */
  async isReplicaPrimary(): Promise<boolean> {
    const [first = 0] = this.ports.sentinels;
    const said = await this.ask(first, 'SENTINEL', 'get-master-addr-by-name', NAME);
    return said.endsWith(String(this.ports.replica));
  }

  async stop(): Promise<void> {
    await Promise.all(this.processes.map((one) => one.stop('SIGKILL', 5000)));
    await rm(this.folder, { recursive: true, force: true });
  }

  private async open(): Promise<void> {
    const { primary, replica, sentinels } = this.ports;
    await this.serve(primary);
    await this.serve(replica, '--replicaof', `127.0.0.1 ${primary}`);
    const follows = async (): Promise<boolean> =>
      (await this.ask(replica, 'INFO', 'replication')).includes('master_link_status:up');
    if (!(await becomesTrue(follows, WITHIN_MS))) throw new Error('the replica does not follow');
    for (const port of sentinels) await this.watch(port);
    const areMet = async (): Promise<boolean> => {
      const said = await Promise.all(sentinels.map((port) => this.ask(port, 'SENTINEL', 'ckquorum', NAME)));
      const known = await Promise.all(sentinels.map((port) => this.ask(port, 'SENTINEL', 'master', NAME)));
      return (
        said.every((answer) => answer.startsWith(`OK ${SENTINELS} `)) &&
        known.every((answer) => /num-slaves\s+1\b/.test(answer))
      );
    };
    if (!(await becomesTrue(areMet, WITHIN_MS))) throw new Error('the Sentinels did not find each other');
  }

  private async serve(port: number, ...more: readonly string[]): Promise<void> {
    const settings = ['--bind', '127.0.0.1', '--dir', this.folder, '--save', '', '--repl-diskless-sync-delay', '0'];
    this.start(port, '--port', String(port), ...settings, ...more);
    await this.answers(port);
  }

  private async watch(port: number): Promise<void> {
    const file = join(this.folder, `sentinel-${port}.conf`);
    const settings = [
      `port ${port}`,
      'bind 127.0.0.1',
      `sentinel monitor ${NAME} 127.0.0.1 ${this.ports.primary} 2`,
      `sentinel down-after-milliseconds ${NAME} ${DOWN_AFTER_MS}`,
      `sentinel failover-timeout ${NAME} 10000`,
    ];
    await writeFile(file, settings.join('\n'));
    this.start(port, file, '--sentinel');
    await this.answers(port);
  }

  private start(port: number, ...args: readonly string[]): void {
    const program = programIn('redis-server', this.env);
    if (program === null) throw new Error(`nothing to start at ${port}`);
    this.processes.push(new TestProcess(program, args, { env: this.env }));
  }

  private async answers(port: number): Promise<void> {
    const isUp = async (): Promise<boolean> => (await this.ask(port, 'PING')) === 'PONG';
    if (!(await becomesTrue(isUp, WITHIN_MS)))
      throw new Error(`Redis at ${port} does not answer: ${this.processes.at(-1)?.report()}`);
  }

  private async ask(port: number, ...args: readonly string[]): Promise<string> {
    const options = { env: { ...this.env }, timeout: WITHIN_MS };
    const reply = run('redis-cli', ['-h', '127.0.0.1', '-p', String(port), ...args], options);
    // Nobody listens yet.
    return (await reply.catch(() => ({ stdout: '' }))).stdout.trim();
  }
}
