/**
 * Finds the npm process that launched this program. When npm is killed or loses its terminal, the shell in between may
 * die or survive, and the program would keep running as an orphan.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { type ProcessIdentity, startTokenOf } from './local-cluster/process-identity.js';

/** The npm scripts of this project that run the CLI. */
const SCRIPTS: readonly (string | undefined)[] = ['start', 'muster'];
/** The program, perhaps the Node that prepared it, a shell, npm. */
const STEPS_MAX = 4;

/** The ancestors up to and including npm; empty unless one of `SCRIPTS` started this program. */
export function launchersOf(pid: number, env: Readonly<Record<string, string | undefined>>): ProcessIdentity[] {
  if (!SCRIPTS.includes(env['npm_lifecycle_event'])) return [];
  const above: ProcessIdentity[] = [];
  let current = parentOf(pid);
  while (current !== null && above.length < STEPS_MAX) {
    const startToken = startTokenOf(current);
    if (startToken !== null) above.push({ pid: current, startToken });
    if (nameOf(current).startsWith('npm')) return above;
    current = parentOf(current);
  }
  // With another package manager, watch only the parent: the script's shell ends with the manager.
  return above.slice(0, 1);
}

const parentOf = (pid: number): number | null => {
  const parent = Number(/^.*\) \S (\d+)/s.exec(statOf(pid))?.[1] ?? ask(pid, 'ppid='));
  return Number.isInteger(parent) && parent > 0 ? parent : null;
};

const nameOf = (pid: number): string => /\((.*)\)/s.exec(statOf(pid))?.[1] ?? ask(pid, 'args=');

function statOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/stat`, 'utf8');
  } catch {
    return '';
  }
}

/** For systems without /proc. */
function ask(pid: number, field: string): string {
  try {
    return execFileSync('ps', ['-o', field, '-p', String(pid)], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim();
  } catch {
    return '';
  }
}
