/**
 * One attempt by HTTP/1.1: sends a request to one member and streams the response to the client.
 *
 * Bodies are never inspected, and back-pressure applies in both directions. If the client disconnects, the request is
 * aborted. An attempt can be cancelled until the response headers are forwarded. If the member fails after that, the
 * client's connection is cut, which is how HTTP signals an incomplete response.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Span } from '@muster/base';
import { CONNECT_TIMEOUT, ownShortageOf } from '@muster/net';
import type { Dispatcher } from 'undici';
import { withoutOwnCookies } from '../access/own-cookies.js';
import type { Attempt, AttemptInput, AttemptResult } from './attempt-types.js';
import { atEndOfTurn } from './end-of-turn.js';
import { forwardedHeaders } from './forwarded-headers.js';
import { responseHeaders } from './headers.js';
import { memberPath, rewritePaths } from './member-paths.js';
import type { Connection, Lease, MemberPool } from './member-pool.js';
import type { RequestContext } from './request-context.js';
import { hasBody, RequestBody } from './request-body.js';
import { noteForwarded } from './spent-buffers.js';
import { answerKindOf } from './stop-deadline.js';
import { endSpan, startSpan } from './trace-attempt.js';
import { KEEP_ALIVE_MS } from './tunnels.js';

const SHORT_BODY_BYTES = 8192;
const EVENT_STREAM = /^text\/event-stream/i;
const TIMEOUT_CODES = new Set(['UND_ERR_HEADERS_TIMEOUT', CONNECT_TIMEOUT]);
/** One error serves all, because callers leave by the thousand when a service hangs, and a stack trace is costly. */
const CLIENT_GONE = new Error('the client went away');

export function attempt(input: AttemptInput, pool: MemberPool): Attempt {
  return new StreamingHandler(input, pool, startSpan(input));
}

function dispatch(connection: Connection, input: AttemptInput, handler: StreamingHandler, span: Span | null): void {
  const { request, route, path, upgrade, bodyUse } = input.context;
  try {
    connection.dispatch(
      {
        path: memberPath(input.httpUrl, route, path),
        method: request.method as Dispatcher.HttpMethod,
        headers: forwardedHeaders(input, span, cutOff(route)),
        body: bodyUse.whole ?? (hasBody(request) && upgrade === null ? new RequestBody(request, bodyUse) : null),
        upgrade,
        headersTimeout: route.headersTimeoutMs ?? null,
      },
      handler,
    );
  } catch (error) {
    // undici refuses to write some requests, such as one with invalid characters in a header.
    handler.onResponseError(null, error instanceof Error ? error : new Error(String(error)));
  }
}

/** The prefix that is stripped from the path. The member needs it for links to itself. */
const cutOff = ({ prefix, target }: RequestContext['route']): string =>
  target === '/' ? prefix : prefix.endsWith(target) ? prefix.slice(0, -target.length) : '';

