/** Passes the reads of a service through a `ReadQueue`, and answers and counts those that it sheds. */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { LogThrottle, pathOf, systemTimers } from '@muster/base';
import type { Logger } from '@muster/contracts';
import { Counter, Gauge, type Registry } from 'prom-client';
import { ReadQueue, type ShedReason } from './read-queue.js';
import { RefusalDelays, RETRY_AFTER_MS } from './refusal-delays.js';

/** Whether a GET or HEAD of this target (path and query) may wait, and be refused under overload. */
export type IsSheddable = (target: string) => boolean;

const REFUSAL = JSON.stringify({
  statusCode: 503,
  code: 'OVERLOADED',
  message: 'more reads arrive than this service can answer: try again in a second, or follow /cluster/watch',
});
const REFUSAL_HEADERS = {
  'Content-Type': 'application/json; charset=utf-8',
  'Content-Length': Buffer.byteLength(REFUSAL),
  'Cache-Control': 'no-store',
  'Retry-After': String(RETRY_AFTER_MS / 1000),
};
/** Minimum time between two log lines. Milliseconds. */
const QUIET_MS = 10_000;

export class ReadShedder {
  private readonly queue = new ReadQueue(systemTimers);
  private readonly delays = new RefusalDelays();
  private readonly throttle = new LogThrottle<'refused'>(QUIET_MS);
  private readonly shedCount: Counter<'reason'>;

  constructor(
    private readonly isSheddable: IsSheddable,
    private readonly host: { readonly metrics: Registry; readonly logger: Pick<Logger, 'warn'> },
  ) {
    const { queue } = this;
    this.shedCount = new Counter({
      name: 'http_reads_shed_total',
      help: 'Reads that were not served: the queue was full, they expired in it, or their caller had abandoned them.',
      labelNames: ['reason'],
      registers: [host.metrics],
    });
    for (const reason of ['full', 'expired', 'abandoned'] satisfies ShedReason[]) this.shedCount.inc({ reason }, 0);
    new Gauge({
      name: 'http_reads_waiting',
      help: 'Reads that wait for their turn.',
      registers: [host.metrics],
      collect() {
        this.set(queue.length);
      },
    });
  }

  accepted(): void {
    this.queue.accepted();
  }

  /** Calls `application` at once, unless the request is a read that may wait. */
  pass(request: IncomingMessage, response: ServerResponse, application: RequestListener): void {
    const { method, url = '/', socket } = request;
    if ((method !== 'GET' && method !== 'HEAD') || !this.isSheddable(url)) return application(request, response);
    const flow = flowOf(request);
    this.queue.add({
      flow,
      isAbandoned: () => !socket.writable,
      serve: () => application(request, response),
      shed: (reason) => this.shed(response, flow, reason),
    });
  }

  private shed(response: ServerResponse, flow: string, reason: ShedReason): void {
    this.shedCount.inc({ reason });
    if (reason === 'abandoned') return void response.destroy();
    const refuse = (): void => void response.writeHead(503, REFUSAL_HEADERS).end(REFUSAL);
    const delayMs = this.delays.of(response.req.socket, systemTimers.nowMs());
    if (delayMs === 0) refuse();
    else systemTimers.wakeAfter(delayMs, refuse);
    const line = this.throttle.admit('refused', performance.now());
    if (line !== null)
      this.host.logger.warn({ flow, untold: line.suppressed }, 'reads are refused: more arrive than can be answered');
  }
}

/** The user agent tells programs behind one proxy apart. Later segments of a path are names, not kinds of reads. */
const flowOf = ({ socket, headers, url = '/' }: IncomingMessage): string =>
  `${socket.remoteAddress} ${pathOf(url).split('/', 3).join('/')} ${headers['user-agent'] ?? ''}`.slice(0, 256);
