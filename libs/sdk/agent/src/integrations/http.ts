/** Calls by `node:http`, `fetch` and Muster's client, from their channels. A call ends with the head of its answer. */
import { errorMonitor } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { isOwn, SERVICE_CALLS, type ServiceCall } from '@muster/net';
import { allowOneMoreListener, before, onChannel, safely, type Undo } from '../hooks/guards.js';
import { memoized } from '../hooks/memoized.js';
import { privateSlot } from '../hooks/private-slot.js';
import { isMeantToWait } from '../requests/request-kinds.js';
import { type CallTable, TELEMETRY } from '../observe/call-table.js';
import type { Call, CallRule } from '../observe/call.js';
import { isTelemetry } from './telemetry.js';

interface UndiciMessage {
  readonly request: Readonly<{ origin: string | URL; path: string; method: string; upgrade: string | null }>;
  readonly response: { readonly statusCode: number };
  readonly error: unknown;
}

const LONG_POLL: CallRule = { kind: 'long-poll' };
const PORT = /:\d+$/;
const calls = privateSlot<Call>();

const endpointOf = memoized((origin) => {
  const isSecure = origin.startsWith('https');
  const host = origin.slice(origin.indexOf('//') + 2, origin.endsWith('/') ? -1 : undefined);
  return { scheme: isSecure ? 'https' : 'http', address: PORT.test(host) ? host : `${host}:${isSecure ? 443 : 80}` };
});

function begin(table: CallTable, origin: string, path: string): Call {
  const { scheme, address } = endpointOf(origin);
  return table.begin(isTelemetry(path) ? TELEMETRY : scheme, address, isMeantToWait(path, {}) ? LONG_POLL : undefined);
}

export function observeHttp(table: CallTable): Undo[] {
  let unwrap: Undo | undefined;
  return [
    onChannel('http.client.request.start', ({ request }: { request: ClientRequest & { socketPath?: string } }) => {
      if (isOwn(request) || request.socketPath !== undefined || calls.get(request) !== undefined) return;
      const host = String(request.getHeader('host') ?? request.host);
      calls.set(request, begin(table, `${request.protocol}//${host}`, request.path));
      allowOneMoreListener(request);
      // A listener for `error` or `response` would change what Node does with these.
      request.on(errorMonitor, onError).on('close', onClose);
      unwrap ??= before(Object.getPrototypeOf(request), 'destroy', onDestroy);
    }),
    onChannel('http.client.response.finish', ({ request, response }: { request: object; response: IncomingMessage }) =>
      calls.get(request)?.answered(response.statusCode ?? 0, request),
    ),
    () => unwrap?.(),
  ];
}

export const observeFetch = (table: CallTable): Undo[] => [
  onChannel('undici:request:create', ({ request }: UndiciMessage) => {
    if (request.upgrade || request.method === 'CONNECT') return;
    const origin = typeof request.origin === 'string' ? request.origin : request.origin.origin;
    calls.set(request, begin(table, origin, request.path));
  }),
  onChannel('undici:request:headers', ({ request, response: { statusCode } }: UndiciMessage) => {
    if (statusCode >= 200) calls.get(request)?.answered(statusCode);
  }),
  onChannel('undici:request:error', ({ request, error }: UndiciMessage) => calls.get(request)?.failed(error)),
];

export const observeServiceCalls = (table: CallTable): Undo =>
  onChannel(SERVICE_CALLS, (message: ServiceCall) => {
    const call = calls.get(message);
    if (call === undefined)
      calls.set(message, table.begin('muster', message.service, { kind: 'open-ended', isAwaited: true }));
    else if ('error' in message) call.failed(message.error);
    else call.answered(message.status ?? 0);
  });

/** Node reports a request that its caller ends as a reset connection. */
function onDestroy(request: ClientRequest, [error]: unknown[]): void {
  if (error === undefined) calls.get(request)?.cancelled();
  else calls.get(request)?.failed(error);
}

function onError(this: ClientRequest, error: unknown): void {
  safely(() => calls.get(this)?.failed(error));
}

function onClose(this: ClientRequest): void {
  calls.get(this)?.drop();
}
