/** A process under the preload that is started again after any exit, until it is stopped. */
import { until } from '@muster/test-cluster';
import type { TestProcess } from '@muster/testing';
import type { Program } from './application.js';
import type { Env } from './deployment.js';

export const PRELOAD = '--require muster-agent/register';
export const RESTART_MS = 2000;
const START_MS_MAX = 240_000;

export class Instance {
  readonly nodeId: string;
  readonly port: number;
  /** Exits that nobody asked for. */
  crashCount = 0;
  private running: TestProcess | null = null;
  private lastReady: TestProcess | null = null;

  constructor(
    readonly program: Program,
    readonly url: string,
    private readonly launch: (env: Env) => TestProcess,
    nodeId?: string,
  ) {
    this.port = Number(new URL(url).port);
    this.nodeId = nodeId ?? `${program.name}-${this.port}`;
  }

  get isStopped(): boolean {
    return this.running === null;
  }

  /** It runs, and `ready` has not seen it start yet. */
  get isStarting(): boolean {
    return this.running !== null && this.running !== this.lastReady;
  }

  get pid(): number {
    return this.process.pid;
  }

  /** Its last lines. */
  report(): string {
    return `${this.nodeId}: ${this.running?.report() ?? 'stopped'}`;
  }

  start(env: Env = {}): void {
    const { name, service = name } = this.program;
    const own = { PORT: String(this.port), MUSTER_SERVICE: service, MUSTER_NODE_ID: this.nodeId };
    const started = (this.running = this.launch({ ...own, NODE_OPTIONS: PRELOAD, ...this.program.env, ...env }));
    started.child.once('exit', () => {
      if (this.running === started) this.crashCount += 1;
      setTimeout(() => this.running === started && this.start(env), RESTART_MS).unref();
    });
  }

  /** Rejects if it ends first. */
  async ready(): Promise<void> {
    const { process, program, url, nodeId } = this;
    const probe = async (): Promise<unknown> => {
      if (process.hasEnded) return true;
      if (program.ready !== undefined) return process.output.includes(program.ready) || undefined;
      return fetch(url, { method: 'HEAD', signal: AbortSignal.timeout(START_MS_MAX) });
    };
    await until(`${nodeId} to start`, START_MS_MAX, probe, 200);
    if (process.hasEnded) throw new Error(`${nodeId} ended at its start:\n${process.output.slice(-2000)}`);
    this.lastReady = process;
  }

  /** Stops gracefully, and starts with these variables. */
  async restart(env: Env = {}): Promise<void> {
    await this.stop();
    this.start(env);
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const { running } = this;
    this.running = null;
    await running?.stop(signal);
  }

  private get process(): TestProcess {
    if (this.running === null) throw new Error(`${this.nodeId} is stopped`);
    return this.running;
  }
}
