/**
 * The listening socket of a service, open before the application exists and until it is gone.
 *
 * It serves health and metrics itself, so that they work while the application starts, waits for its bus or drains.
 * Other requests go to the raw handler (data path) first, then to the application. Cross-site requests reach neither
 * unless they are read-only, or the data path admits them.
 *
 * A front may also speak HTTP/2. The data path serves such requests itself. All others are relayed to this front as
 * HTTP/1.1, so the application knows one protocol.
 */
import { createServer, type IncomingMessage, type RequestListener, type Server, ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { listenHost, pathOf, systemTimers, type Tracer, unmappedIp } from '@muster/base';
import type { TlsFiles } from '@muster/config';
import { LANE_PATH, type Logger } from '@muster/contracts';
import { traceRequest } from '@muster/telemetry';
import { Counter, Histogram } from 'prom-client';
import { asksForLane, type JoinRefusals } from './access/join-refusals.js';
import type { AppError } from './app-error.js';
import { IDLE_CONNECTIONS_MAX, IdleConnections } from './bodies/idle-connections.js';
import { answerClientError, isUnfinished } from './client-errors.js';
import { errorResponse } from './error-response.js';
import { refuseForeign, refuseLane, refusePlain, refuseUncertified, sendError } from './front-refusals.js';
import { whyForeign } from './foreign-page.js';
import { ALPN_PROTOCOLS, chooseProtocol } from './http2/choose-protocol.js';
import { Http2Connections, type Http2Options } from './http2/http2-connections.js';
import { toOriginForm } from './request-target.js';
import { answerSelf, type SelfIdentity } from './self-answers.js';
import { type HostedConfig, isLoopback } from './service-host.js';
import type { ReadShedder } from './shedding/read-shedder.js';
import { deadlineOf } from './stop-deadlines.js';
import { type Relayed, relayRequest, relayUpgrade, socketOf, type ToMain } from './threads/relay.js';
import { type ClientCerts, whyUncertified } from './tls/callers.js';
import { httpsServer } from './tls/https-server.js';
import { PlainCallers } from './tls/plain-callers.js';
import { TurnLimit } from './turn-limit.js';

/** Gets a request before the application; true means that it has taken it, false that it left it untouched. */
export type RawHandler = (request: IncomingMessage, response: ServerResponse) => boolean;

/** Takes over a connection for an HTTP upgrade; `head` holds the bytes already read. */
export type UpgradeHandler = (request: IncomingMessage, stream: Duplex, head: Buffer) => void;

export interface FrontIdentity extends SelfIdentity {
  readonly logger: Logger;
  readonly tracer?: Tracer | undefined;
  /** Host names under which the service is reached, beside addresses. */
  readonly ownNames: readonly string[];
  /** Counts the direct lanes that are refused here. Default: none are counted. */
  readonly joinRefusals?: JoinRefusals;
  /** Null admits a request for a direct lane. Default: all are admitted. */
  readonly whyNoLane?: (request: IncomingMessage) => AppError | null;
}

/** For a service that speaks HTTPS. */
export interface FrontTls {
  readonly files: TlsFiles;
  readonly clientCerts: ClientCerts;
  /** Plain HTTP is accepted too. */
  readonly allowPlain: boolean;
}

/** Null for a service without a certificate of its own. */
export const frontTls = ({ tls }: HostedConfig, files: TlsFiles | null): FrontTls | null =>
  files === null || tls?.certFile === undefined
    ? null
    : { files, clientCerts: tls.clientCerts ?? 'off', allowPlain: tls.allowPlain ?? false };

/** Worker threads with fronts of their own, as the main thread sees them. */
export interface FrontThreads {
  /** `relay` takes the requests that a thread does not serve itself. */
  start(relay: ToMain): Promise<void>;
  /** True if a thread took the new connection. */
  take(socket: Socket): boolean;
  drain(): void;
  close(): Promise<void>;
}

/** Which requests a front serves itself, in a worker thread or by HTTP/2, and where the others go. */
interface Relay {
  readonly takes: (request: IncomingMessage) => boolean;
  readonly toMain: ToMain;
}

/** Longer than the usual proxy idle timeout (60 s), so that the proxy closes first. Milliseconds. */
const KEEP_ALIVE_MS = 72_000;
/** The deadline for the head of a request, also on a connection that never sends a byte. Milliseconds. */
const HEAD_MS_MAX = 60_000;
/**
 * How long in-flight requests may continue after shutdown begins, unless `letFinish` gives them longer. Milliseconds.
 * The rest of the shutdown time is for later steps, such as closing the bus.
 */
const DRAIN_MS = 8_000;
/** The minimum time for in-flight requests, however long the application took to leave. Milliseconds. */
const DRAIN_MS_MIN = 2_000;
/** Grace period for idle connections at close, because a request may be in transit. Milliseconds. */
const IDLE_DRAIN_MS = 200;
/** With Node's 511, a burst of new connections waits a second for dropped packets. The system may allow fewer. */
const ACCEPT_QUEUE = 4096;
/** Connections with an unfinished head that are answered and closed in one turn of the event loop. */
const CLOSES_PER_TURN = 32;

export class HttpFront {
  readonly server: Server;
  private identity: FrontIdentity | null = null;
  private durations: Histogram<'method' | 'status'> | null = null;
  private rawHandler: RawHandler | null = null;
  private application: RequestListener | null = null;
  private shedder: ReadShedder | null = null;
  private takesUpgrade: (request: IncomingMessage) => boolean = () => false;
  private admitsForeign: (request: IncomingMessage) => boolean = () => false;
  private takesRaw: (request: IncomingMessage) => boolean = () => false;
  private readonly http2: Http2Connections | null;
  /** Lets the server read a connection that is already decrypted. */
  private readonly serveDecrypted: (socket: Duplex) => void;
  private isOpen = false;
  /** Monotonic time at which shutdown began; null before. */
  private drainsSinceMs: number | null = null;
  private isClosing = false;
  /** True while `close` waits for requests. */
  awaitsRequests = false;
  /** Each connection with its pending response, or null. Node's idle tracking misses never-used connections. */
  private readonly connections = new Map<Duplex, ServerResponse | null>();
  /** The raw sockets of the HTTPS server. `closeAllConnections` misses those still in the handshake. */
  private readonly beneathTls = new Set<Socket>();
  private readonly idle: IdleConnections;
  private readonly closes = new TurnLimit(CLOSES_PER_TURN, systemTimers);
  /** Null unless the service takes both TLS and plain HTTP. */
  private readonly plainCallers: PlainCallers | null;
  private threads: FrontThreads | null = null;
  private inThread: Relay | null = null;
  /** Connections that another thread accepted. Closing the server does not wait for them. */
  private readonly adopted = new Set<Socket>();

  /** `drainMs` is how long requests under way may go on after `drain`. Milliseconds. */
  constructor(
    private readonly drainMs = DRAIN_MS,
    private readonly tls: FrontTls | null = null,
    idleConnectionsMax = IDLE_CONNECTIONS_MAX,
    http2?: Http2Options,
  ) {
    this.idle = new IdleConnections(idleConnectionsMax);
    this.plainCallers = tls?.allowPlain ? new PlainCallers() : null;
    const listener: RequestListener = (request, response) => {
      this.track(request.socket, response);
      toOriginForm(request);
      this.serve(request, response, this.inThread);
    };
    const toSelf: Relay = {
      takes: (request) => this.takesRaw(request),
      toMain: (relayed) => this.takeRelayed(relayed),
    };
    const onRequest: RequestListener = (request, response) => this.serve(request, response, this.inThread ?? toSelf);
    this.http2 = http2
      ? new Http2Connections(http2, { onRequest, refuse: sendError, idle: this.idle, keepAliveMs: KEEP_ALIVE_MS })
      : null;
    const shouldUpgradeCallback = (request: IncomingMessage): boolean => {
      toOriginForm(request);
      return !isToHttp2(request.headers.upgrade) && this.takesUpgrade(request);
    };
    const http = { keepAliveTimeout: KEEP_ALIVE_MS, headersTimeout: HEAD_MS_MAX, shouldUpgradeCallback };
    this.server = tls === null ? createServer(http, listener) : this.secured(tls, http, listener);
    this.server.on('clientError', (error, socket) => this.failed(error, socket));
    const event = tls === null ? 'connection' : 'secureConnection';
    this.server.on(event, (socket: Socket) => this.greet(socket));
    this.serveDecrypted = listenersOf(this.server, event);
    const takeHttp2 = this.http2?.take.bind(this.http2);
    if (takeHttp2) chooseProtocol(this.server, { event, takeHttp2, firstBytesMsMax: HEAD_MS_MAX });
  }

  /** Resolves with the real port. */
  listen(host: string, port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      this.server.once('error', reject);
      this.server.listen({ host: listenHost(host), port, backlog: ACCEPT_QUEUE }, () => {
        this.server.off('error', reject);
        resolve((this.server.address() as AddressInfo).port);
      });
    });
  }

  /** Starts the threads, and offers them each new connection before a byte of it is read. */
  async shareWith(threads: FrontThreads): Promise<void> {
    const serve = listenersOf(this.server, 'connection');
    await threads.start((relayed) => this.takeRelayed(relayed));
    this.threads = threads;
    this.server
      .removeAllListeners('connection')
      .on('connection', (socket: Socket) => threads.take(socket) || serve(socket));
  }

  /** Takes the place of `listen` in a worker thread. Connections then come by `adopt`. */
  openInThread(inThread: Relay): void {
    this.inThread = inThread;
    // Node begins to enforce its time limits for requests on this event.
    this.server.emit('listening');
  }

  adopt(socket: Socket): void {
    this.adopted.add(socket);
    socket.once('close', () => this.adopted.delete(socket));
    this.server.emit('connection', socket);
  }

  identify(identity: FrontIdentity): void {
    this.identity = identity;
    if (this.inThread === null) this.plainCallers?.register(identity.metrics);
    this.durations = new Histogram({
      name: 'http_request_duration_seconds',
      help: 'Time from the head of a request to the end of its answer, by method and status; data path and health answers not included.',
      labelNames: ['method', 'status'],
      buckets: [0.005, 0.025, 0.1, 0.5, 2.5, 10],
      registers: [identity.metrics],
    });
    const closed = new Counter({
      name: 'http_idle_connections_closed_total',
      help: 'Idle connections that were closed for a new one, at http.idleConnectionsMax.',
      registers: [identity.metrics],
    });
    this.idle.onClosed = () => closed.inc();
  }

  /**
   * `admitsForeign` names the requests of the data path that may come from a page of another origin. `takes` tells
   * beforehand whether the handler takes a request, which only HTTP/2 needs.
   */
  offerRaw(handler: RawHandler, admitsForeign = this.admitsForeign, takes = this.takesRaw): void {
    this.takesRaw = takes;
    this.rawHandler = handler;
    this.admitsForeign = admitsForeign;
  }

  /** Without a handler, or if `takes` returns false, an upgrade request is treated as a normal request. */
  offerUpgrades(handler: UpgradeHandler, takes: (request: IncomingMessage) => boolean = () => true): void {
    this.takesUpgrade = takes;
    this.server.on('upgrade', (request: IncomingMessage, stream: Duplex, head: Buffer) => {
      this.idle.busy(request.socket);
      toOriginForm(request);
      if (this.inThread?.takes(request) === false) return relayUpgrade(request, stream, head, this.inThread.toMain);
      this.plainCallers?.note(request);
      const refuse = this.refusalOf(request, true);
      if (refuse === null) return handler(request, stream, head);
      stream.on('error', () => stream.destroy());
      const response = new ServerResponse(request);
      response.shouldKeepAlive = false;
      response.assignSocket(stream as Socket);
      response.once('finish', () => stream.end(() => stream.destroy()));
      refuse(response);
    });
  }

  /** Call it after `shareWith`, so that connections for other threads count too. */
  shedWith(shedder: ReadShedder): void {
    this.shedder = shedder;
    this.server.on('connection', () => shedder.accepted());
  }

  /** Names the application's handler; requests reach it after `openApplication`. */
  attach(application: RequestListener): void {
    this.application = application;
  }

  openApplication(): void {
    this.isOpen = true;
  }

  /** Adds `Connection: close` to all further responses, so that clients reconnect, ideally to another node. */
  drain(): void {
    this.drainsSinceMs ??= performance.now();
    for (const response of this.connections.values())
      if (response?.headersSent === false) response.shouldKeepAlive = false;
    this.http2?.drain();
    this.threads?.drain();
  }

  /** Stops accepting, lets requests finish within the drain time, then closes the remaining connections. */
  async close(): Promise<void> {
    if (this.isClosing || (!this.server.listening && this.inThread === null)) return;
    this.isClosing = true;
    this.drain();
    this.awaitsRequests = true;
    await Promise.all([this.closeOwn(), this.threads?.close()]).finally(() => (this.awaitsRequests = false));
  }

  private closeOwn(): Promise<void> {
    return new Promise((resolve) => {
      let sweeps: NodeJS.Timeout | undefined;
      const sweep = this.sweeper(performance.now() + this.leftMs());
      const closed = (): void => {
        const [open] = this.adopted;
        if (open !== undefined) return void open.once('close', closed);
        clearInterval(sweeps);
        resolve();
      };
      const stopListening = (): void => {
        // Node's `close` calls this, which would end kept-alive connections without their grace period.
        this.server.closeIdleConnections = () => undefined;
        // Deferred, because a late timer runs before requests that arrived meanwhile are read.
        sweeps = setInterval(() => setImmediate(sweep), IDLE_DRAIN_MS);
        this.server.close(closed);
      };
      // Closing resets connections in the accept backlog. Node accepts them between two immediates.
      setImmediate(() => setImmediate(stopListening));
    });
  }

  /** Returns a function that closes the connections that were idle at its last call too, and cuts overdue requests. */
  private sweeper(usualEndMs: number): () => void {
    const stopMs = this.drainsSinceMs ?? usualEndMs;
    let wasBusy = new Set<Duplex>();
    let hasSaidSo = false;
    return () => {
      const nowMs = performance.now();
      const busy = new Set<Duplex>();
      // A connection that was accepted before the stop may only now have shown that it speaks HTTP/2.
      this.http2?.drain();
      let cutCount = 0;
      for (const [socket, response] of this.connections) {
        const responses = [...(this.http2?.responsesOn(socket) ?? (response === null ? [] : [response]))];
        if (responses.length === 0) {
          if (!wasBusy.has(socket)) socket.destroy();
        } else if (responses.some((open) => nowMs < Math.max(usualEndMs, deadlineOf(open, stopMs)))) {
          busy.add(socket);
        } else {
          socket.destroy();
          cutCount += responses.length;
        }
      }
      wasBusy = busy;
      if (nowMs < usualEndMs) return;
      const logger = this.identity?.logger;
      if (cutCount > 0) logger?.warn({ count: cutCount }, 'requests or streams were cut, because this service stops');
      if (busy.size === 0) for (const socket of this.beneathTls) socket.destroy();
      else if (!hasSaidSo) logger?.info({ count: busy.size }, 'waiting for requests to finish before stopping');
      hasSaidSo = true;
    };
  }

  private leftMs(): number {
    const goneMs = performance.now() - (this.drainsSinceMs ?? performance.now());
    return Math.max(Math.min(DRAIN_MS_MIN, this.drainMs), this.drainMs - goneMs);
  }

  private secured({ files, clientCerts }: FrontTls, http: object, listener: RequestListener): Server {
    const { texts } = files.current;
    const protocols = this.http2 === null ? {} : { ALPNProtocols: ALPN_PROTOCOLS };
    const server = httpsServer(
      { texts, asksCallers: clientCerts !== 'off', http: { ...http, ...protocols } },
      listener,
    );
    files.listen({ onChange: (state) => server.setSecureContext(state.texts) });
    server.on('connection', (socket: Socket) => {
      this.idle.beginsHandshake(socket);
      this.beneathTls.add(socket);
      socket.once('close', () => this.beneathTls.delete(socket));
    });
    return server;
  }

  private failed(error: Error, socket: Duplex): void {
    const answering = this.connections.get(socket) ?? undefined;
    if (answering !== undefined || !isUnfinished(error)) return answerClientError(error, socket, answering);
    // The rest of the head must not become a request while the connection waits for its end.
    socket.pause();
    this.closes.run(() => answerClientError(error, socket, undefined));
  }

  private greet(socket: Socket): void {
    if (this.tls !== null) this.idle.endsHandshake(socket);
    this.idle.opened(socket);
    this.connections.set(socket, null);
    socket.once('close', () => this.connections.delete(socket));
  }

  private track(socket: Socket, response: ServerResponse): void {
    // A plain connection to the HTTPS server.
    if (!this.connections.has(socket)) this.greet(socket);
    this.connections.set(socket, response);
    this.idle.busy(socket);
    response.on('close', () => {
      if (this.connections.get(socket) !== response) return;
      this.connections.set(socket, null);
      this.idle.rests(socket);
    });
  }

  private takeRelayed(relayed: Relayed): void {
    const socket = socketOf(relayed);
    // Wait for the request, or a shutdown would close the connection as idle.
    socket.once('readable', () => this.serveDecrypted(socket));
  }

  private serve(request: IncomingMessage, response: ServerResponse, relay: Relay | null): void {
    if (relay?.takes(request) === false) return this.relay(relay, request, response);
    const tracer = this.identity?.tracer;
    if (tracer !== undefined) traceRequest(tracer, request, response);
    this.route(request, response);
  }

  private relay({ toMain }: Relay, request: IncomingMessage, response: ServerResponse): void {
    const handler: RawHandler = () => {
      relayRequest(request, response, toMain);
      return true;
    };
    this.answerRaw(handler, request, response);
  }

  private route(request: IncomingMessage, response: ServerResponse): void {
    if (this.drainsSinceMs !== null) response.setHeader('Connection', 'close');
    this.plainCallers?.note(request);
    const path = pathOf(request.url ?? '/');
    // Only local callers, such as container health checks, may skip TLS.
    const mayAskSelf = !this.isPlainHere(request.socket) || isLoopback(unmappedIp(request.socket.remoteAddress ?? ''));
    if (
      mayAskSelf &&
      this.identity !== null &&
      (request.method === 'GET' || request.method === 'HEAD') &&
      answerSelf(path, this.identity, response)
    )
      return;
    const refuse = this.refusalOf(request, false);
    if (refuse !== null) {
      this.observe(request.method ?? '', response);
      return refuse(response);
    }
    if (this.rawHandler !== null && this.answerRaw(this.rawHandler, request, response)) return;
    if (this.application === null || !this.isOpen) {
      response.setHeader('Retry-After', '1');
      sendError(response, {
        statusCode: 503,
        code: 'STARTING',
        message: 'this service is starting; try again in a second',
      });
      return;
    }
    this.observe(request.method ?? '', response);
    if (this.shedder === null) this.application(request, response);
    else this.shedder.pass(request, response, this.application);
  }

  /** True for a plain connection to a service that requires TLS. */
  private isPlainHere(socket: Socket): boolean {
    return this.tls !== null && !this.tls.allowPlain && !('encrypted' in socket);
  }

  /** Null if the request is allowed, otherwise a function that sends the refusal. */
  private refusalOf(request: IncomingMessage, isUpgrade: boolean): ((response: ServerResponse) => void) | null {
    const { method = '', headers, socket } = request;
    const counted = (code: string, refuse: (response: ServerResponse) => void): typeof refuse => {
      if (asksForLane(request)) this.identity?.joinRefusals?.noteRequest(code, request);
      return refuse;
    };
    if (this.isPlainHere(socket)) return counted('HTTPS_NEEDED', refusePlain);
    const uncertified = this.tls === null ? null : whyUncertified(socket, this.tls.clientCerts);
    if (uncertified !== null)
      return counted('CERTIFICATE_REQUIRED', (response) => refuseUncertified(response, uncertified));
    const foreign = whyForeign({ method, headers, isUpgrade }, this.identity?.ownNames ?? []);
    if (foreign !== null && !this.admitsForeign(request)) return (response) => refuseForeign(response, foreign);
    const isLane = isUpgrade && pathOf(request.url ?? '/') === LANE_PATH;
    const refusal = isLane ? (this.identity?.whyNoLane?.(request) ?? null) : null;
    return refusal === null ? null : counted(refusal.code, (response) => refuseLane(response, refusal));
  }

  /** An exception in the data path fails one request, not the whole process. */
  private answerRaw(handler: RawHandler, request: IncomingMessage, response: ServerResponse): boolean {
    try {
      return handler(request, response);
    } catch (error) {
      this.identity?.logger.error(
        { err: error, method: request.method, url: request.url },
        'the data path failed with an unexpected error',
      );
      if (response.headersSent) response.destroy();
      else sendError(response, errorResponse(error).body);
      return true;
    }
  }

  private observe(method: string, response: ServerResponse): void {
    const startedMs = performance.now();
    response.once('finish', () =>
      this.durations?.observe({ method, status: String(response.statusCode) }, (performance.now() - startedMs) / 1000),
    );
  }
}

/** Any client may offer an h2c upgrade (`curl --http2`); a normal response declines it. */
const isToHttp2 = (upgrade = ''): boolean => /(^|[\s,])h2c([\s,]|$)/i.test(upgrade);

/** Returns a function that calls the listeners that the server has now for an event of connections. */
function listenersOf(server: Server, event: string): (socket: Duplex) => void {
  const listeners = server.listeners(event) as ((socket: Duplex) => void)[];
  return (socket) => listeners.forEach((listener) => listener.call(server, socket));
}
