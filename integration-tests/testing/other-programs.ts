/** Programs without an agent beside a started cluster, and what its gateway says of them. */
import { spawnSync } from 'node:child_process';
import type { MemberRecord, Vitals } from '@muster/contracts';
import { programOf, Service, until } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import { repositoryFile } from '../src/repository.js';
import { GATEWAY_PORT } from './free-offset.js';
import type { StartedCluster } from './started-cluster.js';

type Env = Readonly<Record<string, string>>;
export type Shown = MemberRecord & { readonly vitals: Vitals | null; readonly healthScore: number };
export interface Answer {
  readonly pid: number;
  readonly host: string;
  readonly checks: number;
}

/** Spring can take a minute to start on a busy machine. */
const WAIT_MS = 120_000;
export const PLAIN_SERVER = repositoryFile('integration-tests/testing/plain-server.mjs');

export const eventually = (what: string, holds: () => boolean | Promise<boolean>): Promise<true> =>
  until(what, WAIT_MS, async () => ((await holds()) ? true : undefined));

/** Asks `plain-server.mjs` directly, as soon as it listens. */
export const ask = (port: number, path = '/', host = '127.0.0.1'): Promise<Answer> =>
  until(
    `${host}:${port}`,
    WAIT_MS,
    async () => (await fetch(`http://${host}:${port}${path}`)).json() as Promise<Answer>,
  );

/** What a test has started is killed after it. */
export class OtherPrograms {
  private readonly running: Service[] = [];
  private urls?: string[];

  constructor(private readonly cluster: StartedCluster) {
    afterEach(() => this.running.splice(0).forEach((one) => killGroups(one)));
  }

  get gatewayPort(): number {
    return GATEWAY_PORT + this.cluster.portOffset;
  }

  get gateway(): string {
    return `http://127.0.0.1:${this.gatewayPort}`;
  }

  get coordinators(): string[] {
    return (this.urls ??= this.cluster
      .processes()
      .flatMap((row) => (row.role === 'coordinator' ? [row.httpUrl!] : [])));
  }

  start([command = '', ...args]: readonly string[], env: Env = {}): Service {
    const one = Service.run(command, command, args, { MUSTER_CLUSTER_COORDINATORS: this.coordinators.join(), ...env });
    this.running.push(one);
    return one;
  }

  /** `muster run`. `options` are separated by blanks. */
  run(options: string, command: readonly string[] = [], env: Env = {}): Service {
    return this.start([...musterRun(options), ...command], env);
  }

  async server(env: Env = {}, wanted?: number): Promise<{ port: number; server: Service }> {
    const port = wanted ?? (await freePort());
    const server = this.start([process.execPath, PLAIN_SERVER], { PORT: String(port), ...env });
    await ask(port, '/', env['HOST']);
    return { port, server };
  }

  async members(): Promise<Record<string, Shown>> {
    const status = await fetch(`${this.gateway}/cluster/status`);
    return ((await status.json()) as { membership: Record<string, Shown> }).membership;
  }

  async untilMember(nodeId: string, wanted: Shown['status'] | ((member: Shown) => boolean)): Promise<Shown> {
    let last: Shown | undefined;
    const holds = typeof wanted === 'string' ? ({ status }: Shown) => status === wanted : wanted;
    await eventually(`${nodeId}: ${String(wanted)}`, async () => {
      last = (await this.members())[nodeId];
      return last !== undefined && holds(last);
    }).catch((error: Error) => {
      const said = this.running.map((one) => one.report()).join('\n');
      throw new Error(`${error.message}\n${JSON.stringify(last)}\n${said}`);
    });
    return last!;
  }

  call(path: string): Promise<Response> {
    return fetch(`${this.gateway}/svc/${path}`);
  }

  /** The body of the first answer through the gateway that has this status. */
  untilCalled(path: string, status = 200): Promise<string> {
    return until(`${status} from ${path}`, WAIT_MS, async () => {
      const answer = await this.call(path);
      const body = await answer.text();
      return answer.status === status ? body : undefined;
    });
  }
}

export const musterRun = (options: string): string[] => [
  process.execPath,
  programOf('cli'),
  'run',
  ...options.split(' ').filter(Boolean),
  '--',
];

export async function exitCodeOf(one: Service): Promise<number | null> {
  await eventually(`${one.name} to end`, () => one.hasEnded);
  return one.child.exitCode;
}

export const childrenOf = (pid: number): number[] =>
  spawnSync('pgrep', ['-P', String(pid)], { encoding: 'utf8' })
    .stdout.match(/\d+/g)
    ?.map(Number) ?? [];

/** The program of `muster run` leads a group of its own, and would outlive a SIGKILL. */
function killGroups(one: Service): void {
  if (!one.isRunning) return;
  const children = childrenOf(one.pid);
  one.signal('SIGKILL');
  for (const pid of children) spawnSync('sh', ['-c', `kill -9 -${pid} ${pid}`]);
}
