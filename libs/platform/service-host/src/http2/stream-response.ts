/** The response to a request of HTTP/2, with the methods of `ServerResponse` that a front and its data path use. */
import type { OutgoingHttpHeaders } from 'node:http';
import type { ServerHttp2Stream } from 'node:http2';
import { Stream } from 'node:stream';
import type { StreamRequest } from './stream-request.js';

type Headers = OutgoingHttpHeaders | readonly string[];

/** HTTP/2 forbids these (RFC 9113, 8.2.2). */
const OF_CONNECTION = /^(?:connection|keep-alive|proxy-connection|transfer-encoding|upgrade|te|http2-settings)$/i;
const CUT = new Error('the answer was cut');
/** A caller that goes on sending after its answer is told to stop after this time. Milliseconds. */
const REST_MS = 2000;

export class StreamResponse extends Stream {
  /** Node's `pipeline` writes only to a stream that says so. */
  readonly writable = true;
  readonly stream: ServerHttp2Stream;
  statusCode = 200;
  writableFinished = false;
  private head: string[] = [];
  private trailers: OutgoingHttpHeaders = {};

  constructor(readonly req: StreamRequest) {
    super();
    this.stream = req.stream;
    this.stream.on('drain', () => this.emit('drain'));
  }

  get headersSent(): boolean {
    return this.stream.headersSent;
  }

  get destroyed(): boolean {
    return this.stream.destroyed || this.stream.closed;
  }

  setHeader(name: string, value: string): this {
    if (!OF_CONNECTION.test(name)) this.head.push(name, value);
    return this;
  }

  /** HTTP/2 has no reason phrase, so a given one is dropped. */
  writeHead(statusCode: number, phraseOrHeaders?: string | Headers, headers?: Headers): this {
    this.respond(statusCode, typeof phraseOrHeaders === 'object' ? phraseOrHeaders : headers, false);
    return this;
  }

  /** Ends the response with its head, which gRPC calls "trailers only". */
  endWithHead(statusCode: number, headers: Headers): void {
    this.respond(statusCode, headers, true);
    this.end();
  }

  flushHeaders(): void {
    if (!this.headersSent) this.writeHead(this.statusCode);
  }

  write(chunk: Buffer | string, encoding: BufferEncoding = 'utf8'): boolean {
    this.flushHeaders();
    // Node ends the stream with its head if the method or the status allows no body.
    return this.destroyed || this.stream.writableEnded || this.stream.write(chunk, encoding);
  }

  addTrailers(trailers: OutgoingHttpHeaders): void {
    this.trailers = trailers;
  }

  end(chunk: Buffer | string = '', encoding?: BufferEncoding): this {
    const { stream } = this;
    if (chunk.length > 0) this.write(chunk, encoding);
    else this.flushHeaders();
    if (this.destroyed || this.writableFinished) return this;
    this.writableFinished = true;
    stream.end();
    if (!stream.readableEnded && !stream.endAfterHeaders) this.dismissSender();
    return this;
  }

  /** Resets the stream with an error, so that half an answer never looks whole. */
  destroy(): this {
    this.stream.destroy(CUT);
    return this;
  }

  /** The connection calls this when the stream has closed. */
  noteClosed(): void {
    if (this.writableFinished) this.emit('finish');
    this.emit('close');
  }

  private respond(statusCode: number, headers: Headers = [], endStream: boolean): void {
    this.statusCode = statusCode;
    if (this.destroyed) return;
    const list = isList(headers) ? headers : Object.entries(headers).flat().map(String);
    for (let at = 0; at + 1 < list.length; at += 2) this.setHeader(list[at] as string, list[at + 1] as string);
    const waitForTrailers = !endStream && this.req.method !== 'HEAD' && ![204, 205, 304].includes(statusCode);
    if (waitForTrailers) this.stream.once('wantTrailers', () => this.sendTrailers());
    this.stream.respond([':status', String(statusCode), ...this.head], { endStream, waitForTrailers });
    this.head = [];
  }

  private sendTrailers(): void {
    if (this.destroyed) return;
    const allowed = Object.entries(this.trailers).filter(
      ([name]) => !name.startsWith(':') && !OF_CONNECTION.test(name),
    );
    this.stream.sendTrailers(Object.fromEntries(allowed));
  }

  /** Discards what the caller still sends. Once it has the whole answer, the stream is closed without an error. */
  private dismissSender(): void {
    const { stream } = this;
    const check = (): void => (stream.state.localClose === 1 ? stream.close() : void timer.refresh());
    const timer = setTimeout(check, REST_MS).unref();
    stream.once('close', () => clearTimeout(timer)).resume();
  }
}

const isList = (headers: Headers): headers is readonly string[] => Array.isArray(headers);
