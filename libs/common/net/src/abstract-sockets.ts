/**
 * Linux's abstract sockets. A name belongs to one network namespace, needs no permission, and leaves no file behind.
 * The kernel frees it when the last process that has the socket closes it or ends.
 */
import { createServer, type Server, type Socket } from 'node:net';

/** Socket names are padded to this full length, because Node 20 pads shorter names and later versions do not. */
const SOCKET_NAME_BYTES = 107;
/** Older versions of Node treat all abstract socket names as the same name. */
const NODE_MIN = { major: 20, minor: 8 } as const;

export function knowsAbstractNames(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major > NODE_MIN.major || (major === NODE_MIN.major && minor >= NODE_MIN.minor);
}

export const hasAbstractSockets = (): boolean =>
  process.platform === 'linux' && knowsAbstractNames(process.versions.node);

export const abstractPath = (name: string): string => `\0${`muster/${name}`.padEnd(SOCKET_NAME_BYTES, '/')}`;

/** Returns null if the name is taken or cannot be bound. The server does not keep the process alive. */
export function listenAbstract(
  name: string,
  onConnection: (socket: Socket) => void = (socket) => socket.destroy(),
): Server | null {
  const server = createServer(onConnection).on('error', () => undefined);
  // `exclusive` keeps cluster workers from sharing the socket. `listen` is synchronous here, because it needs no lookup.
  server.listen({ path: abstractPath(name), exclusive: true });
  return server.listening ? server.unref() : null;
}
