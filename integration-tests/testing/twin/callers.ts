/** One process for each way to call a service, and the HAProxy behind one of them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SERVER_WAIT_MS } from '@muster/test-cluster';
import { eventually, IpcProcess, TestProcess } from '@muster/testing';
import { repositoryFile } from '../../src/repository.js';
import { type Fleet, HOSTS, pause } from './fleet.js';

/** These ways choose a member for each request with Muster's router, and may resend it. */
export const ROUTED_WAYS = ['gateway', 'sticky', 'split', 'fetch', 'axios', 'undici'] as const;
/** These ways choose a member for each call with Muster's router, and resend none that a member may have begun. */
export const GRPC_WAYS = ['grpc', 'grpc-gateway'] as const;
export const WAYS = [...ROUTED_WAYS, 'nest', ...GRPC_WAYS, 'dns', 'consul', 'haproxy', 'readiness'] as const;
export type Way = (typeof WAYS)[number] | 'twin';

export interface Result {
  readonly service: string;
  /** The service and the node id that the answer names. */
  readonly answeredBy?: string;
  readonly error?: string;
}

/** Null for a caller whose event loop no longer turns. */
export type Period = { readonly results: readonly Result[]; readonly rssBytes: number } | null;

/** Three times the longest wait of a request. */
const REPLY_MS = 30_000;

export class Callers {
  private readonly processes = new Map<Way, IpcProcess>();
  private haproxy: TestProcess | null = null;

  constructor(private readonly fleet: Fleet) {
    fleet.onChange = () => this.tellRunning();
  }

  async start(): Promise<void> {
    const file = join(this.fleet.server.home, 'haproxy.cfg');
    writeFileSync(file, haproxyConfig(this.fleet));
    this.haproxy = new TestProcess('haproxy', ['-db', '-f', file]);
    for (const way of ['twin', ...WAYS] as const) await this.launch(way);
  }

  /** Resolves when the twin has that many results more. */
  async letPass(count: number): Promise<void> {
    const read = async (): Promise<number> => Number(await this.ask('twin', { kind: 'count' }));
    const wanted = (await read()) + count;
    await eventually(`${count} requests`, read, (seen) => seen >= wanted, SERVER_WAIT_MS, pause);
  }

  /** Sends one request to the shop, and resolves with its answer or its error. */
  async callOnce(way: Way, path: string): Promise<string> {
    return String(await this.ask(way, { kind: 'once', path }));
  }

  /** The results since the last call. A caller that has frozen is replaced. */
  async collect(): Promise<ReadonlyMap<Way, Period>> {
    const collectOf = async (way: Way): Promise<[Way, Period]> => {
      const period = (await this.ask(way, { kind: 'collect' }).catch(() => null)) as Period;
      if (period === null) await this.launch(way);
      return [way, period];
    };
    return new Map(await Promise.all([...this.processes.keys()].map(collectOf)));
  }

  async close(): Promise<void> {
    await Promise.all([this.haproxy?.kill(), ...[...this.processes.values()].map((caller) => caller.kill())]);
  }

  private async launch(way: Way): Promise<void> {
    await this.processes.get(way)?.kill();
    const ready = Promise.withResolvers<object>();
    const args = [repositoryFile('integration-tests/testing/twin/caller.mjs'), way, JSON.stringify(this.fleet.place)];
    const caller = IpcProcess.start({ name: way, args, onSaid: ready.resolve });
    caller.child.once('exit', () => ready.reject(new Error(`the caller ${way} has ended`)));
    await ready.promise;
    this.processes.set(way, caller);
    this.tellRunning();
    await this.ask(way, { kind: 'start' });
  }

  private tellRunning(): void {
    const { running, place } = this.fleet;
    const addressesOf = (name: string): string[] =>
      running.filter(({ service }) => service === name).map(({ host }) => `${host}:${place.port}`);
    const question = { kind: 'running', addresses: { shop: addressesOf('shop'), stock: addressesOf('stock') } };
    for (const way of ['twin', 'readiness'] as const)
      this.processes
        .get(way)
        ?.ask(question)
        .catch(() => {});
  }

  private ask(way: Way, question: object): Promise<unknown> {
    const timeout = AbortSignal.timeout(REPLY_MS);
    return new Promise((resolve, reject) => {
      timeout.addEventListener('abort', () => reject(new Error(`${way} does not answer`)));
      this.processes.get(way)?.ask(question).then(resolve, reject);
    });
  }
}

/** A fixed list of every member that may come, as the guide shows it. Each is asked for by its node id. */
function haproxyConfig({ place }: Fleet): string {
  const backend = (service: string): string[] => [
    `backend ${service}`,
    `  default-server weight 100 check inter 1s agent-check agent-inter 1s agent-addr 127.0.0.1 agent-port ${place.agentCheckPort}`,
    ...HOSTS.map(
      (host, number) => `  server ${service}-${number} ${host}:${place.port} agent-send "${service}-${number}\\n"`,
    ),
  ];
  return [
    'global\n  nbthread 1\n  maxconn 500',
    'defaults\n  mode http\n  retries 0\n  timeout connect 5s\n  timeout client 30s\n  timeout server 30s\n  timeout check 5s',
    `frontend all\n  bind 127.0.0.1:${place.haproxyPort}\n  use_backend %[req.hdr(x-service)]`,
    ...backend('shop'),
    ...backend('stock'),
    '',
  ].join('\n');
}
