/** Tracks local peers with one small file each in the data folder. Pid and start time identify the process. */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isSameProcess, startTokenOf } from '../../local-cluster/process-identity.js';
import { DEFAULT_HOME } from '../../local-cluster/state-file.js';

export interface PeerFile {
  readonly name: string;
  readonly pid: number;
  readonly startToken: string;
  readonly url: string;
}

export const peersFolder = (cwd: string, data: string | undefined): string =>
  join(resolve(cwd, data ?? DEFAULT_HOME), 'peers');

const fileOf = (folder: string, name: string): string => join(folder, `${name}.json`);

/** Records the current process as a peer. */
export function writePeer(folder: string, name: string, url: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const peer: PeerFile = { name, pid: process.pid, startToken: startTokenOf(process.pid) ?? '', url };
  const file = fileOf(folder, name);
  writeFileSync(`${file}.new`, `${JSON.stringify(peer)}\n`);
  renameSync(`${file}.new`, file);
}

/** Lists running peers, ignoring files that killed peers left behind. */
export function runningPeers(folder: string): PeerFile[] {
  let files: string[];
  try {
    files = readdirSync(folder).filter((file) => file.endsWith('.json'));
  } catch {
    return [];
  }
  return files
    .toSorted()
    .flatMap((file) => readPeer(join(folder, file)) ?? [])
    .filter(isSameProcess);
}

export const removePeer = (folder: string, name: string): void => rmSync(fileOf(folder, name), { force: true });

function readPeer(path: string): PeerFile | null {
  try {
    const { name, pid, startToken, url } = JSON.parse(readFileSync(path, 'utf8')) as Partial<PeerFile>;
    const isWhole = typeof name === 'string' && typeof startToken === 'string' && typeof url === 'string';
    return isWhole && Number.isInteger(pid) && pid !== undefined ? { name, pid, startToken, url } : null;
  } catch {
    return null;
  }
}
