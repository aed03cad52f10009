/**
 * The program of `muster run` or `muster lease`: a command and all processes that it starts.
 *
 * In a terminal it stays in our process group, so that prompts, Ctrl-C and Ctrl-Z reach it as without us. Elsewhere it
 * gets a session of its own, and signals reach it only through us.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, constants as files, openSync } from 'node:fs';
import { constants } from 'node:os';
import { plain } from '@muster/explain';
import { CliError, type ExitCode } from '../exit-codes.js';
import { GroupSignals } from './group-signals.js';
import { type Guard, startGuard } from './guard.js';
import { ignores, type ProcessInfo } from './process-table.js';
import { ProcessTree } from './process-tree.js';
import { reloadTargets, stopTargets } from './signal-targets.js';
import type { StopSignal } from './signals.js';

export interface ProgramOptions {
  readonly command: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** Time from a stop signal to SIGKILL. Without it, only what outlasts the first process is killed. */
  readonly stopTimeoutMs: number | undefined;
  readonly withDaemons: boolean;
  /** Signals go to the children of a program too, which a server would rather stop by itself. */
  readonly reachesWorkers: boolean;
  /** The program is killed if this process is. */
  readonly isGuarded: boolean;
  /** A descriptor for its standard error. Default: ours. */
  readonly stderr?: number | undefined;
  readonly say: (line: string) => void;
}

interface Helpers {
  readonly marker: string;
  readonly hasOwnSession: boolean;
  readonly groupSignals: GroupSignals | null;
  readonly guard: Guard | null;
}

/** Without a timeout: how long the rest of a program may outlast its first process after a stop signal. */
const OUTLAST_MS_MAX = 30_000;
/** How often known processes are checked, and how often all processes are read. */
const POLL_MS = 50;
const SCAN_MS = 1000;
const NAMES_MAX = 3;

export class WrappedProgram {
  readonly pid: number;
  /** Resolves with the exit code of the first process, as a shell reports it. */
  readonly firstEnded: Promise<number>;
  /** Resolves when no process is left. */
  readonly ended: Promise<void>;
  private readonly end = Promise.withResolvers<void>();
  private readonly tree: ProcessTree;
  /** The last stop signal, and the processes that have received it. */
  private stopping: { readonly signal: StopSignal; readonly reached: Set<number> } | null = null;
  private deadline: { readonly atMs: number; readonly note: string | null } = { atMs: Infinity, note: null };
  private isFirstRunning = true;
  private isOver = false;
  private scannedMs = -Infinity;
  private timer: NodeJS.Timeout | undefined;

  private constructor(
    child: ChildProcess,
    private readonly options: ProgramOptions,
    private readonly helpers: Helpers,
  ) {
    this.pid = child.pid ?? 0;
    this.ended = this.end.promise;
    this.tree = new ProcessTree({
      ...options,
      ...helpers,
      firstPid: this.pid,
      isFirstRunning: () => this.isFirstRunning,
    });
    helpers.guard?.watch([...this.tree.ids, this.pid]);
    process.once('exit', this.kill);
    this.firstEnded = new Promise((resolve) => {
      child.once('exit', (code, signal) => {
        this.isFirstRunning = false;
        this.scan();
        this.poll();
        resolve(code ?? 128 + constants.signals[signal ?? 'SIGKILL']);
      });
    });
    this.arm();
  }

  static async start(options: ProgramOptions): Promise<WrappedProgram> {
    const [file = '', ...args] = options.command;
    // A name for each program, so that wrappers can be nested. Services would refuse one that begins with MUSTER_.
    const marker = `_MUSTER_PROGRAM_${randomBytes(8).toString('hex')}`;
    const groupSignals = hasTerminal() ? new GroupSignals() : null;
    const hasOwnSession = groupSignals === null && process.platform !== 'win32';
    await groupSignals?.flush();
    const guard = options.isGuarded ? startGuard(marker) : null;
    try {
      const env = { ...options.env, [marker]: '1' };
      const child = spawn(file, args, {
        cwd: options.cwd,
        env,
        stdio: ['inherit', 'inherit', options.stderr ?? 'inherit'],
        detached: hasOwnSession,
      });
      await once(child, 'spawn');
      return new WrappedProgram(child, options, { marker, hasOwnSession, groupSignals, guard });
    } catch (error) {
      for (const helper of [groupSignals, guard]) helper?.close();
      const { code, message } = error as NodeJS.ErrnoException;
      const why = code === 'ENOENT' ? 'there is no such program' : code === 'EACCES' ? 'it is not executable' : message;
      // The exit codes that a shell gives when it cannot find or run a command.
      throw new CliError((code === 'ENOENT' ? 127 : 126) as ExitCode, `${file} cannot be run: ${why}`);
    }
  }

  get isRunning(): boolean {
    return !this.isOver;
  }

  /** The processes that are left, for people: `node (4711), sleep (4712)`. */
  get names(): string {
    const { members } = this.tree;
    const shown = members.slice(0, NAMES_MAX).map(({ name, pid }) => `${plain(name)} (${pid})`);
    return `${shown.join(', ')}${members.length > NAMES_MAX ? ` and ${members.length - NAMES_MAX} more` : ''}`;
  }

  pids(): number[] {
    this.scan();
    return this.tree.members.map(({ pid }) => pid);
  }

