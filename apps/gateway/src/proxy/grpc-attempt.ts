/**
 * One attempt by gRPC: passes a call to one member, with its metadata, trailers, deadline and cancellation.
 *
 * Back-pressure applies in both directions. The router learns the call's status as the HTTP status of the same meaning.
 * If the member fails within its answer, the caller gets a status that says so.
 */
import { type ClientHttp2Stream, constants, type IncomingHttpHeaders } from 'node:http2';
import { addAbortSignal } from 'node:stream';
import type { Span } from '@muster/base';
import { CONNECT_TIMEOUT, ownShortageOf } from '@muster/net';
import { httpStatusOfGrpc } from '@muster/routing';
import { refuseGrpc, releaseListeners } from '@muster/service-host';
import { withoutOwnCookies } from '../access/own-cookies.js';
import type { Attempt, AttemptInput, AttemptResult } from './attempt-types.js';
import { forwardedHeaders } from './forwarded-headers.js';
import type { GrpcCall } from './grpc-call.js';
import { responseHeaders } from './headers.js';
import type { MemberSessions, Place, Waiter } from './member-sessions.js';
import { unanswered } from './refusals.js';
import { noteForwarded } from './spent-buffers.js';
import { endSpan, startSpan } from './trace-attempt.js';

/** Only with this signal does Node reset a stream with CANCEL, and without ending its messages first. */
const CANCELLED = AbortSignal.abort();
/** A caller's clock starts earlier than ours, so it cancels a late call after about this share of its time. */
const LATE_SHARE = 0.9;

export const grpcAttempt = (input: AttemptInput, sessions: MemberSessions, call: GrpcCall): Attempt =>
  new GrpcAttempt(input, sessions, call, startSpan(input));

