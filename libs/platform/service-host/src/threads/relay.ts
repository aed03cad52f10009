/**
 * Passes a request from a worker thread to the main thread, which has the application. The main thread gets a stream
 * with the address and TLS state of the client's socket, and checks the request like any other.
 */
import { type IncomingMessage, request as httpRequest, type ServerResponse } from 'node:http';
import { type Duplex, pipeline } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { PortStream } from './port-stream.js';

/** To be posted to the main thread, with `port` in the transfer list. */
export interface Relayed {
  readonly port: MessagePort;
  readonly remoteAddress: string | undefined;
  readonly localAddress: string | undefined;
  readonly tls: Pick<TLSSocket, 'encrypted' | 'authorized' | 'authorizationError'> | null;
  /** The client's certificate. Needed only to explain a refusal. */
  readonly certificate: object;
}
export type ToMain = (relayed: Relayed) => void;

/** Idle time before TCP keep-alive probes start. Milliseconds. */
const KEEP_ALIVE_MS = 30_000;

/** The main thread's end. */
export const socketOf = ({ port, remoteAddress, localAddress, tls, certificate }: Relayed): Duplex =>
  Object.assign(new PortStream(port), { remoteAddress, localAddress, ...tls, getPeerCertificate: () => certificate });

export function relayRequest(request: IncomingMessage, response: ServerResponse, toMain: ToMain): void {
  const stream = connect(request, toMain);
  const headers = without(request.rawHeaders, /^(?:connection|expect)$/i);
  headers.push('Connection', 'keep-alive');
  // HTTP/1.0 needs no host, but the relayed request is HTTP/1.1.
  if (request.headers.host === undefined) headers.push('Host', '');
  // Node would announce a chunked body for a POST that has none.
  if ((request.headers['content-length'] ?? request.headers['transfer-encoding']) === undefined)
    headers.push('Content-Length', '0');
  const passed = httpRequest({ method: request.method, path: request.url, headers, createConnection: () => stream });
  passed.on('response', (answer) => {
    if (answer.headers.connection === 'close') response.shouldKeepAlive = false;
    const kept = without(answer.rawHeaders, /^(?:connection|keep-alive|transfer-encoding)$/i);
    response.writeHead(answer.statusCode ?? 500, answer.statusMessage, kept).flushHeaders();
    pipeline(answer, response, () => {});
  });
  passed.on('error', () => response.headersSent || response.destroy());
  response.once('close', () => {
    stream.destroy();
    // An unread rest of the body would block the client's next request.
    request.unpipe(passed).resume();
  });
  request.pipe(passed);
}

/** Relays the whole connection, beginning with the request that was already read. */
export function relayUpgrade(request: IncomingMessage, client: Duplex, head: Buffer, toMain: ToMain): void {
  const { method, url, httpVersion, rawHeaders, socket } = request;
  const stream = connect(request, toMain);
  const headers = rawHeaders.map((text, at) => text + (at % 2 === 0 ? ': ' : '\r\n')).join('');
  socket.setKeepAlive(true, KEEP_ALIVE_MS);
  stream.write(`${method} ${url} HTTP/${httpVersion}\r\n${headers}\r\n`, 'latin1');
  stream.write(head);
  client.on('error', () => client.destroy()).once('close', () => stream.destroy());
  stream.once('close', () => socket.destroySoon());
  client.pipe(stream).pipe(client);
}

function connect({ socket }: IncomingMessage, toMain: ToMain): Duplex {
  const { port1, port2 } = new MessageChannel();
  const secure = socket instanceof TLSSocket ? socket : null;
  toMain({
    port: port2,
    remoteAddress: socket.remoteAddress,
    localAddress: socket.localAddress,
    tls: secure && { encrypted: true, authorized: secure.authorized, authorizationError: secure.authorizationError },
    certificate: (secure?.authorized === false ? secure.getPeerCertificate() : null) ?? {},
  });
  return new PortStream(port1);
}

const without = (rawHeaders: readonly string[], names: RegExp): string[] =>
  rawHeaders.filter((_, at) => !names.test(rawHeaders[at - (at % 2)] ?? ''));
