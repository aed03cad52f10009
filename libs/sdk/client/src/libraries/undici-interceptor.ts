/** Lets undici and Node's `fetch` request `http://billing/…`. Muster picks the instance; undici does the rest. */
import type { Callee } from '../call/callee.js';
import type { Caller } from '../call/caller.js';
import type { Carrier } from '../call/carrier.js';
import { pathAt, targetOf } from '../call/target.js';
import { Exchange } from './exchange.js';
import { Relay } from './relay.js';
import type { Dispatch, DispatchHandler, DispatchOptions } from './undici-types.js';

/** For a dispatcher's `compose`; generic, to fit the types of any undici release. */
export type Interceptor = <D extends (options: never, handler: never) => boolean>(dispatch: D) => D;

export interface InterceptorParts {
  readonly caller: Caller;
  /** Default time limit of a request. Milliseconds. */
  readonly timeoutMs: number;
}

/** The longest timer delay, for requests without a limit. Milliseconds. */
const UNLIMITED_MS = 2 ** 31 - 1;

/** Requests to other hosts go on as they are. */
export function interceptorOf(services: ReadonlyMap<string, Callee>, parts: InterceptorParts): Interceptor {
  const intercept =
    (dispatch: Dispatch): Dispatch =>
    (options, handler) => {
      const callee = services.get(hostOf(options.origin));
      if (callee === undefined) return dispatch(options, handler);
      void send(callee, { dispatch, options, handler }, parts);
      return true;
    };
  return intercept as unknown as Interceptor;
}

interface Intercepted {
  readonly dispatch: Dispatch;
  readonly options: DispatchOptions;
  readonly handler: DispatchHandler;
}

async function send(callee: Callee, request: Intercepted, { caller, timeoutMs }: InterceptorParts): Promise<void> {
  const { dispatch, options, handler } = request;
  const relay = new Relay(handler);
  try {
    const path = targetOf(callee.service, options.path);
    if (isConnection(options)) {
      const instance = await caller.pick(callee);
      dispatch({ ...options, origin: instance.url, path: pathAt(instance, path) }, handler);
      return;
    }
    handler.onRequestStart?.(relay, {});
    const limitMs = options.headersTimeout ?? timeoutMs;
    const { answer } = await caller.send(callee, carrierOf(dispatch, { ...options, path }), {
      signal: relay.signal,
      timeoutMs: limitMs === 0 ? UNLIMITED_MS : limitMs,
    });
    answer.passTo(relay);
  } catch (error) {
    handler.onResponseError?.(relay, error as Error);
  }
}

function carrierOf(dispatch: Dispatch, options: DispatchOptions): Carrier<Exchange> {
  let readCount = 0;
  const body = isOnce(options.body) ? whenRead(options.body, () => (readCount += 1)) : options.body;
  return {
    method: options.method,
    policy: options,
    discard: (exchange) => exchange.discard(),
    isBodyUsed: () => readCount > 0,
    begin: (instance, onHead) =>
      new Exchange(
        dispatch,
        { ...options, body, origin: instance.url, path: pathAt(instance, options.path) },
        { nodeId: instance.nodeId, onHead, countUploaded: () => readCount },
      ),
  };
}

/**
 * Hides a stream until undici reads it, because undici would destroy it if connecting fails. `onRead` is called when
 * reading begins, and for each piece.
 */
const whenRead = (body: AsyncIterable<unknown>, onRead: () => void): AsyncIterable<unknown> => ({
  async *[Symbol.asyncIterator]() {
    onRead();
    for await (const piece of body) {
      onRead();
      yield piece;
    }
  },
});

const isOnce = (body: unknown): body is AsyncIterable<unknown> =>
  typeof body === 'object' && body !== null && Symbol.asyncIterator in body;

/** True for requests that hand an open connection to the caller, such as a WebSocket. */
const isConnection = ({ method, upgrade }: DispatchOptions): boolean => method === 'CONNECT' || Boolean(upgrade);

function hostOf(origin: string | URL | undefined): string {
  const text = String(origin);
  return URL.canParse(text) ? new URL(text).host : '';
}
