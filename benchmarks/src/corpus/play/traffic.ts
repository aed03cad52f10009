/** The customers of an application. They ask steadily or in visits, whether or not earlier requests have been answered. */
import { messageOf } from '@muster/base';
import { SeededRandom } from '@muster/simulation';
import type { Application, Request, Send } from '../deploy/application.js';
import { type Deployment, type Env, expandVariables, type Repair } from '../deploy/deployment.js';

const TIMEOUT_MS = 10_000;
/** The mean pause between two requests of a visit. */
const PAUSE_MS = 1000;

export interface Sample {
  /** `GET /orders/:id`, or the name of an operation. */
  readonly route: string;
  readonly tookMs: number;
  /** The instance that was asked last. */
  readonly url: string;
  /** Null for a good answer. */
  readonly fault: string | null;
}

const methodOf = ({ body, method }: Request): string => method ?? (body ? 'POST' : 'GET');
const routeOf = (request: Request): string =>
  request.operation ?? `${methodOf(request)} ${request.path.replace(/\?.*/, '').replaceAll(/\/\d+\b/g, '/:id')}`;

/** Like a load balancer, it takes turns, and tries the next instance if one cannot be reached. */
export function senderTo(deployment: Pick<Deployment, 'webUrls'>): Send {
  const turns = new Map<string, number>();
  return async (request, more, onTry) => {
    const { path, body, answer = '', errorMark, mayFail, timeoutMs = TIMEOUT_MS } = request;
    const method = methodOf(request);
    const isJson = body !== undefined && !(body instanceof FormData);
    const options = {
      method,
      headers: { ...more, ...request.headers, ...(isJson && { 'content-type': 'application/json' }) },
      body: typeof body === 'string' || body instanceof FormData ? body : JSON.stringify(body),
      signal: AbortSignal.timeout(timeoutMs),
    };
    // For each route, or a cycle of four requests would give each instance only two of them.
    const turn = (turns.get(method + path) ?? 0) + 1;
    turns.set(method + path, turn);
    for (const url of turn % 2 === 0 ? deployment.webUrls() : deployment.webUrls().toReversed()) {
      if (!options.signal.aborted) onTry?.(url);
      const response = await fetch(url + expandVariables(path, more ?? {}), options).catch(() => null);
      if (response === null) continue;
      const text = await response.text();
      const hasError = errorMark !== undefined && text.includes(errorMark);
      if (mayFail || (response.ok && text.includes(answer) && !hasError)) return { headers: response.headers, text };
      throw new Error(`${method} ${path} answered ${response.status}: ${text.slice(0, 300)}`);
    }
    throw new Error(`${method} ${path} got no answer`);
  };
}

export class Traffic {
  /** In the order in which the requests ended. */
  readonly samples: Sample[] = [];
  /** The oldest first. */
  private readonly open = new Set<{ readonly startedMs: number }>();
  private sent = 0;
  private timer: NodeJS.Timeout | undefined;
  private readonly random = new SeededRandom(1);

  constructor(
    private readonly application: Application,
    private readonly send: Send,
    private readonly headers: Env = {},
  ) {
    this.scale(1);
  }

  /** Sets the rate to a multiple of the usual one. */
  scale(factor: number): void {
    const { request, requestsPerSecond, visitLength } = this.application;
    const gapMs = 1000 / (factor * requestsPerSecond);
    clearInterval(this.timer);
    if (factor === 0) return;
    if (visitLength === undefined) this.timer = setInterval(() => void this.ask(request(++this.sent)), gapMs);
    else this.startVisits(visitLength, visitLength * gapMs);
  }

  /** A visit that has begun goes on to its end. */
  private startVisits(length: number, meanGapMs: number): void {
    let afterMs = 0;
    for (let step = 0; step < length; step++, afterMs += this.random.exponential(PAUSE_MS)) {
      const request = this.application.request(this.sent++);
      setTimeout(() => void this.ask(request), afterMs).unref();
    }
    this.timer = setTimeout(() => this.startVisits(length, meanGapMs), this.random.exponential(meanGapMs));
  }

  /** Adds customers who ask again as soon as they have an answer. */
  crowd(count: number, request = this.application.request): Repair {
    let isOver = false;
    const visit = (): void => {
      if (!isOver) void this.ask(request(++this.sent)).then(visit);
    };
    for (let at = 0; at < count; at++) visit();
    return () => (isOver = true);
  }

  /** Adds requests at a steady rate. */
  add(perSecond: number, request: (at: number) => Request): Repair {
    let at = 0;
    const timer = setInterval(() => void this.ask(request(at++)), 1000 / perSecond);
    return () => clearInterval(timer);
  }

  get longestWaitMs(): number {
    const [oldest] = this.open;
    return oldest === undefined ? 0 : performance.now() - oldest.startedMs;
  }

  /** Never rejects. */
  async ask(request: Request): Promise<void> {
    const one = { startedMs: performance.now(), url: '' };
    this.open.add(one);
    const fault = await this.send(request, this.headers, (url) => (one.url = url)).then(() => null, messageOf);
    this.open.delete(one);
    this.samples.push({ route: routeOf(request), tookMs: performance.now() - one.startedMs, url: one.url, fault });
  }

  stop(): void {
    this.scale(0);
  }
}
