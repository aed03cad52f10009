/** Lets commands, and the next start, find a server of this user from any folder: each server leaves a link to its data folder. */
import { mkdirSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import type { CliContext } from '../context.js';
import { isSameProcess } from './process-identity.js';
import { type ClusterState, readState } from './state-file.js';

type Environment = CliContext['env'];

/** The default port of a server's page. */
export const SERVER_PORT = 8080;

export interface RunningServer {
  readonly home: string;
  readonly state: ClusterState;
}

const linkOf = (env: Environment, port: number): string =>
  join(env['XDG_STATE_HOME'] || join(env['HOME'] || homedir(), '.local', 'state'), 'muster', `server-${port}`);

/** The link stays when the server ends. */
export function linkServer(env: Environment, port: number, home: string): void {
  try {
    const link = linkOf(env, port);
    mkdirSync(dirname(link), { recursive: true, mode: 0o700 });
    rmSync(link, { force: true });
    symlinkSync(home, link);
  } catch {
    // Without a writable home folder, commands need `--data`.
  }
}

/** The data folder of the server that this user last started on this port; null if there was none. */
export function lastHomeAt(env: Environment, port: number): string | null {
  try {
    return readlinkSync(linkOf(env, port));
  } catch {
    // A user without an entry in the system's list of users has no home folder.
    return null;
  }
}

/** Null unless a server runs on this folder. Another program may have taken the ports of one that has ended. */
export function runningIn(home: string): RunningServer | null {
  const state = readState(home);
  return state !== null && state.isDemo !== true && isSameProcess(state.up) ? { home, state } : null;
}

/** The server whose page is on this port. */
export function serverAt(env: Environment, port: number): RunningServer | null {
  const home = lastHomeAt(env, port);
  return home === null ? null : runningIn(home);
}
