/** A request under way, and what frameworks add to it: the pattern of its route, and the error that it failed with. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { before, fieldsOf, onChannel, type Undo } from '../hooks/guards.js';
import { prototypeOf, whenLoaded } from '../hooks/libraries.js';
import { memoized } from '../hooks/memoized.js';
import type { Failure } from '../vitals/result-window.js';
import { guessedPattern } from './request-kinds.js';

export class Exchange {
  pattern: string | undefined;
  error: unknown;
  /** A failure that the status does not show. */
  failure: Failure | undefined;

  constructor(
    readonly request: IncomingMessage,
    readonly response: ServerResponse,
    /** The original URL, because routers rewrite it. */
    readonly url: string,
    readonly startedMs: number,
    /** Its place among the requests that are not counted yet; -1 once it is. */
    public place: number,
  ) {}
}

interface FastifyMessage {
  readonly request: object;
  readonly route: { readonly url: string };
  readonly error?: unknown;
}

export const EXCHANGE: unique symbol = Symbol('muster.exchange');
export const slotOf = (request: unknown): { [EXCHANGE]?: Exchange } => Object(request) as object;
const exchangeOf = (request: unknown): Exchange | undefined =>
  slotOf(request)[EXCHANGE] ?? slotOf(fieldsOf(request).raw)[EXCHANGE];

/** `request` is that of Node, Express or Fastify. */
export function noteError(request: unknown, error: unknown): void {
  const exchange = exchangeOf(request);
  if (exchange !== undefined) exchange.error ??= error;
}

const namesOf = memoized((pattern) => ({ get: `GET ${pattern}`, post: `POST ${pattern}` }));

export function routeOf({ request, url, pattern }: Exchange): string {
  const { method } = request;
  if (pattern !== undefined && method === 'GET') return namesOf(pattern).get;
  if (pattern !== undefined && method === 'POST') return namesOf(pattern).post;
  return `${method} ${pattern ?? expressPattern(request) ?? guessedPattern(url)}`;
}

/** `baseUrl` is a part of the real path, with its values. */
function expressPattern(request: unknown): string | undefined {
  const { route, baseUrl } = fieldsOf(request);
  const { path } = fieldsOf(route);
  if (typeof path !== 'string') return undefined;
  return typeof baseUrl === 'string' && baseUrl !== '' ? guessedPattern(baseUrl) + (path === '/' ? '' : path) : path;
}

/** `args` are request, response and `next` of a route of Express. */
function enterRoute(args: unknown[]): void {
  const exchange = exchangeOf(args[0]);
  if (exchange === undefined) return;
  // Express resets `baseUrl` while an error travels up.
  exchange.pattern = expressPattern(args[0]);
  const next = args[2] as (error?: unknown) => unknown;
  args[2] = (error?: unknown): unknown => {
    if (typeof error === 'object' && error !== null) exchange.error ??= error;
    return next(error);
  };
}

export function observeFrameworks(): Undo[] {
  whenLoaded('express/index.js', (express) =>
    before(prototypeOf(express, 'Route'), 'dispatch', (_, args) => enterRoute(args)),
  );
  // Express 4 binds `dispatch` when a route is declared, which may have been before the agent started.
  whenLoaded('express/lib/router/layer.js', ({ prototype }: { prototype: unknown }) =>
    before(prototype, 'handle_request', ({ route }: { route?: unknown }, args) => route && enterRoute(args)),
  );
  return [
    onChannel('tracing:fastify.request.handler:start', ({ request, route }: FastifyMessage) => {
      const exchange = exchangeOf(request);
      if (exchange !== undefined) exchange.pattern = route.url;
    }),
    onChannel('tracing:fastify.request.handler:error', ({ request, error }: FastifyMessage) =>
      noteError(request, error),
    ),
  ];
}
