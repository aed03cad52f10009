/** Tells a container's own program from one that `docker exec` or an exec probe has started in it. */
import { readdirSync, readFileSync } from 'node:fs';
import { safely } from '../hooks/guards.js';

/** `proc` is the folder of the process table. A visitor has been started from outside, directly or through one shell. */
export function isVisitor({ pid, ppid }: Pick<NodeJS.Process, 'pid' | 'ppid'> = process, proc = '/proc'): boolean {
  const read = (id: number, file: string): string | undefined =>
    safely(() => readFileSync(`${proc}/${id}/${file}`, 'utf8'));
  const isBelowOutsideShell = /^\d+ \((?:ba|da|a)?sh\) \S 0 /.test(read(ppid, 'stat') ?? '');
  if (ppid !== 0 && !isBelowOutsideShell) return false;
  // With `shareProcessNamespace`, a container's own program also comes from outside. It is the first of its control group.
  const [firstId, group] = [ppid === 0 ? pid : ppid, read(pid, 'cgroup')];
  const ids = safely(() => readdirSync(proc))?.map(Number) ?? [1];
  return ids.some((id) => id < firstId && read(id, 'cgroup') === group);
}
