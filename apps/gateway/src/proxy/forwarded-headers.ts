/** Gathers what the headers for a member say about the caller, for both transports. */
import type { TLSSocket } from 'node:tls';
import { type Span, unmappedIp } from '@muster/base';
import type { AttemptInput } from './attempt-types.js';
import { requestHeaders } from './headers.js';
import { tracedHeaders } from './trace-attempt.js';

/** `prefix` is the beginning of the path that the member does not get. */
export function forwardedHeaders({ context, httpUrl }: AttemptInput, span: Span | null, prefix: string): string[] {
  const { request, route, caller } = context;
  return requestHeaders(tracedHeaders(context, span), {
    address: unmappedIp(request.socket.remoteAddress) ?? 'unknown',
    isTls: (request.socket as Partial<TLSSocket>).encrypted === true,
    httpVersion: request.httpVersion,
    prefix,
    caller,
    authorization: context.passAt?.(httpUrl),
    keepsHost: route.keepHost === true,
  });
}
