/**
 * Provides named locks among the processes of one host. The kernel releases a lock when its process ends in any way.
 *
 * Node offers no file locks. On Linux a lock is an abstract socket, which needs no permission and lies in no folder, so
 * it cannot be left behind, copied or shared through a volume. macOS has no abstract sockets, so there `open` locks a
 * file. Other systems have no locks.
 */
import { closeSync, constants, openSync } from 'node:fs';
import { createRequire } from 'node:module';
import { hasAbstractSockets, listenAbstract } from '@muster/net';

export interface ProcessLock {
  release(): void;
}

/** The result `unsupported` means that this system cannot show whether another process holds the lock. */
export type Locking = ProcessLock | 'taken' | 'unsupported';

const NAME_LENGTH_MAX = 96;
/** With this macOS flag and `O_NONBLOCK`, `open` fails if another process has locked the file. */
const O_EXLOCK = 0x20;

export function lockProcess(name: string): Locking {
  if (hasAbstractSockets()) return lockBySocket(name);
  // The lock file is in /var/tmp, because all users share that folder and nothing tidies it while the file is held.
  return process.platform === 'darwin' ? lockByFile(`/var/tmp/muster-${name}.lock`) : 'unsupported';
}

function lockBySocket(name: string): Locking {
  const lock = listenOn(name.length <= NAME_LENGTH_MAX ? name : digestOf(name));
  if (lock !== null) return lock;
  // Node gives the error code only asynchronously, so an unused name is tried. If that fails too, locks are
  // unsupported.
  const free = listenOn(`free/${process.pid}/${Math.random()}`);
  free?.release();
  return free === null ? 'unsupported' : 'taken';
}

/** Shortens a long name. `node:crypto` is loaded only here, because it takes a megabyte and few names are long. */
function digestOf(name: string): string {
  const { createHash } = createRequire(import.meta.url)('node:crypto') as typeof import('node:crypto');
  return createHash('sha256').update(name).digest('hex');
}

function listenOn(name: string): ProcessLock | null {
  const server = listenAbstract(name);
  return server && { release: () => void server.close() };
}

/** Locks a file on macOS. The parameter `open` exists so that tests can replace it. */
export function lockByFile(path: string, open: typeof openSync = openSync): Locking {
  const { O_RDONLY, O_CREAT, O_NONBLOCK, O_NOFOLLOW } = constants;
  try {
    const file = open(path, O_RDONLY | O_CREAT | O_NONBLOCK | O_NOFOLLOW | O_EXLOCK, 0o644);
    return { release: () => closeSync(file) };
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EAGAIN' ? 'taken' : 'unsupported';
  }
}
