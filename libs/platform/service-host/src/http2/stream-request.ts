/**
 * A request of HTTP/2 in the form of one of HTTP/1.1, so that one data path serves both.
 *
 * Node's own compatibility classes do not suffice: they let a body that was reset end like a whole one, and they keep
 * the pseudo-headers and the split cookies that a server of HTTP/1.1 refuses.
 */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { Readable } from 'node:stream';

type Offered = 'method' | 'url' | 'headers' | 'rawHeaders' | 'httpVersion' | 'complete' | 'socket';

/** gRPC-Web has a type that begins alike, and is ordinary HTTP. */
const GRPC_TYPE = /^application\/grpc(?:$|[+;])/;
/** These are rewritten. `http2-settings` belongs to one connection, and Node refuses to send it. */
const REPLACED = new Set(['host', 'cookie', 'http2-settings']);

export class StreamRequest extends Readable implements Pick<IncomingMessage, Offered> {
  readonly httpVersion = '2.0';
  readonly method: string;
  readonly isGrpc: boolean;
  url: string;
  rawHeaders: string[] = [];
  complete: boolean;
  /** The size of the headers as they would be written in HTTP/1.1. Bytes. */
  readonly headBytes: number = 0;
  private isAttached = false;

  constructor(
    readonly stream: ServerHttp2Stream,
    /** The connection, which other requests share. */
    readonly socket: Socket,
    readonly headers: IncomingHttpHeaders,
    received: readonly string[],
  ) {
    super();
    this.method = headers[':method'] as string;
    this.url = (headers[':path'] as string | undefined) ?? '';
    this.isGrpc = this.method === 'POST' && GRPC_TYPE.test(headers['content-type'] ?? '');
    this.complete = stream.endAfterHeaders;
    headers.host = (headers[':authority'] as string | undefined) ?? headers.host ?? '';
    this.rawHeaders.push('host', headers.host);
    for (let at = 0; at + 1 < received.length; at += 2) {
      const [name, value] = [received[at] as string, received[at + 1] as string];
      this.headBytes += name.length + value.length + ': \r\n'.length;
      if (!name.startsWith(':') && !REPLACED.has(name)) this.rawHeaders.push(name, value);
    }
    if (headers.cookie !== undefined) this.rawHeaders.push('cookie', headers.cookie);
    // HTTP/1.1 announces a body of unknown length in this way.
    if (!this.complete && headers['content-length'] === undefined)
      this.rawHeaders.push('transfer-encoding', (headers['transfer-encoding'] = 'chunked'));
  }

  override _read(): void {
    const { stream } = this;
    if (this.isAttached) return void stream.resume();
    this.isAttached = true;
    if (this.complete) return void this.push(null);
    if (stream.destroyed) return void this.destroy();
    stream.on('data', (chunk: Buffer) => this.push(chunk) || stream.pause());
    stream.once('end', () => {
      this.complete = !wasReset(stream);
      if (this.complete) this.push(null);
    });
    stream.once('close', () => this.complete || this.destroy());
  }

  /** Giving up on an unfinished body ends this stream, as it ends the connection in HTTP/1.1. */
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (!this.complete) this.stream.destroy(new Error('the body of the request has not arrived whole'));
    done(error);
  }
}

/** Node ends the readable side of a stream also when its peer has reset it. */
export const wasReset = ({ aborted, rstCode }: Pick<ServerHttp2Stream, 'aborted' | 'rstCode'>): boolean =>
  aborted || Boolean(rstCode);

export const isGrpcCall = (request: object): boolean => request instanceof StreamRequest && request.isGrpc;
