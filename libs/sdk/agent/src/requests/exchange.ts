/** Holds a request under way, and what frameworks add to it: the pattern of its route, and its error. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { memoized, type Failure } from '@muster/counting';
import { before, fieldsOf, oncePerClass, safely } from '../hooks/guards.js';
import { privateSlot } from '../hooks/private-slot.js';
import { enter } from '../observe/context.js';
import type { Refusal } from '../observe/faults.js';
import type { Work } from '../observe/work.js';
import type { AnswerBody } from './answer-body.js';
import type { Operation } from './operations.js';
import { guessedPattern } from './route-names.js';
import type { TrpcAnswer } from './trpc.js';

export class Exchange {
  /** Holds the time at which any request of this process was last answered with a 5xx. */
  static faultAtMs = -Infinity;
  pattern: string | undefined;
  /** Finds the route's pattern on demand, for a router that has no hook, such as that of Koa. */
  findPattern: (() => string | undefined) | undefined;
  error: unknown;
  /** Holds an error that was thrown only to answer with a status such as 401. Such an error does not explain a 5xx. */
  refusalError: unknown;
  mayBeGraphql = false;
  /** Holds a failure that the status does not show, such as a GraphQL error in a response with the status 200. */
  failure: Failure | undefined;
  /** Holds a refusal that the status does not show. */
  refusal: Refusal | undefined;
  /** True if the answer may hide an error that the agent could not read. */
  isUnknown = false;
  /** Lists the operations that are counted instead of this request. */
  operations: Operation[] | undefined;
  /** Holds the GraphQL schema of those operations. */
  schema: object | undefined;
  /** True if the hooks miss some errors of the operations, so that the answer must show those. */
  needsAnswer = false;
  /** True if the operations are those of an execution that ended just before the answer, and did not know its request. */
  hasClaimedOperations = false;
  /** It is null if the answer is not read for errors of GraphQL, and undefined until the answer begins. */
  graphqlBody: AnswerBody | null | undefined;
  /** Holds the last argument of `writeHead`, whose headers `getHeader` may not know. */
  headersOfWriteHead: unknown;
  /** It is null if the answer is none of tRPC, and undefined until the answer begins. */
  trpc: TrpcAnswer | null | undefined;
  /** Gives the index in the list of requests that are not counted yet, or -1 once this request is counted. */
  place = -1;

  constructor(
    readonly request: IncomingMessage,
    readonly response: ServerResponse,
    /** Keeps the URL as it arrived, because routers rewrite the URL of the request. */
    readonly url: string,
    readonly work: Work,
  ) {}

  /** Returns an empty string if the answer lacks the header. `name` must be in lower case. */
  headerOfAnswer(name: string): string {
    const value = this.response.getHeader(name);
    if (value !== undefined) return String(value);
    const given = this.headersOfWriteHead;
    if (typeof given !== 'object') return '';
    for (const key in given)
      if (key.length === name.length && key.toLowerCase() === name) return String(fieldsOf(given)[key]);
    return '';
  }
}

/** Finds the exchange that belongs to a request object of Node. */
export const exchanges = privateSlot<Exchange>();

/** Notes the first error of a request. `request` may be the request object of Node, Express or Fastify. */
export function noteError(request: unknown, error: unknown): void {
  const exchange = exchanges.get(request) ?? exchanges.get(fieldsOf(request).raw);
  if (exchange !== undefined) exchange.error ??= error;
}

/** A request that is quicker than this is timed without a closer look, because that look would slow every request. */
export const PROMPT_MS = 100;

/**
 * Wraps the class of a request once, to follow a body that arrives late. Such a body would be handled in the context of
 * its connection, so the request's context is entered again. A request whose client sends slowly is not timed.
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

/** Returns the name of what a request under way is doing: its first open operation, or else its route. */
export const currentNameOf = (exchange: Exchange): string =>
  exchange.operations?.find(({ isOpen }) => isOpen)?.name ?? routeOf(exchange);

/** Returns the name that a request has until it reaches a route. */
export const unroutedNameOf = ({ request, url }: Exchange): string => `${request.method} ${guessedPattern(url)}`;

/** Returns the pattern of an Express route. `mountOf` must mask `baseUrl`, because that is a part of the real path. */
export function expressPattern(request: unknown, mountOf: (baseUrl: string) => string): string | undefined {
  const { route, baseUrl } = fieldsOf(request);
  const { path } = fieldsOf(route);
  if (typeof path !== 'string') return undefined;
  return typeof baseUrl === 'string' && baseUrl !== '' ? mountOf(baseUrl) + (path === '/' ? '' : path) : path;
}
