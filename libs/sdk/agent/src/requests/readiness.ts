/**
 * Answers the readiness probe of Kubernetes on the application's own HTTP/1 servers, and fails it while the leader
 * ejects this member (ADR 030). Without such a message the member is ready, whatever happens to Muster.
 */
import cluster from 'node:cluster';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { OutlierMessage } from '@muster/contracts';
import { onChannel, safely, wrap } from '../hooks/guards.js';

/** The agent answers this path itself. */
const OWN_PROBE = '/muster/ready';
/**
 * The application answers a URL with this suffix, unless it is ejected. A liveness probe on the same path is left
 * alone.
 */
const SHARED_PROBE = '?muster=ready';
/** Without a probe for this long, an ejection would move no traffic. */
const PROBED_MS = 60_000;
/** A global symbol, because the preload and an agent of the application are two copies of this code. */
const INSTALLED = Symbol.for('muster.readiness');

const holder = process as { [INSTALLED]?: Readiness };

export class Readiness {
  private readonly servers = new WeakSet<Server>();
  private probedAtMs = -Infinity;
  private outlierUntilMs = -Infinity;
  private ejectedUntilMs = -Infinity;

  constructor(private readonly nowMs: () => number) {}

  static get installed(): Readiness | undefined {
    return holder[INSTALLED];
  }

  /** The handler stays until the process ends, so that a pod is also ready when its agent has failed. */
  static install(): void {
    if (INSTALLED in holder) return;
    const readiness = new Readiness(() => performance.now());
    Object.defineProperty(holder, INSTALLED, { value: readiness });
    // Node publishes this before it emits `request`.
    onChannel('http.server.request.start', ({ server }: { server: Server }) => readiness.attach(server));
  }

  /** Undefined where ejecting is of no use. The workers of a cluster share one probe. */
  get isEjected(): boolean | undefined {
    const nowMs = this.nowMs();
    return cluster.isWorker || nowMs - this.probedAtMs > PROBED_MS ? undefined : nowMs < this.ejectedUntilMs;
  }

  follow({ isEjected, forMs }: OutlierMessage): void {
    this.outlierUntilMs = this.nowMs() + forMs;
    this.ejectedUntilMs = isEjected ? this.outlierUntilMs : -Infinity;
  }

  attach(server: Server): void {
    if (this.servers.has(server)) return;
    this.servers.add(server);
    wrap(server, 'emit', (emit) => (...args) => {
      const [event, request, response] = args as [unknown, IncomingMessage, ServerResponse];
      return (event === 'request' && safely(() => this.answers(request, response))) || emit.apply(server, args);
    });
  }

  private answers(request: IncomingMessage, response: ServerResponse): boolean {
    const nowMs = this.nowMs();
    // A Kubernetes Service moves no open connection, so disable keep-alive. Closing an idle connection instead could
    // cut a request that is just being sent.
    if (nowMs < this.outlierUntilMs) response.shouldKeepAlive = false;
    if (!isReadinessProbe(request)) return false;
    this.probedAtMs = nowMs;
    const isEjected = nowMs < this.ejectedUntilMs;
    if (!isEjected && request.url !== OWN_PROBE) return false;
    response.writeHead(isEjected ? 503 : 200, { 'content-type': 'text/plain', 'cache-control': 'no-store' });
    response.end(isEjected ? 'ejected by Muster: it fails requests that its peers answer\n' : 'ready\n');
    return true;
  }
}

export const isReadinessProbe = ({ method, url = '' }: IncomingMessage): boolean =>
  method === 'GET' && (url === OWN_PROBE || url.endsWith(SHARED_PROBE));