  /** Passes on a stop signal that this process has just got: after `delay`, unless the program got it too. */
  async passStop(signal: StopSignal, delay?: Promise<unknown>): Promise<void> {
    const wentToGroup = (await this.helpers.groupSignals?.wentToGroup(signal)) ?? false;
    if (!wentToGroup) await delay;
    this.stop(signal, wentToGroup);
  }

  /** Passes on any other signal that this process has just got. */
  async pass(signal: NodeJS.Signals): Promise<void> {
    if ((await this.helpers.groupSignals?.wentToGroup(signal)) === true || this.isOver) return;
    this.scan();
    const targets = this.options.reachesWorkers ? this.tree.members : this.tree.roots().flatMap(reloadTargets);
    for (const { pid } of targets) send(pid, signal);
  }

  /** Asks the program to end. */
  stop(signal: StopSignal, wentToGroup = false): void {
    if (this.isOver) return;
    const { tree, options } = this;
    this.scan();
    tree.isSealed = true;
    const reached = tree.members.filter(({ group }) => wentToGroup && group === tree.ownGroup);
    this.stopping = { signal, reached: new Set(reached.map(({ pid }) => pid)) };
    const isIgnoredBy = (info: ProcessInfo): boolean => ignores(info, signal);
    this.deliver(tree.roots().flatMap((root) => stopTargets(root, { ...options, isIgnoredBy })));
    if (options.stopTimeoutMs !== undefined) this.killAfter(options.stopTimeoutMs, 'the signal');
    this.poll();
  }

  /** Sends SIGTERM to every process, and SIGKILL after that time. */
  abort(graceMs: number): void {
    if (this.isOver) return;
    this.killAfter(graceMs, null);
    this.scan();
    this.tree.isSealed = true;
    this.stopping = { signal: 'SIGTERM', reached: new Set() };
    this.deliver(this.tree.members);
    this.poll();
  }

  private readonly kill = (): void => {
    this.scan();
    for (const id of this.tree.ids) send(id, 'SIGKILL');
  };

  private killAfter(delayMs: number, since: string | null): void {
    const atMs = performance.now() + delayMs;
    if (atMs < this.deadline.atMs) this.deadline = { atMs, note: since && `${delayMs / 1000} s after ${since}` };
  }

  private deliver(targets: readonly ProcessInfo[]): void {
    const { stopping } = this;
    if (stopping === null) return;
    for (const { pid } of targets) {
      if (!stopping.reached.has(pid)) send(pid, stopping.signal);
      stopping.reached.add(pid);
    }
  }

  private scan(): void {
    this.tree.scan();
    this.scannedMs = performance.now();
    this.helpers.guard?.watch(this.tree.ids);
  }

  private poll(): void {
    const { tree, deadline } = this;
    if (this.isOver) return;
    if (performance.now() - this.scannedMs >= SCAN_MS || tree.hasLostMember) this.scan();
    if (tree.members.length === 0 && !this.isFirstRunning) return this.close();
    if (performance.now() >= deadline.atMs) {
      if (deadline.note !== null) this.options.say(`killing what still runs ${deadline.note}: ${this.names}`);
      this.deadline = { ...deadline, note: null };
      this.kill();
    } else if (this.stopping !== null) this.stopOrphans(this.stopping.signal, this.stopping.reached);
    this.arm();
  }

  /** Signals the children of processes that have exited, since no parent is left to stop them. */
  private stopOrphans(signal: StopSignal, reached: ReadonlySet<number>): void {
    const { tree, options, isFirstRunning } = this;
    if (!isFirstRunning && options.stopTimeoutMs === undefined)
      this.killAfter(OUTLAST_MS_MAX, `the end of ${options.command[0]}`);
    const isIgnoredBy = (info: ProcessInfo): boolean => ignores(info, signal);
    const isNew = ({ pid }: ProcessInfo): boolean => !reached.has(pid);
    if (tree.orphans.some(isNew))
      for (const root of tree.roots())
        if (isNew(root.info)) this.deliver(stopTargets(root, { ...options, isIgnoredBy }));
    // A shell starts its background commands with SIGINT ignored.
    if (signal === 'SIGINT' && !isFirstRunning && tree.members.every(isIgnoredBy)) this.stop('SIGTERM');
  }

  /**
   * Schedules the next poll. While the first process runs and no stop is requested, only the guard needs polls, and
   * only if the program has no session of its own.
   */
  private arm(): void {
    clearTimeout(this.timer);
    const { guard, hasOwnSession } = this.helpers;
    const isQuiet = this.isFirstRunning && this.stopping === null;
    if (this.isOver || (isQuiet && (guard === null || hasOwnSession))) return;
    const delayMs = Math.min(isQuiet ? SCAN_MS : POLL_MS, this.deadline.atMs - performance.now());
    this.timer = setTimeout(() => this.poll(), delayMs > 0 ? Math.ceil(delayMs) : POLL_MS);
  }

  private close(): void {
    this.isOver = true;
    clearTimeout(this.timer);
    process.off('exit', this.kill);
    // Where processes cannot be listed, the group may have members that we do not know.
    for (const id of this.tree.ids) send(id, 'SIGKILL');
    for (const helper of [this.helpers.groupSignals, this.helpers.guard]) helper?.close();
    this.end.resolve();
  }
}

function hasTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', files.O_RDONLY | files.O_NONBLOCK));
    return true;
  } catch {
    return false;
  }
}

function send(id: number, signal: NodeJS.Signals): void {
  try {
    process.kill(id, signal);
  } catch {
    // The process has ended, or belongs to another user. In the latter case we still wait for it.
  }
}
