/** A request under way, and what frameworks add to it: the pattern of its route, and the error that it failed with. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { before, fieldsOf, oncePerClass, safely } from '../hooks/guards.js';
import { memoized } from '../hooks/memoized.js';
import { privateSlot } from '../hooks/private-slot.js';
import { enter } from '../observe/context.js';
import type { Failure } from '../observe/failure.js';
import type { Work } from '../observe/work.js';
import { guessedPattern } from './route-names.js';

export class Exchange {
  /** When a request has last been answered with a 5xx. */
  static faultAtMs = -Infinity;
  pattern: string | undefined;
  /** For a router that is asked, and not hooked. */
  findPattern: (() => string | undefined) | undefined;
  error: unknown;
  /** One that was thrown in order to answer with a status such as 401, and so explains no 5xx. */
  refusalError: unknown;
  mayBeGraphql = false;
  /** A failure that the status does not show. */
  failure: Failure | undefined;

  constructor(
    readonly request: IncomingMessage,
    readonly response: ServerResponse,
    /** The original URL, because routers rewrite it. */
    readonly url: string,
    readonly work: Work,
    /** Its place among the requests that are not counted yet; -1 once it is. */
    public place: number,
  ) {}
}

/** By the request of Node. */
export const exchanges = privateSlot<Exchange>();

/** `request` is that of Node, Express or Fastify. */
export function noteError(request: unknown, error: unknown): void {
  const exchange = exchanges.get(request) ?? exchanges.get(fieldsOf(request).raw);
  if (exchange !== undefined) exchange.error ??= error;
}

/** Quicker requests are timed without a closer look, which would cost each of them. */
export const PROMPT_MS = 100;

/**
 * A body that arrives later does so in the context of its connection, and at the pace of its client. Wraps the class of
 * this request, once.
 */
export const followBody = oncePerClass((prototype) => {
  before(prototype, 'push', (self: IncomingMessage, [chunk]) => {
    const exchange = exchanges.get(self);
    if (exchange === undefined) return;
    enter(exchange.work);
    if (chunk === null && exchange.work.idleMs(performance.now()) >= PROMPT_MS) exchange.work.isTimed = false;
  });
});

const namesOf = memoized((pattern) => ({ get: `GET ${pattern}`, post: `POST ${pattern}` }));

export function routeOf(exchange: Exchange): string {
  if (exchange.findPattern !== undefined) exchange.pattern = safely(exchange.findPattern) ?? exchange.pattern;
  const { request, url, pattern } = exchange;
  const { method } = request;
  if (pattern !== undefined && method === 'GET') return namesOf(pattern).get;
  if (pattern !== undefined && method === 'POST') return namesOf(pattern).post;
  return `${method} ${pattern ?? expressPattern(request, guessedPattern) ?? guessedPattern(url)}`;
}

/** Its name until it has reached a route. */
export const unroutedNameOf = ({ request, url }: Exchange): string => `${request.method} ${guessedPattern(url)}`;

/** `baseUrl` is a part of the real path, so `mountOf` has to take its values out. */
export function expressPattern(request: unknown, mountOf: (baseUrl: string) => string): string | undefined {
  const { route, baseUrl } = fieldsOf(request);
  const { path } = fieldsOf(route);
  if (typeof path !== 'string') return undefined;
  return typeof baseUrl === 'string' && baseUrl !== '' ? mountOf(baseUrl) + (path === '/' ? '' : path) : path;
}
