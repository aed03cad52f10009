/**
 * Finds the processes that a program consists of. A process stays a part of it when its parent ends: it is then known
 * by its session, by a variable in its environment, or from an earlier scan.
 */
import {
  argumentsOf,
  executableOf,
  hasVariable,
  isAlive,
  type ProcessInfo,
  readProcesses,
  scriptOf,
  sharesOutput,
} from './process-table.js';
import { kindOf, type TreeNode } from './signal-targets.js';

export interface TreeOptions {
  readonly firstPid: number;
  readonly isFirstRunning: () => boolean;
  readonly cwd: string;
  /** The name of a variable that only this program has inherited. */
  readonly marker: string;
  /** The first process leads a session. Otherwise it is in the group of this process. */
  readonly hasOwnSession: boolean;
  /** Whether daemons count: processes without a parent in the tree, in another session, and with another output. */
  readonly withDaemons: boolean;
}

export class ProcessTree {
  /** As of the last scan, parents first. */
  members: readonly ProcessInfo[] = [];
  /** From now on no member can leave the tree as a daemon. */
  isSealed = false;
  /** The process group of this process. */
  ownGroup = NaN;
  /** The program's session. Once that is empty, the system may reuse its number for another session. */
  private session: number | null;

  constructor(private readonly options: TreeOptions) {
    this.session = options.hasOwnSession ? options.firstPid : null;
  }

  get hasLostMember(): boolean {
    return !this.members.every(isAlive);
  }

  /** The members without a parent among the members. */
  get orphans(): ProcessInfo[] {
    return withoutParent(this.members);
  }

  /** What `kill` takes to reach all members. A negative number is a process group. */
  get ids(): number[] {
    return [...(this.session === null ? [] : [-this.session]), ...this.members.map(({ pid }) => pid)];
  }

  scan(): void {
    // A process that forks and ends during a scan hides its child from that scan.
    if (this.scanOnce() === 0) this.scanOnce();
  }

  /** The orphans, each with its descendants. */
  roots(): TreeNode[] {
    const byParent = Map.groupBy(this.members, ({ parent }) => parent);
    const nodeOf = (info: ProcessInfo): TreeNode => {
      const children = (byParent.get(info.pid) ?? []).map(nodeOf);
      const script = (): string => scriptOf(info, this.options.cwd);
      const kind = children.length === 0 ? 'program' : kindOf(executableOf(info), argumentsOf(info), script);
      return { info, kind, children };
    };
    return this.orphans.map(nodeOf);
  }

  private scanOnce(): number {
    const { firstPid, isFirstRunning, marker, withDaemons } = this.options;
    const all = readProcesses();
    const self = all.find(({ pid }) => pid === process.pid);
    if (self === undefined) return (this.members = isFirstRunning() ? [unlisted(firstPid)] : []).length;
    this.ownGroup = self.group;
    const known = new Map(this.members.map(({ pid, started }) => [pid, started]));
    const inOwnGroup = new Set(all.flatMap(({ pid, group }) => (group === self.group ? [pid] : [])));
    const isFirst = ({ pid }: ProcessInfo): boolean => pid === firstPid && isFirstRunning();
    const isKnown = ({ pid, started }: ProcessInfo): boolean => known.get(pid) === started;
    // The other commands of a pipeline are in our group too, as children of our parent.
    const isOrphanOfJob = ({ group, parent }: ProcessInfo): boolean =>
      group === self.pid && parent !== self.parent && !inOwnGroup.has(parent);
    const later = all.filter((one) => one !== self && one.started >= self.started);
    const found = later.filter(
      (one) =>
        isFirst(one) || isKnown(one) || one.session === this.session || isOrphanOfJob(one) || hasVariable(one, marker),
    );
    const isDaemon = (one: ProcessInfo): boolean =>
      one.session !== (this.session ?? self.session) &&
      !(isFirst(one) || (this.isSealed && isKnown(one)) || sharesOutput(one));
    const roots = withoutParent(withDescendants(found, later)).filter((one) => withDaemons || !isDaemon(one));
    this.members = withDescendants(roots, later);
    if (this.members.length > 0 && !later.some(({ session }) => session === this.session)) this.session = null;
    return this.members.length;
  }
}

function withDescendants(some: readonly ProcessInfo[], all: readonly ProcessInfo[]): ProcessInfo[] {
  const byParent = Map.groupBy(all, ({ parent }) => parent);
  const found = new Set(some);
  for (const { pid } of found) for (const child of byParent.get(pid) ?? []) found.add(child);
  return [...found];
}

function withoutParent(some: readonly ProcessInfo[]): ProcessInfo[] {
  const pids = new Set(some.map(({ pid }) => pid));
  return some.filter(({ parent }) => !pids.has(parent));
}

/** Stands in for the first process on a system where processes cannot be listed. */
const unlisted = (pid: number): ProcessInfo => ({
  pid,
  parent: 0,
  group: 0,
  session: 0,
  started: 0,
  name: '',
  ignored: 0,
});
