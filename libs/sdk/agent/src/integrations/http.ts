/**
 * Observes the calls of `node:http` and of Muster's client through their diagnostics channels. A call is timed until
 * the headers of its response arrive.
 */
import { errorMonitor } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { isOwn, SERVICE_CALLS, type ServiceCall } from '@muster/net';
import { allowOneMoreListener, before, fieldsOf, onChannel, safely, type Undo } from '../hooks/guards.js';
import { privateSlot } from '../hooks/private-slot.js';
import { addressOf, type CallTable } from '../observe/call-table.js';
import type { Call } from '../observe/call.js';
import { withoutPort } from '../observe/hosts.js';
import { connections } from '../observe/sockets.js';
import { authorityIn, claims } from '../requests/inbound.js';
import { proxyOf, queuedFor } from './http-agents.js';
import { begin, type Endpoint, endpointOf, forwardedTo, QUEUED, ruleOf } from './http-targets.js';

type Request = ClientRequest & Readonly<{ socketPath?: string; agent?: object }>;

const calls = privateSlot<Call>();

/** A `CONNECT` request is not a call of its own, because its tunnel counts with the request that uses the tunnel. */
const isCall = (request: Request): boolean =>
  !isOwn(request) && request.socketPath === undefined && request.method !== 'CONNECT';

const namedBy = (request: Request): Endpoint =>
  endpointOf(`${request.protocol}//${String(request.getHeader('host') ?? request.host)}`);

/**
 * True if the program may have copied `host` from an incoming request. That is assumed of every upgrade, because the
 * agent does not see incoming upgrades.
 */
const mayBeCopied = (request: Request, host: string): boolean =>
  claims.inHeader.has(host) || request.hasHeader('upgrade') || authorityIn(request.path) !== undefined;

/** The `Host` header names the target, unless the program has only copied that header from an incoming request. */
function endpointFor(request: Request, dialled: string | undefined): Endpoint {
  const named = namedBy(request);
  if (named.address === dialled) return named;
  const { scheme } = named;
  const proxy = proxyOf(request.agent, named.address);
  const forwarded = dialled && forwardedTo(request.path, proxy ?? dialled, scheme);
  if (forwarded) return forwarded;
  const own = addressOf(request.host, scheme === 'https' ? 443 : 80);
  const isDirect = proxy === undefined && dialled !== undefined && withoutPort(dialled) === withoutPort(own);
  const namesOtherHost = withoutPort(named.address) !== withoutPort(own);
  const isPassedOn = (isDirect || namesOtherHost) && mayBeCopied(request, named.address);
  return { scheme, address: isPassedOn ? (isDirect ? dialled : own) : named.address, proxy };
}

function track(request: Request, call: Call): Call {
  allowOneMoreListener(request);
  // The agent does not listen for `error` or `response`, because that would change how Node handles those events.
  request.on(errorMonitor, onError).on('close', onClose);
  return calls.set(request, call);
}

/**
 * Begins the call of a request that waits in a queue or at a proxy. Node announces a request only when it has a socket,
 * and such a request may never get a socket.
 */
function onEnd(table: CallTable, request: Request): void {
  const waitsForSocket = !request.reusedSocket && !request.socket && !request.destroyed;
  if (!waitsForSocket || !isCall(request) || calls.get(request)) return;
  const queue = queuedFor(request);
  if (queue !== undefined) track(request, begin(table, endpointFor(request, queue), request.path, QUEUED));
  else if (proxyOf(request.agent, namedBy(request).address) !== undefined)
    track(request, begin(table, endpointFor(request, undefined), request.path)).awaitConnection();
}

function onStart(table: CallTable, request: Request): void {
  if (!isCall(request)) return;
  const connection = connections.get(request.socket);
  let call = calls.get(request);
  if (call === undefined) call = track(request, begin(table, endpointFor(request, connection?.address), request.path));
  else if (call.isAtPool) call = calls.set(request, call.leavePool(ruleOf(request.path)));
  // An unconnected socket is no connection: `https-proxy-agent` uses such a socket to replay a refused tunnel.
  else if (connection === undefined && request.socket?.pending) return;
  call.method = request.method;
  call.gotConnection(connection);
}

export function observeHttp(table: CallTable): Undo[] {
  let unwrap: Undo[] | undefined;
  // The class is taken from the first request, because loading `node:http` would cost programs that do not use it. Node
  // 20 lacks this channel, so the class is also wrapped when a request starts.
  const unsubscribe = onChannel('http.client.request.created', ({ request }: { request: Request }) =>
    wrapClassOf(request),
  );
  function wrapClassOf(request: Request): void {
    unwrap ??= [
      before(Object.getPrototypeOf(request), 'destroy', onDestroy),
      before(Object.getPrototypeOf(request), 'end', (self: Request) => onEnd(table, self)),
    ];
  }
  return [
    unsubscribe,
    onChannel('http.client.request.start', ({ request }: { request: Request }) => {
      wrapClassOf(request);
      onStart(table, request);
    }),
    onChannel('http.client.response.finish', onResponse),
    () => unwrap?.forEach((undo) => undo()),
  ];
}

export const observeServiceCalls = (table: CallTable): Undo =>
  onChannel(SERVICE_CALLS, (message: ServiceCall) => {
    const call = calls.get(message);
    if (call === undefined)
      calls.set(message, table.begin('muster', message.service, { kind: 'open-ended', isAwaited: true }));
    else if ('error' in message) call.failed(message.error);
    else call.answered(message.status ?? 0);
  });

function onResponse({ request, response }: { request: Request; response: IncomingMessage }): void {
  const call = calls.get(request);
  const { statusCode = 0 } = response;
  if (call?.isAtProxy && request.socket?.pending) call.refusedByProxy(statusCode, request);
  else call?.answered(statusCode, request, response.rawHeaders);
}

/** Ends the call when its caller destroys the request, because Node would later report that as a reset connection. */
function onDestroy(request: ClientRequest, [error]: unknown[]): void {
  if (error === undefined) calls.get(request)?.cancelled();
  else calls.get(request)?.failed(error);
}

function onError(this: ClientRequest, error: unknown): void {
  safely(() => {
    const [call, { statusCode }] = [calls.get(this), fieldsOf(error)];
    if (call?.isAtProxy && typeof statusCode === 'number') call.refusedByProxy(statusCode, error);
    else (call?.isAtPool ? call.leavePool() : call)?.failed(error);
  });
}

function onClose(this: ClientRequest & { readonly res?: IncomingMessage | null }): void {
  safely(() => {
    const [call, { res: response }] = [calls.get(this), this];
    call?.drop();
    if (response?.complete === false && response.errored && isClosedByServer(this)) call?.bodyCut(response.errored);
    else call?.bodyEnded();
  });
}

/**
 * The socket shows whether the server cut the response. The error does not, because Node gives a response the same
 * error when the program itself destroys the request.
 */
const isClosedByServer = ({ socket }: ClientRequest): boolean =>
  socket?.readableEnded === true || fieldsOf(socket?.errored).syscall === 'read';
