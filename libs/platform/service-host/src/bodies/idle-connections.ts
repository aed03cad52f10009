/**
 * Limits the connections of a server that carry no request: new ones, and those kept alive between requests. Streams
 * and upgraded connections are busy, and have limits of their own.
 *
 * At the limit, each new connection replaces the one that has been idle longest. So idle connections never lock out a
 * caller that sends its request at once, such as a health check.
 */
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';

export const IDLE_CONNECTIONS_MAX = 2048;

export class IdleConnections {
  onClosed: () => void = () => undefined;
  /** The longest idle first. */
  private readonly idle = new Set<Duplex>();
  /** Sockets beneath TLS by their peer, until the handshake ends. */
  private readonly handshakes = new Map<string, Socket>();

  constructor(private readonly countMax: number) {}

  opened(socket: Duplex): void {
    const [oldest] = this.idle;
    if (oldest !== undefined && this.idle.size >= this.countMax) {
      this.idle.delete(oldest);
      oldest.destroy();
      this.onClosed();
    }
    this.idle.add(socket);
    socket.once('close', () => this.idle.delete(socket));
  }

  beginsHandshake(socket: Socket): void {
    const peer = peerOf(socket);
    this.handshakes.set(peer, socket);
    socket.once('close', () => this.handshakes.get(peer) === socket && this.handshakes.delete(peer));
    this.opened(socket);
  }

  /** The TLS socket takes the place of the one beneath it. */
  endsHandshake(socket: Socket): void {
    const peer = peerOf(socket);
    const beneath = this.handshakes.get(peer);
    this.handshakes.delete(peer);
    if (beneath !== undefined) this.idle.delete(beneath);
  }

  busy(socket: Duplex): void {
    this.idle.delete(socket);
  }

  rests(socket: Duplex): void {
    if (!socket.destroyed) this.idle.add(socket);
  }
}

const peerOf = ({ localAddress, remoteAddress, remotePort }: Socket): string =>
  `${localAddress} ${remoteAddress} ${remotePort}`;
