/** Finds the credentials and the address that tell a request's client from others. Only a number is kept of them. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Http2ServerRequest } from 'node:http2';
import { type ClientAddress, identifyClient, readClientAddress } from '@muster/counting';
import { fieldsOf, isFunction } from '../hooks/guards.js';
import { privateSlot } from '../hooks/private-slot.js';
import { peerOf } from '../observe/hosts.js';
import { ForwardedAddresses } from './forwarded-addresses.js';

/** Other schemes are not read, because many of them sign each request anew, as AWS, Digest and Hawk do. */
const TOKEN_SCHEME = /^(?:bearer|token|jwt|dpop) /i;
const BASIC_SCHEME = /^basic /i;
/** Matches at the `=` after the name of a cookie that holds a session. Libraries split a long one into `.0`, `.1`. */
const SESSION_NAME_END = /(?<=(?:sid|sess|session|sess(?:ion)?[_-]?id|token|jwt|auth)(?:\.0)?)=[^;]/iy;
/** Cookies against CSRF and those of analytics have similar names, but may change with each request. */
const NO_SESSION = /[cx]srf|^ ?(?:_(?!_(?:host-|secure-|session))|ai_|sbjs_|rl_|analytics|aws-waf)/i;
const COOKIES_MAX = 64;
/** Only this much of a header is parsed or decoded, so that a huge header costs no more than a usual one. */
const PARSED_LENGTH_MAX = 256;

/** Caches the peer of each connection, because asking for it is a system call. */
const peers = privateSlot<{ readonly address: ClientAddress | undefined }>();
const forwardedToProcess = new ForwardedAddresses();

/** Call it before the application sees the request, because middleware may remove credentials. */
export const findClient = (request: IncomingMessage, forwarded = forwardedToProcess): number | undefined =>
  identifySender(
    request.headers,
    forwarded.find(request.headers, () => findPeer(request)),
  );

/** Reads the metadata of a gRPC call. Its peer is not read, because asking grpc-js for it changes the socket. */
export function findGrpcClient(metadata: unknown): number | undefined {
  const { internalRepr } = fieldsOf(metadata);
  if (!(internalRepr instanceof Map)) return undefined;
  const headers = (metadata as { getMap(): IncomingHttpHeaders }).getMap();
  return identifySender(
    headers,
    forwardedToProcess.find(headers, () => undefined),
  );
}

/** Reads the handshake of the Socket.IO socket among a handler's arguments. A handler need not take its socket. */
export function findSocketClient(args: readonly unknown[]): number | undefined {
  const socket = args.find((given) => isFunction(fieldsOf(given).emit));
  const { headers, address } = fieldsOf(fieldsOf(socket).handshake) as {
    headers?: IncomingHttpHeaders;
    address?: string;
  };
  return (
    headers &&
    identifySender(
      headers,
      forwardedToProcess.find(headers, () => readClientAddress(address ?? '')),
    )
  );
}

function identifySender(headers: IncomingHttpHeaders, address: ClientAddress | undefined): number | undefined {
  const authorization = asText(headers.authorization);
  const user = findSession(asText(headers.cookie)) ?? findToken(authorization);
  return identifyClient({
    user,
    application: user ? undefined : asText(headers['x-api-key'] ?? headers['api-key']) || findAccount(authorization),
    address,
  });
}

function findSession(cookies: string): string | undefined {
  for (let start = 0, count = 0; count < COOKIES_MAX; count++) {
    const equals = cookies.indexOf('=', start);
    if (equals < 0) break;
    const semicolon = cookies.indexOf(';', equals);
    const end = semicolon < 0 ? cookies.length : semicolon;
    SESSION_NAME_END.lastIndex = equals;
    if (SESSION_NAME_END.test(cookies) && !NO_SESSION.test(cookies.slice(start, equals).slice(0, PARSED_LENGTH_MAX)))
      return findSignature(cookies, cookies.slice(start, equals).trim()) ?? cookies.slice(equals + 1, end);
    start = end + 1;
  }
  return undefined;
}

/** A cookie that holds the session's data may end alike for all users. Its signature is then a cookie of its own. */
function findSignature(cookies: string, name: string): string | undefined {
  const before = `${name}.sig=`;
  const start = cookies.indexOf(before);
  if (start < 0) return undefined;
  const end = cookies.indexOf(';', start);
  return cookies.slice(start + before.length, end < 0 ? undefined : end) || undefined;
}

/** A value without a scheme is a token too, unless it has the form `id:signature`. */
function findToken(authorization: string): string | undefined {
  const isToken = authorization.includes(' ') ? TOKEN_SCHEME.test(authorization) : !authorization.includes(':');
  return isToken ? authorization : undefined;
}

/** The password is left out, because even a few bits of its hash would help to guess it. */
function findAccount(authorization: string): string | undefined {
  if (!BASIC_SCHEME.test(authorization)) return undefined;
  return Buffer.from(authorization.slice('basic '.length, PARSED_LENGTH_MAX), 'base64').toString().split(':', 1)[0];
}

function findPeer(request: IncomingMessage): ClientAddress | undefined {
  const { stream } = request as Partial<Pick<Http2ServerRequest, 'stream'>>;
  // A request of HTTP/2 has its own proxy for the socket, so the session stands for the connection.
  const session = request.httpVersionMajor === 2 ? stream?.session : undefined;
  const connection = session ?? request.socket;
  const known = peers.get(connection);
  if (known !== undefined) return known.address;
  return peers.set(connection, { address: readClientAddress(peerOf(session?.socket ?? connection) ?? '') }).address;
}

const asText = (header: unknown): string => (typeof header === 'string' ? header : '');