class StreamingHandler implements Dispatcher.DispatchHandler, Attempt {
  private readonly settled = Promise.withResolvers<AttemptResult>();
  private isSettled = false;
  private controller: Dispatcher.DispatchController | null = null;
  private statusCode: number | null = null;
  private sentAtMs = 0;
  private isClientGone: boolean;
  /** The whole response has arrived, so a later failure of the connection does not matter. */
  private isComplete = false;
  private isDrainAwaited = false;
  /** Counts the head and each piece of the response. */
  private receivedCount = 0;
  /** The announced length of the response's body; NaN without one. Bytes. */
  private bodyBytes = Number.NaN;
  /** A short body that arrived in one piece, as Latin-1 text. */
  private wholeBody = '';
  private readonly lease: Lease;
  /** First limits the wait in the queue. Later fires when the request has run long enough to count as a stream. */
  private timer: NodeJS.Timeout | undefined;
  /** Limits a pause within the response. undici cannot, because the limit depends on the type of the response. */
  private pauseTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly input: AttemptInput,
    private readonly pool: MemberPool,
    private readonly span: Span | null,
  ) {
    const { response } = input.context;
    this.isClientGone = response.destroyed;
    response.on('close', this.onClientClose);
    this.lease = pool.lease((connection) => {
      if (this.isSettled) return;
      clearTimeout(this.timer);
      this.timer = setTimeout(this.onLasting, input.streamAfterMs);
      dispatch(connection, input, this, span);
    });
    this.timer ??= setTimeout(
      () => this.finish({ kind: 'no-room', shortage: { reason: 'connections-per-member' } }),
      input.queueTimeoutMs,
    );
  }

  /**
   * Counts a long poll, download or slow request as a stream. While the stream limit is reached, it stays a request.
   */
  private readonly onLasting = (): void => {
    if (this.wasSent && this.input.context.becomeStream() === null) this.pool.uncount(this.lease);
    else this.timer?.refresh();
  };

  /** A pause that a slow client causes is no fault of the member. */
  private readonly onPause = (): void => {
    if (this.controller?.paused === true) this.pauseTimer?.refresh();
    else this.cut('its answer has paused for too long');
  };

  get result(): Promise<AttemptResult> {
    return this.settled.promise;
  }

  get isWaiting(): boolean {
    return !this.isSettled && this.statusCode === null;
  }

  get wasSent(): boolean {
    return this.controller !== null;
  }

  /**
   * Settles at once: a request that waits for a connection to a frozen member cannot be aborted yet. Its time in the
   * gateway's own queue is no fault of the member.
   */
  callOff({ isFault, fault }: { readonly isFault: boolean; readonly fault: string }): void {
    if (!this.isWaiting) return;
    this.finish({
      kind: 'called-off',
      wasSent: this.wasSent,
      isFault: isFault && this.lease.connection !== null,
      fault,
    });
    this.controller?.abort(new Error(fault));
  }

  /** An upload counts too, because the gateway reads it only as fast as the member's connection takes it. */
  progress(): number | null {
    return this.controller?.paused === true ? null : this.receivedCount + this.input.context.bodyUse.readBytes;
  }

  cut(fault: string): void {
    if (this.isSettled || this.isComplete) return;
    const error = new Error(fault);
    this.onResponseError(null, error);
    this.controller?.abort(error);
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.controller = controller;
    this.sentAtMs = performance.now();
    if (this.isClientGone) controller.abort(CLIENT_GONE);
    else if (this.isSettled) controller.abort(new Error('called off before it was sent'));
  }

  onRequestUpgrade(
    controller: Dispatcher.DispatchController,
    _statusCode: number,
    _headers: IncomingHttpHeaders,
    stream: Duplex,
  ): void {
    // The stream has no other listener now, and an unhandled error would end the process.
    stream.on('error', () => stream.destroy());
    this.input.onHead(101, this.sentAtMs);
    this.input.context.onAnswer('endless');
    if (this.isSettled || this.isClientGone) stream.destroy();
    this.finish(
      this.isClientGone ? { kind: 'client-gone' } : { kind: 'upgraded', rawHeaders: rawHeadersOf(controller), stream },
    );
  }

  onResponseStart(
    controller: Dispatcher.DispatchController,
    statusCode: number,
    headers: IncomingHttpHeaders,
    statusMessage?: string,
  ): void {
    this.receivedCount += 1;
    // 103 and its like are hints; the answer is still to come.
    if (statusCode < 200) return;
    const { context, member, httpUrl, onHead } = this.input;
    if (!onHead(statusCode, this.sentAtMs)) {
      const fault = `it answered ${statusCode}`;
      this.finish({ kind: 'dropped', statusCode, fault });
      return controller.abort(new Error(fault));
    }
    const isEventStream = EVENT_STREAM.test(headers['content-type'] ?? '');
    const shortage = isEventStream ? context.becomeStream() : null;
    if (shortage !== null) {
      this.finish({ kind: 'no-room', shortage });
      return controller.abort(new Error('too many streams'));
    }
    this.statusCode = statusCode;
    context.onAnswer(answerKindOf(context.request.method, headers));
    const raw = rawHeadersOf(controller);
    const setsCookie = headers['set-cookie'] !== undefined;
    const forwarded = responseHeaders(setsCookie ? withoutOwnCookies(raw, context.sessionCookie) : raw, member);
    if (headers['location'] !== undefined || setsCookie)
      rewritePaths(forwarded, {
        ...context,
        httpUrl,
        host: context.request.headers.host,
        cutOff: cutOff(context.route),
      });
    context.response.writeHead(statusCode, phraseOf(statusMessage), forwarded);
    this.bodyBytes = Number(headers['content-length']);
    const { pauseMsMax } = context.bodyUse;
    this.pauseTimer = setTimeout(this.onPause, isEventStream ? this.input.eventPauseMsMax : pauseMsMax);
    if (!isEventStream) return;
    context.request.socket.setKeepAlive(true, KEEP_ALIVE_MS);
    queueMicrotask(() => this.pool.uncount(this.lease));
    // Node holds the head back until the body begins, and the first event may be far off.
    context.response.flushHeaders();
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.receivedCount += 1;
    // The end follows at once. Given a last piece as text, Node sends head and body in one plain write.
    if (chunk.length === this.bodyBytes && chunk.length <= SHORT_BODY_BYTES) {
      this.wholeBody = chunk.toString('latin1');
      return;
    }
    this.pauseTimer?.refresh();
    noteForwarded(chunk);
    if (this.input.context.response.write(chunk)) return;
    controller.pause();
    this.input.context.bodyUse.onBackPressure();
    // Listen only when needed: most responses fit in the buffer.
    if (!this.isDrainAwaited) this.input.context.response.on('drain', this.onDrain);
    this.isDrainAwaited = true;
  }

  onResponseEnd(_controller: Dispatcher.DispatchController, trailers: IncomingHttpHeaders): void {
    this.isComplete = true;
    if (Number.isNaN(this.bodyBytes)) this.input.context.response.addTrailers(trailers);
    atEndOfTurn(() => {
      this.input.context.response.end(this.wholeBody, 'latin1');
      this.finish({ kind: 'answered', statusCode: this.statusCode ?? 0, isWhole: true });
    });
  }

  onResponseError(_controller: Dispatcher.DispatchController | null, error: Error): void {
    if (this.isComplete) return;
    const { request, response, bodyUse } = this.input.context;
    if (this.isClientGone || request.socket.destroyed) return this.finish({ kind: 'client-gone' });
    if (this.statusCode !== null) response.destroy();
    if (bodyUse.isTooLarge) return this.finish({ kind: 'body-too-large' });
    if (this.statusCode !== null) return this.finish({ kind: 'answered', statusCode: this.statusCode, isWhole: false });
    const reason = this.wasSent ? null : ownShortageOf(error);
    if (reason !== null) return this.finish({ kind: 'no-room', shortage: { reason } });
    const code = 'code' in error ? String(error.code) : '';
    this.finish({
      kind: 'failed',
      wasSent: this.wasSent,
      isTimeout: TIMEOUT_CODES.has(code),
      code,
      fault: code === '' ? error.message : `${code}: ${error.message}`,
    });
  }

  private finish(result: AttemptResult): void {
    if (this.isSettled) return;
    this.isSettled = true;
    const { response } = this.input.context;
    response.off('close', this.onClientClose);
    if (this.isDrainAwaited) response.off('drain', this.onDrain);
    if (this.span !== null) endSpan(this.span, result);
    clearTimeout(this.timer);
    clearTimeout(this.pauseTimer);
    // An incomplete attempt may finish inside a callback of its connection, so its release is deferred.
    if (this.isComplete) this.pool.release(this.lease, true);
    else queueMicrotask(() => this.pool.release(this.lease, false));
    this.settled.resolve(result);
  }

  private readonly onClientClose = (): void => {
    if (this.input.context.response.writableFinished) return;
    this.isClientGone = true;
    // A request that still waits for a connection cannot be aborted yet, but frees its place.
    if (this.controller === null) this.finish({ kind: 'client-gone' });
    else this.controller.abort(CLIENT_GONE);
  };

  private readonly onDrain = (): void => {
    this.pauseTimer?.refresh();
    this.controller?.resume();
  };
}

/** Drops a non-ASCII reason phrase: undici reads UTF-8, but Node writes Latin-1. Programs ignore the phrase. */
const phraseOf = (statusMessage = ''): string => (/^[\t\x20-\x7e]*$/.test(statusMessage) ? statusMessage : '');

/** The headers as received, decoded as Latin-1 because Node writes them that way. */
function rawHeadersOf(controller: Dispatcher.DispatchController): string[] {
  const raw = controller.rawHeaders;
  if (!Array.isArray(raw)) return [];
  return raw.map((part: Buffer | string) => (typeof part === 'string' ? part : part.toString('latin1')));
}
