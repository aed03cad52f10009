/**
 * An HTTPS server that also accepts plain HTTP, detected by the first byte. The request handler decides what is allowed
 * without TLS, and can explain a refusal in an HTTP response.
 */
import type { RequestListener } from 'node:http';
import { createServer, type Server, type ServerOptions } from 'node:https';
import type { Socket } from 'node:net';
import type { TlsTexts } from '@muster/config';

export interface HttpsServerOptions {
  readonly texts: TlsTexts;
  /** Requests a client certificate, but does not enforce one. */
  readonly asksCallers: boolean;
  readonly http: ServerOptions;
}

/** What a TLS connection begins with (RFC 8446, section 5.1). */
const HANDSHAKE = 0x16;
/** Longest wait for the first byte. Milliseconds. */
const FIRST_BYTE_MS_MAX = 30_000;
const HANDSHAKE_MS_MAX = 10_000;

export function httpsServer(options: HttpsServerOptions, listener: RequestListener): Server {
  const { texts, asksCallers, http } = options;
  const tls = { ...texts, requestCert: asksCallers, rejectUnauthorized: false, handshakeTimeout: HANDSHAKE_MS_MAX };
  const server = createServer({ ...http, ...tls }, listener);
  const [takeTls] = server.listeners('connection') as ((this: Server, socket: Socket) => void)[];
  server.removeAllListeners('connection');
  server.on('connection', (socket: Socket) => {
    const fail = (): void => void socket.destroy();
    socket.setTimeout(FIRST_BYTE_MS_MAX, fail);
    socket.on('error', fail);
    socket.once('data', (first: Buffer) => {
      socket.pause();
      socket.setTimeout(0).off('timeout', fail).off('error', fail);
      socket.unshift(first);
      if (first[0] === HANDSHAKE) {
        takeTls?.call(server, socket);
        return process.nextTick(() => socket.resume());
      }
      // The server's HTTP layer starts at `secureConnection`. The socket resumes at once, because HTTP/2 pauses it
      // again to read the first bytes itself, and would lose them to a later resume.
      server.emit('secureConnection', socket);
      socket.resume();
    });
  });
  return server;
}
