/** What live plays share, whether of single pairs or of rows. */
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { printLine } from '../progress.js';
import type { Application } from './deploy/application.js';
import { install, packAgent } from './deploy/install.js';
import { requireServers } from './deploy/servers.js';
import type { PairOptions } from './run-pair.js';

export const CACHE = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'muster', 'corpus');

export const folderOf = ({ source }: Application): string => join(CACHE, basename(source));

export async function installAll(applications: readonly Application[]): Promise<void> {
  requireServers(applications);
  const agent = await packAgent(join(CACHE, 'packed'));
  const byFolder = new Map(applications.map((application) => [folderOf(application), application]));
  for (const [folder, application] of byFolder) {
    printLine(`corpus: installing ${folder}`);
    await install(application, folder, agent);
  }
}

/** A signal no longer ends this process at once, so that a play can stop its servers first. */
export function abortOnSignals(): AbortSignal {
  const stopping = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => stopping.abort());
  return stopping.signal;
}

export function createMutex(): PairOptions['exclusively'] {
  let last: Promise<unknown> = Promise.resolve();
  return (start) => {
    const result = last.then(start);
    last = result.catch(() => undefined);
    return result;
  };
}
