/**
 * A lock by name among the processes of one host, which the kernel takes back when the process ends, however it ends.
 *
 * Node offers no file locks. On Linux the name is that of an abstract socket: it lies in no folder, so nothing is left
 * behind, copied with a folder or shared with a volume, and no permission is needed. macOS has none of these; there
 * `open` itself takes a lock on a file. On other systems there is no lock.
 */
import { closeSync, constants, openSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';

export interface ProcessLock {
  release(): void;
}

/** `unsupported`: this system cannot show whether another process holds the lock. */
export type Locking = ProcessLock | 'taken' | 'unsupported';

/** The full address length after the leading NUL. Node 20 pads shorter names; later versions do not. */
const SOCKET_NAME_BYTES = 107;
const NAME_LENGTH_MAX = 96;
/** Older versions of Node treat all abstract names as the same name. */
const NODE_MIN = { major: 20, minor: 8 } as const;
/** `O_EXLOCK` of macOS: with `O_NONBLOCK` it fails where another process holds the lock. */
const O_EXLOCK = 0x20;

export function lockProcess(name: string): Locking {
  if (process.platform === 'linux')
    return knowsAbstractNames(process.versions.node) ? lockBySocket(name) : 'unsupported';
  // A folder that all users share, and that nobody tidies up while the file is held.
  return process.platform === 'darwin' ? lockByFile(`/var/tmp/muster-${name}.lock`) : 'unsupported';
}

export function knowsAbstractNames(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major > NODE_MIN.major || (major === NODE_MIN.major && minor >= NODE_MIN.minor);
}

function lockBySocket(name: string): Locking {
  const lock = listenOn(name.length <= NAME_LENGTH_MAX ? name : digestOf(name));
  if (lock !== null) return lock;
  // The error code arrives asynchronously, too late. If an unused name fails as well, locking is unsupported.
  const free = listenOn(`free/${process.pid}/${Math.random()}`);
  free?.release();
  return free === null ? 'unsupported' : 'taken';
}

/** Few names need it, and `node:crypto` takes a megabyte. */
function digestOf(name: string): string {
  const { createHash } = createRequire(import.meta.url)('node:crypto') as typeof import('node:crypto');
  return createHash('sha256').update(name).digest('hex');
}

export const abstractPath = (name: string): string => `\0${`muster/${name}`.padEnd(SOCKET_NAME_BYTES, '/')}`;

function listenOn(name: string): ProcessLock | null {
  const server = createServer((socket) => socket.destroy());
  server.on('error', () => {});
  // Without `exclusive`, cluster workers would share the socket. No lookup is needed, so `listen` is synchronous.
  server.listen({ path: abstractPath(name), exclusive: true });
  if (!server.listening) return null;
  server.unref();
  return { release: () => void server.close() };
}

/** Tests replace `open`. */
export function lockByFile(path: string, open: typeof openSync = openSync): Locking {
  const { O_RDONLY, O_CREAT, O_NONBLOCK, O_NOFOLLOW } = constants;
  try {
    const file = open(path, O_RDONLY | O_CREAT | O_NONBLOCK | O_NOFOLLOW | O_EXLOCK, 0o644);
    return { release: () => closeSync(file) };
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EAGAIN' ? 'taken' : 'unsupported';
  }
}
