/** Takes the data folder of a server for this process. */
import { readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '@muster/base';
import { makePrivateFolder } from '@muster/config';
import { FileLock } from '@muster/sqlite-files';
import type { CliContext } from '../../context.js';
import { CliError, EXIT } from '../../exit-codes.js';
import { removeSockets } from '../../local-cluster/control-socket.js';
import { untilGone } from '../../local-cluster/leftovers.js';
import { isSameProcess } from '../../local-cluster/process-identity.js';
import { lastHomeAt } from '../../local-cluster/running-servers.js';
import { readState } from '../../local-cluster/state-file.js';
import { quoted } from '../../terminal/quoted.js';
import type { ServerSettings } from './settings.js';

const coordinatorsIn = (home: string): string[] => readdirSync(home).filter((name) => /^coordinator-\d$/.test(name));

function holdsCluster(home: string): boolean {
  try {
    return coordinatorsIn(home).length > 0;
  } catch {
    return false;
  }
}

/**
 * Returns the folder of the last start if that is another one, and nobody has chosen this one. Throws if this start
 * would make a new cluster in its place, because that would refuse all services.
 */
export function otherLastFolder(env: CliContext['env'], { home, isHomeChosen, port }: ServerSettings): string | null {
  const last = isHomeChosen ? null : lastHomeAt(env, port);
  if (last === null || !holdsCluster(last)) return null;
  if (holdsCluster(home)) return realpathSync(last) === realpathSync(home) ? null : last;
  throw new CliError(
    EXIT.usage,
    [
      `the last server on port ${port} kept its data in ${last}. Here it would make a new cluster, which knows none of your services. Choose:`,
      `  --data ${quoted(last)}    goes on with that cluster`,
      `  --data ${quoted(home)}    makes a new one`,
    ].join('\n'),
  );
}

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
    const coordinators = coordinatorsIn(home);
    if (coordinators.length > 1)
      throw new CliError(
        EXIT.usage,
        `${home} holds the local cluster of \`npm start\` or \`muster up\`: start the server in another folder, or name one with --data`,
      );
    const other = coordinators.find((name) => name !== `coordinator-${number}`);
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
