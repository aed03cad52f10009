/**
 * One process of the local cluster, across restarts. It runs in its own process group, so that Ctrl-C reaches only
 * `up`, which stops the children in order. Its stdin ties it to `up` (see parent-guard).
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, fstatSync } from 'node:fs';
import { lastLines, openLog } from './log-file.js';
import { startTokenOf } from './process-identity.js';
import { FINISHING_MS_MAX, isFinishingRequests } from './finishing.js';
import type { ProcessSpec } from './process-spec.js';
import { untilReady } from './readiness.js';
import type { ProcessRow } from './state-file.js';

export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** True if the exit was requested through `stop`. */
  readonly isStopRequested: boolean;
}

export interface ChildSurroundings {
  readonly nodePath: string;
  /** Arguments for Node before the program's. */
  readonly nodeArgs: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** If null, the child writes to the output of this process. */
  readonly logFile: string | null;
  /** Called each time the process exits. */
  readonly onExit: (child: Child, exit: Exit) => void;
}

const LAST_LINES = 12;

export class Child {
  private process: ChildProcess | null = null;
  private startToken: string | null = null;
  private ended: Promise<Exit> | null = null;
  private state: ProcessRow['state'] = 'exited';
  private isStopping = false;
  private lives = 0;
  /** Where the log of this start begins. Bytes. */
  private logFrom = 0;

  constructor(
    readonly spec: ProcessSpec,
    private readonly surroundings: ChildSurroundings,
  ) {}

  get pid(): number | null {
    return this.process?.pid ?? null;
  }

  get isRunning(): boolean {
    return this.process !== null;
  }

  row(): ProcessRow {
    const { name, role, nodeId, httpUrl } = this.spec;
    return { name, role, nodeId, pid: this.pid, httpUrl, state: this.state, startToken: this.startToken };
  }

  /** Spawns the process without waiting for it to be ready. */
  start(): void {
    if (this.process !== null) return;
    const { nodePath, nodeArgs, env, logFile } = this.surroundings;
    const log = logFile === null ? 'inherit' : openLog(logFile, this.lives++ === 0 ? 'fresh' : 'append');
    if (log !== 'inherit') this.logFrom = fstatSync(log).size;
    const child = spawn(nodePath, [...nodeArgs, ...this.spec.args], {
      detached: true,
      stdio: ['pipe', log, log],
      env: { ...env, ...this.spec.env },
    });
    if (log !== 'inherit') closeSync(log);
    child.stdin?.on('error', () => {});
    this.process = child;
    this.isStopping = false;
    this.state = 'starting';
    this.startToken = child.pid === undefined ? null : startTokenOf(child.pid);
    this.ended = this.untilEnd(child);
  }

  /** Resolves with null when the process is ready, or with its exit if it ends first. */
  async ready(): Promise<Exit | null> {
    if (this.ended === null) throw new Error(`${this.spec.name} was not started`);
    const gaveUp = new AbortController();
    const exit = await Promise.race([untilReady(this.spec.readiness, gaveUp.signal).then(() => null), this.ended]);
    gaveUp.abort();
    if (exit === null && this.state === 'starting') this.state = 'running';
    return exit;
  }

  /** Sends SIGKILL without warning, to simulate a crash. */
  async kill(): Promise<void> {
    this.process?.kill('SIGKILL');
    await this.ended;
  }

  /** SIGTERM, then SIGKILL after `graceMs`; resolves with false when it had to be killed. A gateway may finish its requests first. */
  async stop(graceMs: number, atOnce: AbortSignal): Promise<boolean> {
    if (this.process === null || this.ended === null) return true;
    this.isStopping = true;
    this.process.kill('SIGTERM');
    const timeout = new AbortController();
    const judge = async (): Promise<void> => {
      if (await isFinishingRequests(this.spec)) timer = setTimeout(() => timeout.abort(), FINISHING_MS_MAX).unref();
      else timeout.abort();
    };
    let timer = setTimeout(() => void judge(), graceMs);
    const late = AbortSignal.any([timeout.signal, atOnce]);
    const timedOut = late.aborted ? Promise.resolve(null) : once(late, 'abort').then(() => null);
    const exit = await Promise.race([this.ended, timedOut]);
    clearTimeout(timer);
    if (exit !== null) return true;
    await this.kill();
    return false;
  }

  lastLines(): string[] {
    const { logFile } = this.surroundings;
    return logFile === null ? [] : lastLines(logFile, LAST_LINES, this.logFrom);
  }

  private async untilEnd(child: ChildProcess): Promise<Exit> {
    const exit = await new Promise<Exit>((resolve) => {
      child.once('error', () => resolve({ code: null, signal: null, isStopRequested: this.isStopping }));
      child.once('exit', (code, signal) => resolve({ code, signal, isStopRequested: this.isStopping }));
    });
    child.stdin?.destroy();
    this.process = null;
    this.startToken = null;
    this.state = exit.signal === 'SIGKILL' ? 'killed' : 'exited';
    this.surroundings.onExit(this, exit);
    return exit;
  }
}
