/**
 * One attempt to send a request to one instance. It can be cancelled until the response is handed over.
 *
 * A short response is buffered first, so that a truncated one can be retried on another instance.
 */
import type { ClientRequest, IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import type { Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { connectionFault, limitConnect, ownShortageOf, requestOf } from '@muster/net';
import type { RetryPolicy } from '@muster/routing';
import { type Connections, isBusy } from '../http/connections.js';
import type { Body } from './body.js';
import type { AttemptResult, Carrier, Doubt, Running } from './carrier.js';
import { cutOff } from './refusals.js';
import { pathAt } from './target.js';

export interface Outgoing {
  /** In capitals. */
  readonly method: string;
  /** With its query. */
  readonly path: string;
  readonly headers: OutgoingHttpHeaders;
  readonly body: Body | null;
}

/** Sends a request over the client's own connections. */
export const httpCarrier = (
  outgoing: Outgoing,
  connections: Connections,
  policy: RetryPolicy = {},
): Carrier<HttpAnswer> => ({
  policy,
  discard: ({ body }) => void (body instanceof Uint8Array || body.destroy()),
  method: outgoing.method,
  isBodyUsed: () => outgoing.body?.isUsed === true,
  begin: (instance, onHead) =>
    new Attempt({
      outgoing: { ...outgoing, path: pathAt(instance, outgoing.path) },
      nodeId: instance.nodeId,
      url: instance.url,
      connections,
      onHead,
    }),
});

interface AttemptOptions {
  readonly outgoing: Outgoing;
  readonly nodeId: string;
  /** Where the instance answers. */
  readonly url: string;
  readonly connections: Connections;
  /** Called when an answer begins. */
  readonly onHead: (status?: number) => void;
}

/** `body` is either fully buffered or a stream. */
export interface HttpAnswer {
  readonly head: IncomingMessage;
  readonly body: Buffer | IncomingMessage;
}

/** After this time another instance is tried. Milliseconds. */
const CONNECT_MS_MAX = 2000;
/** The same for an instance that is busy with many of our connections. Milliseconds. */
const BUSY_MS_MAX = 15_000;
/** Longer responses are streamed. Bytes. */
const WHOLE_BYTES_MAX = 65_536;
const HEADER_BYTES_MAX = 65_536;
/** Idle timeout of a streamed response. Milliseconds. */
const PAUSE_MS_MAX = 300_000;

export class Attempt implements Running<HttpAnswer> {
  readonly result: Promise<AttemptResult<HttpAnswer>>;
  wasSent = false;
  sentAtMs: number | undefined;
  streamEnd: Promise<void> | null = null;
  /** The answer, if it was handed over as a stream. */
  private stream: IncomingMessage | null = null;
  private readonly request: ClientRequest;
  private settle: (result: AttemptResult<HttpAnswer>) => void = () => {};
  private isSettled = false;

  constructor(private readonly options: AttemptOptions) {
    const { outgoing, url, connections } = options;
    const { method, path, headers, body } = outgoing;
    this.result = new Promise((resolve) => {
      this.settle = resolve;
    });
    const { protocol, hostname, port } = new URL(url);
    const host = hostname.replace(/^\[(.*)\]$/, '$1');
    const agent = connections.agentFor(protocol);
    this.request = requestOf(protocol)({
      protocol,
      host,
      port,
      path,
      method,
      headers,
      agent,
      maxHeaderSize: HEADER_BYTES_MAX,
    });
    this.request
      .on('socket', (socket) => this.connecting(socket, host, () => isBusy(agent, host, port)))
      .on('response', (answer) => this.answering(answer))
      .on('error', (error) => this.failed(error));
    if (body === null) this.request.end();
    else if (body.bytes !== null) this.request.end(body.bytes);
  }

  callOff({ isFault, fault }: Doubt): void {
    this.finish({ kind: 'called-off', wasSent: this.wasSent, isFault, fault });
    this.request.destroy();
  }

  progress(): number | null {
    if (this.stream !== null && (this.stream.readableLength > 0 || this.stream.complete)) return null;
    const { socket } = this.request;
    return socket === null ? 0 : socket.bytesRead + socket.bytesWritten;
  }

  cut(fault: string): void {
    if (this.stream !== null) return void this.stream.destroy(cutOff(this.options.nodeId, fault));
    this.finish({ kind: 'failed', wasSent: this.wasSent, fault });
    this.request.destroy();
  }

  private connecting(
    socket: Socket & { readonly secureConnecting?: boolean },
    host: string,
    isMemberBusy: () => boolean,
  ): void {
    const isOpen = !socket.connecting && socket.secureConnecting !== true;
    if (this.request.reusedSocket || isOpen) return this.connected();
    const mayWait = (beganMs: number): boolean => performance.now() - beganMs < BUSY_MS_MAX && isMemberBusy();
    limitConnect(socket, { host, timeoutMs: CONNECT_MS_MAX, mayWait });
    socket.once(socket.secureConnecting === undefined ? 'connect' : 'secureConnect', () => this.connected());
  }

  private connected(): void {
    if (this.isSettled) return;
    this.wasSent = true;
    this.sentAtMs = performance.now();
    const { body } = this.options.outgoing;
    if (body?.bytes !== null || body === null) return;
    const given = body.open();
    given.once('error', (error) => this.finish({ kind: 'body-failed', error }));
    // Errors are handled by the listener above, or by the request's.
    pipeline(given, this.request, () => {});
  }

  private answering(answer: IncomingMessage): void {
    this.options.onHead(answer.statusCode);
    answer.on('error', (error) => this.failed(error));
    if (this.isSettled) return void answer.destroy();
    if (!isShort(this.options.outgoing.method, answer)) {
      answer.setTimeout(PAUSE_MS_MAX, () => answer.destroy(new Error(`the answer paused for ${PAUSE_MS_MAX} ms`)));
      this.stream = answer;
      this.streamEnd = new Promise((resolve) => answer.once('close', resolve));
      return this.finish({ kind: 'answered', answer: { head: answer, body: answer } });
    }
    const pieces: Buffer[] = [];
    answer.on('data', (piece: Buffer) => pieces.push(piece));
    answer.on('end', () => this.finish({ kind: 'answered', answer: { head: answer, body: Buffer.concat(pieces) } }));
    answer.on('close', () => this.failed(new Error('it broke off within its answer')));
  }

  private failed(error: Error): void {
    const fault = connectionFault(error);
    // What this process lacks, such as open files, is no fault of the instance.
    const isOwn = !this.wasSent && ownShortageOf(error) !== null;
    const { wasSent } = this;
    this.finish(isOwn ? { kind: 'called-off', wasSent, isFault: false, fault } : { kind: 'failed', wasSent, fault });
  }

  private finish(result: AttemptResult<HttpAnswer>): void {
    if (this.isSettled) return;
    this.isSettled = true;
    this.settle(result);
  }
}

const isShort = (method: string, { statusCode, headers }: IncomingMessage): boolean =>
  method === 'HEAD' ||
  statusCode === 204 ||
  statusCode === 304 ||
  (headers['content-encoding'] === undefined &&
    Number(headers['content-length'] ?? Number.POSITIVE_INFINITY) <= WHOLE_BYTES_MAX);
