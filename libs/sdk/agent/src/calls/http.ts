/** Calls by `node:http`, `fetch` and Muster's client, from their channels. A call ends with the head of its answer. */
import { errorMonitor } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { isOwn, SERVICE_CALLS, type ServiceCall } from '@muster/net';
import { before, onChannel, safely, type Undo } from '../hooks/guards.js';
import { memoized } from '../hooks/memoized.js';
import { isMeantToWait } from '../requests/request-kinds.js';
import { type CallTable, TELEMETRY } from './call-table.js';
import type { Call, CallRule } from './call.js';

interface UndiciMessage {
  readonly request: Readonly<{ origin: string | URL; path: string; method: string; upgrade: string | null }>;
  readonly response: { readonly statusCode: number };
  readonly error: unknown;
}

const OTLP_PATH = /^\/v1\/(?:traces|metrics|logs)$/;
const LONG_POLL: CallRule = { kind: 'long-poll' };
const PORT = /:\d+$/;
/** A property is much cheaper for the garbage collector than an entry of a `WeakMap`. */
const CALL = Symbol('muster.call');
const slotOf = (request: object): { [CALL]?: Call } => request;

const endpointOf = memoized((origin) => {
  const isSecure = origin.startsWith('https');
  const host = origin.slice(origin.indexOf('//') + 2, origin.endsWith('/') ? -1 : undefined);
  return { scheme: isSecure ? 'https' : 'http', address: PORT.test(host) ? host : `${host}:${isSecure ? 443 : 80}` };
});

export function observeHttp(table: CallTable): Undo[] {
  const begin = (origin: string, path: string): Call => {
    const { scheme, address } = endpointOf(origin);
    const rule = isMeantToWait(path, {}) ? LONG_POLL : undefined;
    return table.begin(path.startsWith('/v1/') && OTLP_PATH.test(path) ? TELEMETRY : scheme, address, rule);
  };
  return [
    onChannel('http.client.request.start', ({ request }: { request: ClientRequest & { socketPath?: string } }) => {
      if (isOwn(request) || request.socketPath !== undefined || CALL in request) return;
      const host = String(request.getHeader('host') ?? request.host);
      const call = (slotOf(request)[CALL] = begin(`${request.protocol}//${host}`, request.path));
      // A listener for `error` or `response` would change what Node does with these.
      request.on(errorMonitor, onError).on('close', onClose);
      // Node reports a request that its caller ends as a reset connection.
      before(request, 'destroy', (_, [error]) => (error === undefined ? call.cancelled() : call.failed(error)));
    }),
    onChannel('http.client.response.finish', ({ request, response }: { request: object; response: IncomingMessage }) =>
      slotOf(request)[CALL]?.answered(response.statusCode ?? 0),
    ),
    onChannel('undici:request:create', ({ request }: UndiciMessage) => {
      if (request.upgrade || request.method === 'CONNECT') return;
      const origin = typeof request.origin === 'string' ? request.origin : request.origin.origin;
      slotOf(request)[CALL] = begin(origin, request.path);
    }),
    onChannel('undici:request:headers', ({ request, response: { statusCode } }: UndiciMessage) => {
      if (statusCode >= 200) slotOf(request)[CALL]?.answered(statusCode);
    }),
    onChannel('undici:request:error', ({ request, error }: UndiciMessage) => slotOf(request)[CALL]?.failed(error)),
    onChannel(SERVICE_CALLS, (message: ServiceCall) => {
      const slot = slotOf(message);
      if (slot[CALL] === undefined) slot[CALL] = table.begin('muster', message.service, { kind: 'open-ended' });
      else if ('error' in message) slot[CALL].failed(message.error);
      else slot[CALL].answered(message.status ?? 0);
    }),
  ];
}

function onError(this: ClientRequest, error: unknown): void {
  safely(() => slotOf(this)[CALL]?.failed(error));
}

function onClose(this: ClientRequest): void {
  slotOf(this)[CALL]?.drop();
}
