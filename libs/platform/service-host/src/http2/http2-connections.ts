/** Serves the connections of a front that speak HTTP/2, and bounds what each of them may ask for. */
import type { IncomingHttpHeaders, IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { performServerHandshake, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { ErrorBody } from '@muster/contracts';
import { StreamRequest } from './stream-request.js';
import { StreamResponse } from './stream-response.js';

export interface Http2Options {
  /** Requests that one connection may have open. A caller waits with further ones, or opens another connection. */
  readonly streamsMax: number;
}

interface Front {
  readonly onRequest: RequestListener;
  readonly refuse: (response: ServerResponse, body: ErrorBody) => void;
  readonly idle: { busy(socket: Duplex): void; rests(socket: Duplex): void };
  /** A connection without a request is closed after this time. Milliseconds. */
  readonly keepAliveMs: number;
}

interface Connection {
  readonly session: ServerHttp2Session;
  readonly responses: Set<ServerResponse>;
}

/** The limit of HTTP/1.1. Larger heads get an answer that says so, up to the size at which the stream is reset. */
const HEAD = { bytesMax: 16_384, resetBytes: 65_536, fieldsMax: 1000 };
/**
 * A connection that resets more streams gets a GOAWAY, and no further stream. The rate is far above Node's default of 33, because a gRPC caller
 * resets every call that misses its deadline.
 */
const RESETS = { burst: 2048, perSecond: 500 };
/** Each stream is paced by a window of its own, so that of the connection need only be large enough not to slow them. */
export const CONNECTION_WINDOW_BYTES = 8 * 2 ** 20;
/** Node counts unsent answers against a connection's memory, and a slow reader holds about this much. Megabytes. */
const STREAM_MEGABYTES = 0.15;

export const sessionMegabytesFor = (streamCount: number): number => Math.ceil(10 + streamCount * STREAM_MEGABYTES);

/** A failed stream or connection closes, and its requests learn of that. Nothing is left to do here. */
const ignore = (): void => undefined;

/**
 * Call this when a stream has closed. Node's handle keeps the stream alive until the next full garbage collection, and
 * its listeners would keep all state of the request alive with it.
 */
export function releaseListeners(stream: Duplex): void {
  stream.removeAllListeners().on('error', ignore);
}

export class Http2Connections {
  private readonly connections = new Map<Duplex, Connection>();
  private readonly sessionOptions: object;

  constructor(
    { streamsMax }: Http2Options,
    private readonly front: Front,
  ) {
    this.sessionOptions = {
      settings: { maxConcurrentStreams: streamsMax, maxHeaderListSize: HEAD.resetBytes },
      maxHeaderListPairs: HEAD.fieldsMax,
      maxSessionMemory: sessionMegabytesFor(streamsMax),
      streamResetBurst: RESETS.burst,
      streamResetRate: RESETS.perSecond,
      // A member may repeat a header that is meant to appear once, and HTTP/1.1 passes that on too.
      strictSingleValueFields: false,
    };
  }

  take(socket: Socket): void {
    // The server of HTTP/1.1 lets a caller close its half, which would leave this session open for ever.
    socket.allowHalfOpen = false;
    const session = performServerHandshake(socket, this.sessionOptions);
    const connection = { session, responses: new Set<ServerResponse>() };
    this.connections.set(socket, connection);
    socket.once('close', () => this.connections.delete(socket));
    session.on('error', ignore).setLocalWindowSize(CONNECTION_WINDOW_BYTES);
    session.setTimeout(this.front.keepAliveMs);
    // A caller that does not read the end of its answers must not hold their memory for ever.
    const isIdle = (): boolean => [...connection.responses].every(({ writableFinished }) => writableFinished);
    session.on('timeout', () => isIdle() && closeIdle(session, socket));
    session.on('stream', (stream, headers, _flags, rawHeaders?: readonly string[]) =>
      this.serve(
        stream,
        new StreamRequest(stream, socket, headers as IncomingHttpHeaders, rawHeaders ?? []),
        connection,
      ),
    );
  }

  /** The open responses of a connection. Undefined if it does not speak HTTP/2. */
  responsesOn(socket: Duplex): ReadonlySet<ServerResponse> | undefined {
    return this.connections.get(socket)?.responses;
  }

  /** Tells every caller to take its next requests elsewhere. Open requests go on. */
  drain(): void {
    for (const { session } of this.connections.values()) session.close();
  }

  private serve(stream: ServerHttp2Stream, request: StreamRequest, { responses }: Connection): void {
    stream.on('error', ignore);
    if (stream.destroyed) return;
    const { idle, refuse, onRequest } = this.front;
    const own = new StreamResponse(request);
    const response = own as unknown as ServerResponse;
    if (responses.add(response).size === 1) idle.busy(request.socket);
    stream.once('close', () => {
      responses.delete(response);
      if (responses.size === 0) idle.rests(request.socket);
      own.noteClosed();
      releaseListeners(stream);
    });
    const refusal = whyUnfit(request);
    if (refusal !== null) return refuse(response, refusal);
    if (request.headers.expect === '100-continue' && !own.destroyed) stream.additionalHeaders({ ':status': 100 });
    onRequest(request as unknown as IncomingMessage, response);
  }
}

/** The caller gets a GOAWAY first. The socket is closed even if the caller never closes its side. */
function closeIdle(session: ServerHttp2Session, socket: Socket): void {
  session.destroy();
  socket.destroySoon();
}

function whyUnfit({ headBytes, url }: StreamRequest): ErrorBody | null {
  if (headBytes > HEAD.bytesMax)
    return { statusCode: 431, code: 'HEADERS_TOO_LARGE', message: 'the URL and headers exceed the limit of 16 KB' };
  return url.startsWith('/') ? null : { statusCode: 400, code: 'BAD_REQUEST', message: 'the request has no path' };
}
