/**
 * Observes the calls of `fetch` and undici through their diagnostics channels. Only the npm package is patched as well,
 * because only the package can limit connections and so queue requests.
 */
import { isEnabled } from '../hooks/disabled.js';
import { after, before, fieldsOf, onChannel, type Undo } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { privateSlot } from '../hooks/private-slot.js';
import { symbolOf, underSymbol } from '../hooks/symbols.js';
import { CallTable } from '../observe/call-table.js';
import type { Call, CallRule } from '../observe/call.js';
import { begin, endpointOf, forwardedTo, QUEUED, ruleOf } from './http-targets.js';
import type { Integration } from './integration.js';

type Origin = string | URL;

interface Message {
  readonly request: Readonly<{ origin: Origin; path: string; method: string; upgrade: string | null }>;
  readonly response: { readonly statusCode: number; readonly headers: unknown };
  readonly error: unknown;
}

/** undici reports a refused tunnel as an abort, and gives the proxy's status only in this message. */
const TUNNEL_REFUSED = /^Proxy response \((\d{3})\)/;
/** These error codes mean that a response body was cut off, and not by the program itself. */
const BODY_CUT = /^(?:ECONNRESET|UND_ERR_(?:SOCKET|BODY_TIMEOUT|RES_CONTENT_LENGTH_MISMATCH))$/;
/** Holds the call of each request, and of each item in the queue of a pool. */
const calls = privateSlot<Call>();
const followed = new WeakSet<object>();
/** Holds the waiting call of the request that a pool is handing to a connection right now. */
let dequeued: Call | undefined;
/** True if the request that is being created has to wait for its client's only connection. */
let isBehindAnother = false;

const endpointAt = (origin: Origin) => endpointOf(typeof origin === 'string' ? origin : origin.origin);

function beginAt(table: CallTable, origin: Origin, path: string, rule?: CallRule): Call {
  const endpoint = endpointAt(origin);
  return begin(table, forwardedTo(path, endpoint.address) ?? endpoint, path, rule);
}

function onSent({ request }: Message): Call | undefined {
  let call = calls.get(request);
  if (call?.isAtPool) call = calls.set(request, call.leavePool(ruleOf(request.path)));
  call?.gotConnection();
  return call;
}

function onError({ request, error }: Message): void {
  const call = calls.get(request);
  const status = TUNNEL_REFUSED.exec(String(fieldsOf(error).message))?.[1];
  const current = call?.isAtPool ? call.leavePool() : call;
  if (BODY_CUT.test(String(fieldsOf(error).code))) current?.bodyCut(error);
  else current?.bodyEnded();
  if (status === undefined) current?.failed(error);
  else current?.refusedByProxy(Number(status), error);
}

export function observeFetch(table: CallTable): Undo[] {
  let latest: Call | undefined;
  function onCreate({ request }: Message): void {
    const { origin, path } = request;
    const wait = dequeued;
    const rule = isBehindAnother ? QUEUED : undefined;
    dequeued = undefined;
    isBehindAnother = false;
    if (request.method === 'CONNECT') {
      for (const scheme of ['http', 'https'])
        if (table.has(scheme, path)) table.noteProxy(table.target(scheme, path), endpointAt(origin).address);
      // The first call to a target began before its proxy was known, so it is told again that it awaits a connection.
      if (latest?.target.address === path) latest.awaitConnection();
    } else if (!request.upgrade) {
      latest = calls.set(request, wait?.leavePool(ruleOf(path)) ?? beginAt(table, origin, path, rule));
      latest.method = request.method;
      latest.awaitConnection();
    }
  }
  return [
    onChannel('undici:request:create', onCreate),
    onChannel('undici:client:sendHeaders', onSent),
    onChannel('undici:request:headers', (message: Message) => {
      const { statusCode, headers } = message.response;
      if (statusCode >= 200) onSent(message)?.answered(statusCode, undefined, headers);
    }),
    onChannel('undici:request:trailers', ({ request }: Message) => calls.get(request)?.bodyEnded()),
    onChannel('undici:request:error', onError),
  ];
}

function followQueue(pool: object): void {
  if (followed.has(pool) || !isEnabled('fetch')) return;
  followed.add(pool);
  const [queue, url] = [underSymbol(pool, 'queue'), underSymbol(pool, 'url')];
  // A `BalancedPool` is not followed, because it has no single target.
  if (url === undefined) return;
  before(queue, 'push', (_, [item]) => {
    const { path, method } = fieldsOf(fieldsOf(item).opts);
    if (CallTable.current !== null && method !== 'CONNECT')
      calls.set(item as object, beginAt(CallTable.current, url as URL, String(path), QUEUED));
  });
  after(queue, 'shift', (item: unknown) => {
    const wait = (dequeued = calls.get(item));
    // The wait is dropped if no request follows, as when the pool is being destroyed or the options are invalid.
    if (wait !== undefined)
      queueMicrotask(() => {
        dequeued = undefined;
        wait.drop();
      });
  });
}

function patchPool(exports: { readonly kAddClient: symbol }): void {
  const prototype = prototypeOf(exports, 'PoolBase') as object;
  before(prototype, exports.kAddClient, followQueue);
  const abort = symbolOf(prototype, 'abort queued');
  if (abort !== undefined) before(prototype, abort, (_, [item, reason]) => calls.get(item)?.failed(reason));
}

function patchClient({ prototype }: { readonly prototype: object }): void {
  const [dispatch, running, busy] = ['dispatch', 'running', 'busy'].map((name) => symbolOf(prototype, name));
  if (dispatch && running && busy)
    before(prototype, dispatch, (client: Record<symbol, unknown>) => {
      isBehindAnother = Boolean(client[running] && client[busy]);
    });
}

export const undici: Integration = {
  module: 'undici',
  majors: [6, 8],
  patches: { 'lib/dispatcher/pool-base.js': patchPool, 'lib/dispatcher/client.js': patchClient },
};
