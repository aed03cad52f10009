/** The abstract sockets of this host. */
import { createHash } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { isMainThread } from 'node:worker_threads';
import { abstractPath, hasAbstractSockets, listenAbstract } from '@muster/net';
import type { Sockets } from './sockets.js';

/** Any local program can connect, and must not use up the holder's files. A witness that is turned away keeps trying. */
const WITNESSES_MAX = 32;
const PLACE_LENGTH = 16;
/** The only thing that is ever sent on a lifeline. */
const DISMISSAL = '.';

const socketNameOf = (lifeline: string): string => `lifeline/${lifeline}`;
let knownPlace: string | null | undefined;

export const hostSockets: Sockets = {
  place: () => (knownPlace === undefined ? (knownPlace = readPlace()) : knownPlace),

  bindForLife(name) {
    // The sockets of a worker thread close when it ends, while the work may go on in another thread.
    if (!isMainThread) return null;
    const witnesses = new Set<Socket>();
    let isDismissed = false;
    const server = listenAbstract(socketNameOf(name), (socket) => {
      witnesses.add(socket.unref());
      socket.on('error', () => undefined).on('close', () => witnesses.delete(socket));
      socket.on('data', () => socket.destroy());
      if (isDismissed) socket.write(DISMISSAL);
    });
    if (server === null) return null;
    server.maxConnections = WITNESSES_MAX;
    return () => {
      isDismissed = true;
      for (const socket of witnesses) socket.write(DISMISSAL);
    };
  },

  follow: (name, signal) =>
    new Promise((resolve) => {
      let end: Awaited<ReturnType<Sockets['follow']>> = 'unreached';
      const socket = connect({ path: abstractPath(socketNameOf(name)), signal }).unref();
      socket.on('connect', () => (end = 'closed'));
      socket.on('data', () => {
        end = 'dismissed';
        socket.destroy();
      });
      socket.on('error', () => undefined).on('close', () => resolve(end));
    }),

  canBind: (name) => listenAbstract(socketNameOf(name))?.close() !== undefined,
};

function readPlace(): string | null {
  if (!hasAbstractSockets()) return null;
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
    const namespace = readlinkSync('/proc/self/ns/net');
    return createHash('sha256').update(boot).update(namespace).digest('hex').slice(0, PLACE_LENGTH);
  } catch {
    // A sandbox may hide /proc.
    return null;
  }
}
