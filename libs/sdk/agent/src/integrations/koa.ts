/**
 * Finds the route and the error of a request to Koa. `@koa/router` and `koa-router` leave their matches on the context,
 * so they need no hook, and may be ES modules.
 */
import { pathOf } from '@muster/base';
import { FAILURE_KEPT_MS } from '@muster/counting';
import { before, fieldsOf, isFunction, safely } from '../hooks/guards.js';
import { wrapExport } from '../hooks/libraries.js';
import { Exchange, exchanges, noteError } from '../requests/exchange.js';
import { declaredSegments } from '../requests/route-names.js';
import type { Integration } from './integration.js';

/** A layer is a route of the router, or a middleware of the router if it has no methods. */
interface Layer {
  readonly path: unknown;
  readonly methods: readonly string[];
  match(path: string): boolean;
}

interface Context {
  readonly req: object;
  readonly method: string;
  readonly originalUrl: string;
  readonly matched?: readonly Layer[];
  /** Holds the path of the layer that was entered last. Old routers do not set this field. */
  readonly routerPath?: unknown;
  /** koa-mount sets this prefix, and leaves it set after a request has passed through the mounted application. */
  readonly mountPath?: string;
}

type Middleware = ((context: Context, next: unknown) => unknown) & { router?: { stack: readonly Layer[] } };

/**
 * Returns the pattern of the route that runs. If a middleware of the router runs, it returns the route that comes next,
 * and otherwise the last route that matched.
 */
function patternOf({ matched = [], routerPath, method, mountPath, originalUrl }: Context): string | undefined {
  let route: Layer | undefined;
  let isReached = routerPath === undefined;
  for (const layer of matched) {
    isReached ||= layer.path === routerPath;
    if (!layer.methods.includes(method)) continue;
    route = layer;
    if (isReached) break;
  }
  if (typeof route?.path !== 'string') return undefined;
  return mountPath === undefined || route.match(pathOf(originalUrl)) ? route.path : mountPath + route.path;
}

function enterApplication(_: unknown, args: unknown[]): void {
  const context = args[0] as Context;
  const exchange = exchanges.get(context.req);
  // The function is stored in a constant first. V8 allocates a function that is assigned straight to a property in the
  // old generation, where it would keep the request in memory.
  const find = (): string | undefined => patternOf(context);
  if (exchange !== undefined) exchange.findPattern = find;
}

/** Declares the paths of all routers, so that a request that fails before it reaches a router can be named too. */
function declareRoutes({ middleware }: { middleware: readonly Middleware[] }): void {
  for (const { path } of middleware.flatMap(({ router }) => router?.stack ?? []))
    if (typeof path === 'string') declaredSegments.addDeclared(path);
}

/** Notes a thrown error. An error with a status below 500 is only a refusal, because programs throw to answer 404. */
function noteThrown({ req }: Context, error: unknown): void {
  const exchange = exchanges.get(req);
  if (!error || exchange === undefined) return;
  if (Number(fieldsOf(error).status) < 500) exchange.refusalError ??= error;
  else noteError(req, error);
}

/**
 * Wraps a middleware to note its errors. The caller gets the derived promise, so that a rejection which the caller does
 * not handle stays unhandled.
 */
const watchMiddleware =
  (middleware: Middleware): Middleware =>
  (context, next) => {
    const rethrow = (error: unknown): never => {
      safely(() => noteThrown(context, error));
      throw error;
    };
    try {
      const result = middleware(context, next);
      return result instanceof Promise ? result.catch(rethrow) : result;
    } catch (error) {
      return rethrow(error);
    }
  };

/**
 * True for a request to Koa that comes soon after a 5xx. The context is read with care, because other libraries compose
 * middleware too, with any value as the context.
 */
const followsFault = (context: Context): boolean =>
  performance.now() - Exchange.faultAtMs < FAILURE_KEPT_MS &&
  safely(() => exchanges.get(context.req)?.findPattern) !== undefined;

/** Notes errors that a middleware catches. This costs a promise for each middleware, so it begins at the first 5xx. */
export function observeKoaMiddleware(): void {
  wrapExport('koa-compose/index.js', (compose) => (...args) => {
    const [list] = args;
    const plain = compose(...args) as Middleware;
    // Version 2 of koa-compose composes generators, and is left alone.
    if (plain.length !== 2 || !Array.isArray(list)) return plain;
    return (context: Context, next: unknown) => {
      const isWatched = Exchange.faultAtMs >= 0 && followsFault(context) && list.every(isFunction);
      return (isWatched ? (compose(list.map(watchMiddleware)) as Middleware) : plain)(context, next);
    };
  });
}

export const koa: Integration = {
  module: 'koa',
  majors: [2, 4],
  patches: {
    'lib/application.js'({ prototype }: { prototype: object }) {
      before(prototype, 'callback', declareRoutes);
      before(prototype, 'handleRequest', enterApplication);
    },
    'lib/context.js': (prototype) => before(prototype, 'onerror', (context, args) => noteThrown(context, args[0])),
  },
};
