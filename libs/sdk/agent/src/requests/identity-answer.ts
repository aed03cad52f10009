/**
 * Answers a coordinator that asks an address who answers there (ADR 041). The application never sees that request. A server
 * is touched only for the moment of the question, so other requests cost one comparison.
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { type Answerer, type Beat, IDENTITY_HEADER, IDENTITY_PATH } from '@muster/contracts';
import { plainHost } from '@muster/net';
import { isEnabled } from '../hooks/disabled.js';
import { onChannel, safely, type Undo, wrap } from '../hooks/guards.js';
import { serviceOf } from '../identity/origin.js';
import { privatePeerOf, withoutPort } from '../observe/hosts.js';
import type { AgentOptions } from '../options/options.js';

export type LatestBeat = () => Pick<Beat, 'nodeId' | 'service' | 'tags' | 'httpUrl'>;

const HEADERS = { 'content-type': 'application/json', 'cache-control': 'no-store', connection: 'close' };

const inProcess = new Set<LatestBeat>();
let unsubscribe: Undo | undefined;
let unwrap: Undo | undefined;

export const isIdentityQuestion = ({ url, headers }: IncomingMessage): boolean =>
  url === IDENTITY_PATH && IDENTITY_HEADER in headers;

/** An agent that leaves the requests of its process alone, as that of a gateway does, answers none of them either. */
export const answersIdentity = ({ vitalsOf, countRequests }: AgentOptions): boolean =>
  vitalsOf === undefined && countRequests !== false && isEnabled('http-server') && isEnabled('identity');

/** Lets every HTTP/1 server of the process name the member, until that is undone. */
export function answerIdentity(latestBeat: LatestBeat): Undo {
  inProcess.add(latestBeat);
  unsubscribe ??= onChannel('http.server.request.start', intercept);
  return () => {
    inProcess.delete(latestBeat);
    if (inProcess.size > 0) return;
    unsubscribe?.();
    unsubscribe = undefined;
  };
}

/** Node publishes the channel just before the server emits `request`, so that event can still be taken. */
function intercept(started: { server: Server; request: IncomingMessage; response: ServerResponse }): void {
  const { server, request, response } = started;
  if (!isIdentityQuestion(request)) return;
  // The wrapper of an earlier question goes first, so that pipelined requests cannot pile wrappers up.
  unwrap?.();
  unwrap = wrap(server, 'emit', (emit) => (...args) => {
    if (args[0] !== 'request' || args[1] !== request) return emit.apply(server, args);
    safely(() => response.writeHead(200, HEADERS).end(JSON.stringify({ members: membersFor(request) })));
    return true;
  });
  process.nextTick(unwrap);
}

/**
 * Names nobody if a proxy has passed the question on, or if this process may be a proxy that serves other host names,
 * because other requests may then go elsewhere. Nor does a caller from the internet learn any name.
 */
function membersFor({ socket, headers }: IncomingMessage): Answerer[] {
  if (headers[IDENTITY_HEADER] !== String(socket.remotePort) || privatePeerOf(socket) === undefined) return [];
  const own = [...inProcess].map((latestBeat) => latestBeat());
  const ownHosts = own.flatMap(({ httpUrl }) => (httpUrl === null ? [] : [new URL(httpUrl).hostname]));
  const host = withoutPort(headers.host ?? '');
  const isOwnHost = isIP(plainHost(host)) !== 0 || ['localhost', hostname().toLowerCase(), ...ownHosts].includes(host);
  return isOwnHost ? own.map((beat) => ({ nodeId: beat.nodeId, ...serviceOf(beat) })) : [];
}
