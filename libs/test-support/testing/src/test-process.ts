/**
 * The one way in which tests and benchmarks start a program that runs beside them. It does not outlive this process:
 * it is killed on exit, and by the kernel where `setpriv` can arrange that.
 *
 * Keeps the last output, so that a failure can be explained. Decides nothing about readiness.
 */
import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { withinMs } from '@muster/base';

const LINES_REPORTED = 6;
const OUTPUT_CHARS_MAX = 100_000;
const OUTPUT_MS_MAX = 200;

const running = new Set<ChildProcess>();
process.once('exit', () => running.forEach((child) => child.kill('SIGKILL')));

/** Like `spawn`, for a test that handles the streams and the end of the child itself. */
export const launch = ((command: string, args: readonly string[], options: SpawnOptions = {}): ChildProcess => {
  const [file = command, ...rest] = [...tiedToParent(command, options.env ?? process.env), command, ...args];
  const child = spawn(file, rest, options);
  running.add(child);
  return child.once('close', () => running.delete(child));
}) as typeof spawn;

export interface ProcessOptions extends SpawnOptions {
  /** Runs it as another user; only root may. */
  readonly user?: { readonly uid: number; readonly gid: number };
}

export class TestProcess {
  readonly child: ChildProcess;
  /** The end of what it wrote to the streams that are piped; by default both. */
  output = '';
  private outcome: string | null = null;
  private readonly closed: Promise<unknown>;

  constructor(command: string, args: readonly string[], { user, ...options }: ProcessOptions = {}) {
    this.child = launch(command, args, { stdio: ['ignore', 'pipe', 'pipe'], ...options, ...user });
    for (const stream of [this.child.stdout, this.child.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.output = (this.output + text).slice(-OUTPUT_CHARS_MAX);
      });
    this.closed = once(this.child, 'close').then(
      ([code, signal]) => (this.outcome ??= signal === null ? `exit code ${code}` : String(signal)),
      (error: Error) => (this.outcome ??= error.message),
    );
  }

  get pid(): number {
    if (this.child.pid === undefined) throw new Error(`it did not start: ${this.report()}`);
    return this.child.pid;
  }

  get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  /** It has ended, and all its output was read. */
  get hasEnded(): boolean {
    return this.outcome !== null;
  }

  /** How it ended and the last lines it printed, on one line. */
  report(): string {
    const lines = this.output.split('\n').filter((line) => line.trim() !== '');
    return `${this.outcome ?? 'still running'}: ${lines.slice(-LINES_REPORTED).join(' | ')}`;
  }

  /** True when it ended with exit code 0 within the time; otherwise it is killed. */
  async succeeds(limitMs: number): Promise<boolean> {
    await withinMs(this.closed, limitMs);
    if (!this.hasEnded) {
      await this.kill();
      this.outcome = `killed: it took more than ${limitMs} ms`;
    }
    return this.outcome === 'exit code 0';
  }

  signal(name: NodeJS.Signals): void {
    this.child.kill(name);
  }

  /** Freezes the process, which keeps its resources. `stop` still works. */
  pause(): void {
    this.signal('SIGSTOP');
  }

  resume(): void {
    this.signal('SIGCONT');
  }

  kill(): Promise<void> {
    return this.stop('SIGKILL');
  }

  /** Resolves when the process has exited. Sends SIGKILL after `graceMs`. */
  async stop(signal: NodeJS.Signals = 'SIGTERM', graceMs = 20_000): Promise<void> {
    if (!this.isRunning) return;
    const exited = once(this.child, 'exit');
    this.signal(signal);
    this.resume();
    const hard = setTimeout(() => this.signal('SIGKILL'), graceMs);
    await exited.finally(() => clearTimeout(hard));
    // Its own children may keep the streams open.
    await withinMs(this.closed, OUTPUT_MS_MAX);
  }
}

/** The first of `folders`, or else of PATH, that holds the program. */
export function programIn(
  name: string,
  env: Readonly<Record<string, string | undefined>>,
  folders: readonly string[] = [],
): string | null {
  const path = (env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '');
  return [...folders, ...path].map((folder) => join(folder, name)).find((file) => existsSync(file)) ?? null;
}

/** The command prefix that kills a child with its parent. Empty for a missing program, so that `spawn` reports it. */
function tiedToParent(command: string, env: NodeJS.ProcessEnv): string[] {
  const isThere = existsSync(command) || programIn(command, env) !== null;
  const setpriv = process.platform === 'linux' && isThere ? programIn('setpriv', env) : null;
  return setpriv === null ? [] : [setpriv, '--pdeathsig', 'KILL', '--'];
}
