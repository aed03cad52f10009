/** CPU and memory use of processes, from Linux's /proc. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** A process and all its descendants, by the parents that /proc names. Linux only. */
export function processTree(rootPid: number): number[] {
  const parents = new Map<number, number>();
  for (const entry of readdirSync('/proc')) {
    if (!/^\d+$/.test(entry)) continue;
    try {
      const stat = readFileSync(`/proc/${entry}/stat`, 'utf8');
      parents.set(Number(entry), Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]));
    } catch {
      continue; // it ended while we looked
    }
  }
  const tree = [rootPid];
  for (let next = 0; next < tree.length; next++) {
    for (const [pid, parent] of parents) if (parent === tree[next]) tree.push(pid);
  }
  return tree;
}

/**
 * Resident and proportional memory of one process. Bytes. Proportional counts a shared page once over all who share it.
 * Anonymous is what it allocated: resident without the pages of files, such as Node's own code.
 */
export function memoryOf(pid: number): { rssBytes: number; pssBytes: number; anonymousBytes: number } {
  const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8');
  const kib = (field: string): number =>
    Number(new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(rollup)?.[1] ?? Number.NaN);
  return { rssBytes: kib('Rss') * 1024, pssBytes: kib('Pss') * 1024, anonymousBytes: kib('Anonymous') * 1024 };
}

/** /proc reports hundredths of a second, whatever the kernel's tick rate. */
const TICKS_PER_SECOND = 100;

/** CPU time that processes took since they began, user and system, all threads. Seconds. */
export function cpuSecondsOf(pids: readonly number[], { withEndedChildren = false } = {}): number {
  return pids.reduce((sum, pid) => {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const ticks = fields.slice(11, withEndedChildren ? 15 : 13).reduce((total, field) => total + Number(field), 0);
    return sum + ticks / TICKS_PER_SECOND;
  }, 0);
}

export interface ThreadUse {
  readonly id: number;
  readonly name: string;
  readonly cpuSeconds: number;
  /** How often the thread went to sleep of its own accord. Being preempted by other programs does not count. */
  readonly wakeUps: number;
}

/** What each thread of a process has used since it began. */
export function threadsOf(pid: number): ThreadUse[] {
  return readdirSync(`/proc/${pid}/task`).flatMap((id) => {
    const read = (file: string): string => readFileSync(`/proc/${pid}/task/${id}/${file}`, 'utf8');
    try {
      const wakeUps = Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(read('status'))?.[1]);
      return [{ id: Number(id), name: read('comm').trim(), cpuSeconds: parseInt(read('schedstat')) / 1e9, wakeUps }];
    } catch {
      return []; // it ended while we looked
    }
  });
}

/** For how long the main thread of a process was ready to run and got no processor, since it began. Milliseconds. */
export const queuedMsOf = (pid: number): number =>
  Number(readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')[1]) / 1e6;

/** What this process holds after a garbage collection. */
export async function heldBytes(): Promise<number> {
  setFlagsFromString('--expose-gc');
  for (let round = 0; round < 3; round++) {
    await new Promise(setImmediate);
    runInNewContext('gc()');
  }
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

/** Whether the process holds the IPv4 socket with that local port. */
export function hasLocalPort(pid: number, port: number): boolean {
  const sockets = readFileSync('/proc/net/tcp', 'utf8')
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local = '']) => parseInt(local.slice(-4), 16) === port)
    .map((fields) => `socket:[${fields[9]}]`);
  return readdirSync(`/proc/${pid}/fd`).some((fd) => {
    try {
      return sockets.includes(readlinkSync(`/proc/${pid}/fd/${fd}`));
    } catch {
      return false; // it was closed while we looked
    }
  });
}
