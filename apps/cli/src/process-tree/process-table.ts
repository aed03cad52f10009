/** What the operating system says of processes: from `/proc`, or else from `ps`, which knows less. */
import { execFileSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readdirSync, readFileSync, readlinkSync, readSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { basename, resolve } from 'node:path';

export interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** The start time, greater for a later process. It distinguishes two processes that had the same pid. */
  readonly started: number;
  readonly name: string;
  /** One bit for each signal that the process ignores. */
  readonly ignored: number;
}

const HAS_PROC = existsSync('/proc/self/stat');
const SCRIPT_BYTES_MAX = 256 * 1024;
/** Positions in `/proc/PID/stat`, counted after the name. */
const STAT = { state: 0, parent: 1, group: 2, session: 3, threads: 17, started: 19, ignored: 30 };

/** Zombies are left out. Empty where neither source exists. */
export function readProcesses(): ProcessInfo[] {
  if (!HAS_PROC) return readByPs();
  return readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? (readStat(Number(name)) ?? []) : []));
}

export function readByPs(): ProcessInfo[] {
  const text = ps('-A', ...['pid', 'ppid', 'pgid', 'stat', 'lstart', 'comm'].flatMap((field) => ['-o', `${field}=`]));
  const rows = text.matchAll(/^ *(\d+) +(\d+) +(\d+) +[^Z ]\S* +(\w+ +\w+ +\d+ [\d:]+ \d+) +(.*)$/gm);
  return Array.from(rows, ([, pid, parent, group, started = '', name = '']) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    // Not every `ps` shows sessions. The group of a daemon has the number of its session.
    session: Number(group),
    started: Date.parse(started),
    name: basename(name),
    ignored: 0,
  }));
}

/** Cheaper than reading all processes. Without `/proc` it may take a zombie or a later process for this one. */
export function isAlive({ pid, started }: ProcessInfo): boolean {
  return HAS_PROC ? readStat(pid)?.started === started : orElse(false, () => process.kill(pid, 0));
}

export const ignores = ({ ignored }: ProcessInfo, signal: NodeJS.Signals): boolean =>
  (ignored & (1 << (constants.signals[signal] - 1))) !== 0;

/** Whether it was started with this environment variable. */
export const hasVariable = ({ pid }: ProcessInfo, name: string): boolean =>
  orElse(false, () => readFileSync(`/proc/${pid}/environ`).includes(`${name}=`));

/** Whether it writes to the same terminal, pipe or file as this process. */
export function sharesOutput({ pid }: ProcessInfo): boolean {
  const output = orElse('/dev/null', () => readlinkSync(`/proc/${pid}/fd/1`));
  return output !== '/dev/null' && output === orElse('', () => readlinkSync('/proc/self/fd/1'));
}

export const argumentsOf = ({ pid }: ProcessInfo): string[] =>
  HAS_PROC
    ? orElse([], () => readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0'))
    : ps('-o', 'args=', '-p', String(pid)).trim().split(' ');

/** Its working directory; null for a process of another user. */
export const folderOf = ({ pid }: ProcessInfo): string | null => orElse(null, () => readlinkSync(`/proc/${pid}/cwd`));

/** The name of the file that it runs. A script gives its own name to the process, but not to this. */
export const executableOf = (one: ProcessInfo): string =>
  basename(orElse(one.name, () => readlinkSync(`/proc/${one.pid}/exe`)));

/** What a shell runs: its arguments, and the start of its script. */
export function scriptOf(shell: ProcessInfo, cwd: string): string {
  const args = argumentsOf(shell).slice(1);
  const file = args.find((arg) => !arg.startsWith('-')) ?? '';
  // The script may have changed its folder. dash keeps it open as 10, and bash as 255.
  const paths = [`/proc/${shell.pid}/fd/10`, `/proc/${shell.pid}/fd/255`, resolve(cwd, file)];
  return [...args, ...paths.map((path) => orElse('', () => startOf(path)))].join('\n');
}

function startOf(path: string): string {
  if (!statSync(path).isFile()) return '';
  const [file, bytes] = [openSync(path, 'r'), Buffer.alloc(SCRIPT_BYTES_MAX)];
  try {
    return bytes.toString('utf8', 0, readSync(file, bytes));
  } finally {
    closeSync(file);
  }
}

function readStat(pid: number): ProcessInfo | null {
  const stat = orElse('', () => readFileSync(`/proc/${pid}/stat`, 'utf8'));
  // The name may hold blanks and brackets.
  const end = stat.lastIndexOf(')');
  const fields = stat.slice(end + 2).split(' ');
  const field = (name: keyof typeof STAT): number => Number(fields[STAT[name]]);
  // A process whose first thread has ended looks like a zombie, and its other threads run on.
  if (end < 0 || (/[ZX]/.test(fields[STAT.state] ?? '') && field('threads') <= 1)) return null;
  return {
    pid,
    parent: field('parent'),
    group: field('group'),
    session: field('session'),
    started: field('started'),
    name: stat.slice(stat.indexOf('(') + 1, end),
    ignored: field('ignored'),
  };
}

const ps = (...args: string[]): string =>
  orElse('', () =>
    execFileSync('ps', args, {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
      env: { ...process.env, LC_ALL: 'C' },
      timeout: 5000,
    }),
  );

/** A process may end at any moment, or belong to another user. */
function orElse<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}
