/** Takes the data folder of a server for this process. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '@muster/base';
import { makePrivateFolder } from '@muster/config';
import { FileLock } from '@muster/sqlite-files';
import { CliError, EXIT } from '../../exit-codes.js';
import { removeSockets } from '../../local-cluster/control-socket.js';
import { untilGone } from '../../local-cluster/leftovers.js';
import { isSameProcess } from '../../local-cluster/process-identity.js';
import { readState } from '../../local-cluster/state-file.js';
import type { ServerSettings } from './settings.js';

/** A lock, because a process id says nothing about another container on the same volume. */
export async function takeFolder({ home, number }: ServerSettings): Promise<FileLock> {
  const lock = new FileLock(join(home, 'server.lock'));
  try {
    makePrivateFolder(home);
    const before = readState(home);
    if (!lock.take() || (before !== null && isSameProcess(before.up)))
      throw new CliError(
        EXIT.alreadyRunning,
        `Muster is already running on ${home}. Stop it, or choose another --data.`,
      );
    const other = readdirSync(home).find((name) => /^coordinator-\d$/.test(name) && !name.endsWith(`-${number}`));
    if (other !== undefined)
      throw new CliError(EXIT.usage, `${home} holds the data of ${other}: start it with --number ${other.slice(-1)}`);
    if (before !== null) {
      await untilGone(before);
      removeSockets(before.controlSocket);
    }
    return lock;
  } catch (error) {
    lock.close();
    if (error instanceof CliError) throw error;
    const remedy = `Let user ${process.getuid?.()} write there, or choose another folder with --data.`;
    throw new CliError(EXIT.failed, `cannot keep data in ${home}: ${messageOf(error)}. ${remedy}`, { cause: error });
  }
}
