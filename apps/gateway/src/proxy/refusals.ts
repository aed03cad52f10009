/** The gateway's error responses, for when there is no member's response to forward. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ErrorBody, ShedReason } from '@muster/contracts';
import { formatRule } from '@muster/routing';
import { refuseGrpc } from '@muster/service-host';
import type { Route } from '../routes/route.js';
import { EXPOSE_TAG } from './exposure.js';
import type { Shortage } from './gate.js';
import { RESPONSE_HEADERS_MAX } from './pools.js';
import type { WhyClosed } from './service-routers.js';

/** How long the rest of a body that is too large is read, so that the client sees why it is refused. Milliseconds. */
const REST_MS = 2000;

/** For a request that was sent to the last member tried but got no response. */
export function unanswered({ fault, isTimeout }: { readonly fault: string; readonly isTimeout: boolean }): ErrorBody {
  const warning = ' It may have acted on the request: repeat it only if that does no harm.';
  if (isTimeout)
    return {
      statusCode: 504,
      code: 'MEMBER_TIMEOUT',
      message: `the member did not answer in time (${fault}).${warning}`,
    };
  return {
    statusCode: 502,
    code: 'MEMBER_FAILED',
    message: fault.includes('UND_ERR_HEADERS_OVERFLOW')
      ? `the headers of the member's answer exceed the limit of ${RESPONSE_HEADERS_MAX} bytes (${fault}).${warning}`
      : `the member gave no answer (${fault}).${warning}`,
  };
}

export function nobody(route: Route, triedCount: number, lastFault: string): ErrorBody {
  const { service } = route;
  const tagged = formatRule(route) === '' ? '' : ` with ${formatRule(route)}`;
  const what =
    triedCount === 0
      ? `no member of the service '${service}'${tagged} can take requests`
      : `none of the ${triedCount} members of the service '${service}' that were tried could be reached (${lastFault})`;
  return {
    statusCode: 503,
    code: 'NO_MEMBER',
    message: `${what}: try again in a second, GET /cluster/status tells who is there`,
  };
}

/** Only for authenticated callers, because it reveals which services exist. */
export function closedService(service: string, why: WhyClosed): ErrorBody {
  const untagged = (token: string): string =>
    `no member opens the service '${service}' here: give its members the tag ${EXPOSE_TAG}=true${token}, or write a route to it into gateway.routesFile`;
  const messages: Record<WhyClosed, string> = {
    'no-member': `no member of a service '${service}' with an HTTP address is known here: its agent needs the option httpUrl, and one that was just started joins within seconds; GET /cluster/status lists the members`,
    excluded: `Muster excludes all members of the service '${service}' that have an HTTP address: GET /cluster/status says why, in their field excluded`,
    'no-tag': untagged(''),
    'no-tag-or-token': untagged(' and a token for their agent'),
  };
  return { statusCode: 404, code: 'SERVICE_CLOSED', message: messages[why] };
}

/** Reveals nothing about routes, because the caller is not authorised yet. */
export const NO_GRPC_ROUTE: ErrorBody = {
  statusCode: 404,
  code: 'NO_ROUTE',
  message:
    'no route of this gateway takes this gRPC call: write one with the prefix /PACKAGE.SERVICE and "grpc: true" into gateway.routesFile',
};

export const ONLY_GRPC: ErrorBody = {
  statusCode: 415,
  code: 'GRPC_ONLY',
  message: 'this route takes only gRPC calls, over HTTP/2',
};

export const bodyTooLarge = (bytesMax: number): ErrorBody => ({
  statusCode: 413,
  code: 'BODY_TOO_LARGE',
  message: `the body is larger than the ${bytesMax} bytes that this route takes: send it in parts, or raise bodyBytesMax of the route`,
});

const MORE_GATEWAYS = 'or run more gateways';
const SHORTAGES: Readonly<Record<ShedReason, (service: string, limit?: number) => string>> = {
  memory: () => `the gateway's memory has no room for another request: give it more, ${MORE_GATEWAYS}`,
  'open-files': () =>
    `the gateway has no open file left for another request: raise its limit (ulimit -Hn), ${MORE_GATEWAYS}`,
  ports: (service) =>
    `the gateway has no local port left for a connection to '${service}': widen net.ipv4.ip_local_port_range, ${MORE_GATEWAYS}`,
  cpu: () => `the gateway gets more requests than it can pass on: raise gateway.threads, ${MORE_GATEWAYS}`,
  'inflight-max': (service, limit) =>
    `'${service}' holds its share of the ${limit} requests that the gateway takes at once: try again in a second, or raise gateway.inflightMax`,
  'streams-max': (service) =>
    `the gateway has no room for another stream of '${service}': close some, or raise gateway.streamsMax`,
  'upgrades-max': (_, limit) =>
    `the limit of ${limit} WebSockets and other upgraded connections is reached: close some, or raise gateway.upgradesMax`,
  'connections-per-member': (service) =>
    `no connection to a member of '${service}' became free within gateway.queueTimeoutMs: try again in a second, or raise gateway.connectionsPerMember`,
  internal: () => 'the gateway failed; its log has the reason',
  'service-hung': (service) =>
    `'${service}' answers hardly any of the requests that it has, so the gateway passes on no more: try again later`,
  'service-overloaded': (service) =>
    `'${service}' gets more such requests than it can answer in time, so the gateway refuses the excess: try again in a second`,
};

/** For a request that the gateway fails itself. */
export function shed(service: string, { reason, limit }: Shortage): ErrorBody {
  const message = SHORTAGES[reason](service, limit);
  if (reason === 'internal') return { statusCode: 500, code: 'INTERNAL', message };
  if (reason === 'upgrades-max') return { statusCode: 503, code: 'UPGRADES_EXHAUSTED', message };
  return { statusCode: 503, code: 'GATEWAY_OVERLOADED', message };
}

export const ENDING: ErrorBody = {
  statusCode: 503,
  code: 'GATEWAY_ENDING',
  message: 'this gateway is shutting down: use another one',
};

export function refuse(response: ServerResponse, body: ErrorBody): void {
  if (write(response, body)) response.end();
}

/**
 * Refuses while the client is still sending. Closing a connection with unread bytes would lose the response, so the
 * body is drained briefly first.
 */
export function refuseRest(request: IncomingMessage, response: ServerResponse, body: ErrorBody): void {
  if (!response.headersSent) response.setHeader('Connection', 'close');
  if (!write(response, body)) return;
  const end = (): void => {
    clearTimeout(timer);
    response.end();
  };
  const timer = setTimeout(end, REST_MS);
  request.once('end', end).once('close', end).resume();
}

/** False when the response is already over: it was too late for an answer, or a gRPC call has got its status. */
function write(response: ServerResponse, body: ErrorBody): boolean {
  if (refuseGrpc(response, body)) return false;
  if (response.destroyed || response.headersSent) {
    response.destroy();
    return false;
  }
  const text = JSON.stringify(body);
  response.writeHead(body.statusCode, {
    ...(body.statusCode === 503 ? { 'Retry-After': '1' } : {}),
    ...(body.statusCode === 401 ? { 'WWW-Authenticate': 'Bearer' } : {}),
    'Content-Type': 'application/json; charset=utf-8',
    'Content-Length': Buffer.byteLength(text),
    'Cache-Control': 'no-store',
  });
  response.write(text);
  return true;
}