class GrpcAttempt implements Attempt, Waiter {
  private readonly settled = Promise.withResolvers<AttemptResult>();
  private isSettled = false;
  private stream: ClientHttp2Stream | null = null;
  private sentAtMs = 0;
  private headStatus: number | null = null;
  private trailers: IncomingHttpHeaders | null = null;
  private error: Error | null = null;
  private receivedCount = 0;
  private isStream = false;
  /** The progress at the last check, and since when it has stood still. */
  private quiet: { readonly progress: number | null; readonly sinceMs: number } | null = null;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly input: AttemptInput,
    private readonly sessions: MemberSessions,
    private readonly call: GrpcCall,
    private readonly span: Span | null,
  ) {
    call.response.on('close', this.onCallerClose);
    this.checkIn(input.streamAfterMs);
    if (call.response.destroyed) this.finish({ kind: 'client-gone' });
    else sessions.enter(this);
  }

  get result(): Promise<AttemptResult> {
    return this.settled.promise;
  }

  get isWaiting(): boolean {
    return !this.isSettled && this.headStatus === null;
  }

  get wasSent(): boolean {
    return this.stream !== null;
  }

  callOff({ isFault, fault }: { readonly isFault: boolean; readonly fault: string }): void {
    if (this.isWaiting) this.finish({ kind: 'called-off', wasSent: this.wasSent, isFault, fault });
  }

  /** Null while a slow caller holds the answer up. */
  progress(): number | null {
    return this.stream?.isPaused() === true ? null : this.receivedCount + this.input.context.bodyUse.readBytes;
  }

  cut(fault: string, isTimeout = false): void {
    if (this.isSettled) return;
    if (this.headStatus === null)
      return this.finish({ kind: 'failed', wasSent: this.wasSent, isTimeout, code: '', fault });
    refuseGrpc(this.call.response, unanswered({ fault: `${this.input.member.nodeId}: ${fault}`, isTimeout }));
    this.finish({ kind: 'answered', statusCode: this.headStatus, isWhole: false });
  }

  onPlace(place: Place): void {
    this.sentAtMs = performance.now();
    let stream: ClientHttp2Stream;
    try {
      stream = this.stream = place.session.request(this.listHeaders());
    } catch (error) {
      place.release();
      return this.onNoConnection(error as Error);
    }
    stream.on('error', (error: Error) => (this.error = error));
    stream
      .once('response', this.onResponse)
      .once('trailers', (trailers: IncomingHttpHeaders) => (this.trailers = trailers));
    stream.on('data', this.onData).once('end', this.onEnd);
    stream.once('close', () => {
      place.release();
      this.onBroken(stream);
      releaseListeners(stream);
    });
    this.call.sendTo({ stream, onTooLarge: () => this.finish({ kind: 'body-too-large' }) });
  }

  onNoConnection(error: Error): void {
    const reason = ownShortageOf(error);
    if (reason !== null) return this.finish({ kind: 'no-room', shortage: { reason } });
    const code = 'code' in error ? String(error.code) : '';
    const fault = code === '' ? error.message : `${code}: ${error.message}`;
    this.finish({ kind: 'failed', wasSent: false, isTimeout: code === CONNECT_TIMEOUT, code, fault });
  }

  /** A call keeps its path, because that is the name of its method. */
  private listHeaders(): string[] {
    const { call, input } = this;
    const { url } = this.sessions;
    const forwarded = forwardedHeaders(input, this.span, '');
    const headers = [':method', 'POST', ':path', call.response.req.url, ':scheme', url.protocol.slice(0, -1)];
    const authorityAt = headers.push(':authority', url.host, 'te', 'trailers') - 3;
    for (let at = 0; at + 1 < forwarded.length; at += 2) {
      const [name, value] = [forwarded[at] as string, forwarded[at + 1] as string];
      if (name === 'host') headers[authorityAt] = value;
      else
        headers.push(
          name,
          name === 'grpc-timeout' && Number.isFinite(call.timeoutMs) ? call.formatTimeout(this.sentAtMs) : value,
        );
    }
    return headers;
  }

  private readonly onResponse = (headers: IncomingHttpHeaders, flags: number, rawHeaders: readonly string[]): void => {
    if (this.isSettled) return;
    const { context, member, onHead } = this.input;
    const httpStatus = Number(headers[':status']);
    if (httpStatus < 200 || httpStatus > 599) return this.cut(`it answered ${httpStatus}`);
    const statusCode = statusIn(headers) ?? httpStatus;
    this.receivedCount += 1;
    if (!onHead(statusCode, this.sentAtMs))
      return this.finish({ kind: 'dropped', statusCode, fault: `it answered ${statusCode}` });
    this.headStatus = statusCode;
    this.call.commit();
    context.onAnswer('open');
    // `:status` is the only pseudo-header of a response, and comes first.
    const raw = rawHeaders.slice(2);
    const forwarded = responseHeaders(
      headers['set-cookie'] ? withoutOwnCookies(raw, context.sessionCookie) : raw,
      member,
    );
    if ((flags & constants.NGHTTP2_FLAG_END_STREAM) === 0)
      return void this.call.response.writeHead(httpStatus, forwarded);
    this.call.response.endWithHead(httpStatus, forwarded);
    this.finish({ kind: 'answered', statusCode, isWhole: true });
  };

  private readonly onData = (chunk: Buffer): void => {
    if (this.isSettled) return;
    const { response } = this.call;
    this.receivedCount += 1;
    noteForwarded(chunk);
    if (response.write(chunk)) return;
    this.stream?.pause();
    this.input.context.bodyUse.onBackPressure();
    response.once('drain', () => this.stream?.resume());
  };

  /** Node also ends a stream that was reset. An answer is whole only with a status, or if it is an error page of HTTP. */
  private readonly onEnd = (): void => {
    const { trailers, headStatus } = this;
    if (this.isSettled || headStatus === null) return;
    const statusCode = statusIn(trailers ?? {}) ?? (headStatus === 200 ? null : headStatus);
    if (statusCode === null) return this.cut('its answer ended without a status');
    this.call.response.addTrailers(trailers ?? {});
    this.call.response.end();
    this.finish({ kind: 'answered', statusCode, isWhole: true });
  };

  /** A member refuses a stream only if it has not begun the call, as when it stops (RFC 9113, 8.7). */
  private onBroken({ rstCode }: ClientHttp2Stream): void {
    if (this.isSettled) return;
    if (rstCode !== constants.NGHTTP2_REFUSED_STREAM || this.headStatus !== null)
      return this.cut(this.error?.message ?? 'it closed the connection or the stream');
    this.finish({ kind: 'failed', wasSent: false, isTimeout: false, code: '', fault: 'it refused the call unread' });
  }

  private readonly onCallerClose = (): void => {
    const { call, input } = this;
    this.giveUp(performance.now() - input.context.startedMs >= LATE_SHARE * call.timeoutMs);
  };

  /** A missed deadline counts against a member only if the member had the call, and had not begun to answer. */
  private giveUp(isLate: boolean): void {
    if (isLate && this.wasSent && this.headStatus === null)
      return this.cut('the deadline of the call has passed', true);
    refuseGrpc(this.call.response, unanswered({ fault: 'the deadline of the call has passed', isTimeout: true }));
    this.finish({ kind: 'client-gone' });
  }

  private checkIn(delayMs: number): void {
    const leftMs = this.call.deadlineMs - performance.now();
    this.timer = setTimeout(this.check, Math.max(1, Math.ceil(Math.min(delayMs, leftMs))));
  }

  /** Ends a call that is late or has been silent for too long, and counts a lasting one as a stream. */
  private readonly check = (): void => {
    const { context, streamAfterMs, eventPauseMsMax } = this.input;
    const [nowMs, progress] = [performance.now(), this.progress()];
    if (nowMs >= this.call.deadlineMs) return this.giveUp(true);
    // A stream may send no head until its first message, so only a route's own limit applies to the head.
    const headMsMax = this.headStatus === null ? (context.route.headersTimeoutMs ?? Infinity) : Infinity;
    const headLeftMs = context.startedMs + headMsMax - nowMs;
    if (headLeftMs <= 0) return this.cut(`no answer within ${headMsMax} ms`, true);
    if (progress === null || progress !== this.quiet?.progress) this.quiet = { progress, sinceMs: nowMs };
    if (nowMs - this.quiet.sinceMs >= eventPauseMsMax) return this.cut('nothing has passed for too long', true);
    this.isStream ||= context.becomeStream() === null;
    this.checkIn(Math.min(this.isStream ? eventPauseMsMax / 4 : streamAfterMs, headLeftMs));
  };

  private finish(result: AttemptResult): void {
    if (this.isSettled) return;
    this.isSettled = true;
    const { stream, call } = this;
    clearTimeout(this.timer);
    call.response.off('close', this.onCallerClose);
    call.stopSending();
    if (stream === null) this.sessions.leave(this);
    // A member may answer before its caller has finished, and then needs no further message.
    else if (result.kind !== 'answered' || !result.isWhole || !stream.writableFinished)
      addAbortSignal(CANCELLED, stream);
    if (this.span !== null) endSpan(this.span, result);
    this.settled.resolve(result);
  }
}

function statusIn(headers: IncomingHttpHeaders): number | undefined {
  const status = headers['grpc-status'];
  return status === undefined ? undefined : httpStatusOfGrpc(Number(status));
}
