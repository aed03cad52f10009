/** Lets one port speak HTTP/1.1 and HTTP/2. TLS negotiates the protocol, and a plain connection shows it by its first bytes. */
import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';

export const ALPN_PROTOCOLS = ['h2', 'http/1.1'];

/** The preface of HTTP/2 begins with these bytes, and no request of HTTP/1.1 does. */
const HTTP2_START = 'PRI ';

type Take = (socket: Socket) => void;

export interface ProtocolChoice {
  /** The event at which the server begins to read HTTP/1.1. Its first listener must be the server's own. */
  readonly event: 'connection' | 'secureConnection';
  readonly takeHttp2: Take;
  /** A connection that sends nothing is closed after this time. Milliseconds. */
  readonly firstBytesMsMax: number;
}

export function chooseProtocol(server: Server, { event, takeHttp2, firstBytesMsMax }: ProtocolChoice): void {
  const [own] = server.listeners(event) as [Take];
  const takeHttp1: Take = (socket) => own.call(server, socket);
  server.off(event, own).on(event, (socket: Socket & Partial<TLSSocket>) => {
    if (socket.encrypted === true) return socket.alpnProtocol === 'h2' ? takeHttp2(socket) : takeHttp1(socket);
    readFirstBytes(socket, firstBytesMsMax, (isHttp2) => {
      if (isHttp2) return takeHttp2(socket);
      takeHttp1(socket);
      socket.resume();
    });
  });
}

/** Calls `decided` with the socket paused, and with all that it has received still to be read. */
function readFirstBytes(socket: Socket, limitMs: number, decided: (isHttp2: boolean) => void): void {
  const fail = (): void => void socket.destroy();
  const timer = setTimeout(fail, limitMs).unref();
  const stopTimer = (): void => clearTimeout(timer);
  let received: Buffer = Buffer.alloc(0);
  const look = (chunk: Buffer): void => {
    received = received.length === 0 ? chunk : Buffer.concat([received, chunk]);
    const start = received.toString('latin1', 0, HTTP2_START.length);
    if (start !== HTTP2_START && HTTP2_START.startsWith(start)) return;
    stopTimer();
    socket.off('data', look).off('error', fail).off('end', fail).off('close', stopTimer).pause().unshift(received);
    decided(start === HTTP2_START);
  };
  socket.on('data', look).on('error', fail).on('end', fail).on('close', stopTimer).resume();
}
