/** The CPU time of another process and its descendants, from `/proc`. Servers such as nginx work in their children. */
import { readdirSync, readFileSync } from 'node:fs';

/** `/proc` counts hundredths of a second. */
const MICROS_PER_TICK = 10_000;
const PROCESSES_MAX = 1024;

/** Includes children that have ended, so it does not fall. 0 where there is no `/proc`. */
export function treeCpuMicros(pid: number): number {
  const tree = [String(pid)];
  let ticks = 0;
  for (const one of tree) {
    try {
      const stat = readFileSync(`/proc/${one}/stat`, 'utf8');
      // The name before the fields may hold blanks and brackets. Then come utime, stime, cutime and cstime.
      const times = stat
        .slice(stat.lastIndexOf(')') + 2)
        .split(' ', 15)
        .slice(11);
      ticks += times.reduce((sum, time) => sum + Number(time), 0);
      for (const task of tree.length < PROCESSES_MAX ? readdirSync(`/proc/${one}/task`) : [])
        tree.push(...(readFileSync(`/proc/${one}/task/${task}/children`, 'utf8').match(/\d+/g) ?? []));
    } catch {
      // It has ended meanwhile.
    }
  }
  return ticks * MICROS_PER_TICK;
}
