/** The time limit for a connection to a member, which counts only the time that is the member's. */
import { isIP, type Socket } from 'node:net';

export interface ConnectLimit {
  readonly host: string;
  readonly timeoutMs: number;
  /** Asked when the time is up, with the monotonic time at which it began. True waits for another period. */
  readonly mayWait?: ((beganMs: number) => boolean) | undefined;
}

/**
 * A member with so many of our connections may have a full accept queue. It then drops a new one's first packet, which
 * is sent again after a second, and is busy rather than unreachable.
 */
export const BUSY_CONNECTIONS = 64;
/** Unlike `ETIMEDOUT`, this code proves that nothing was sent. */
export const CONNECT_TIMEOUT = 'CONNECT_TIMEOUT';
/** Lets the packet arrive that is sent again just when a limit of whole seconds is up. Milliseconds. */
const SLACK_MS = 150;

/** Destroys a new socket with `CONNECT_TIMEOUT` unless it connects in time. The time begins once its name is resolved. */
export function limitConnect(socket: Socket, { host, timeoutMs, mayWait }: ConnectLimit): void {
  let timer: NodeJS.Timeout | undefined;
  let isOver = false;
  const begin = (): void => {
    const beganMs = performance.now();
    const judge = (): void => {
      if (isOver) return;
      if (mayWait?.(beganMs) === true) return void timer?.refresh();
      const error = new Error(`no connection within ${timeoutMs} ms`);
      socket.destroy(Object.assign(error, { code: CONNECT_TIMEOUT }));
    };
    // A timer that this process has held up runs before the sockets that connected meanwhile are seen.
    timer = setTimeout(() => setImmediate(judge), timeoutMs + SLACK_MS);
  };
  const end = (): void => {
    isOver = true;
    clearTimeout(timer);
    socket.off('close', end);
  };
  if (isIP(host) === 0) socket.once('lookup', begin);
  else begin();
  socket.once('encrypted' in socket ? 'secureConnect' : 'connect', end).on('close', end);
}

/** What this process lacks if a connection fails with this error, or null if the error is about the other side. */
export function ownShortageOf(error: unknown): 'open-files' | 'ports' | 'memory' | null {
  const { code, address = '' } = error as { readonly code?: string; readonly address?: string };
  if (code === 'EMFILE' || code === 'ENFILE') return 'open-files';
  if (code === 'ENOBUFS' || code === 'ENOMEM') return 'memory';
  // A machine without IPv6 gives the same code for every IPv6 address.
  return code === 'EADDRNOTAVAIL' && isIP(address) === 4 ? 'ports' : null;
}
