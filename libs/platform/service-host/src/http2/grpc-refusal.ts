/** Gives an error of this service to a gRPC caller as a status, because such a caller reads no JSON. */
import type { ErrorBody } from '@muster/contracts';
import { StreamResponse } from './stream-response.js';

const INTERNAL = 13;
/** The gRPC status with the meaning of each HTTP status. */
const GRPC_STATUSES: Readonly<Record<number, number>> = {
  400: 3, // INVALID_ARGUMENT
  401: 16, // UNAUTHENTICATED
  403: 7, // PERMISSION_DENIED
  404: 12, // UNIMPLEMENTED
  405: 12,
  413: 8, // RESOURCE_EXHAUSTED
  429: 8,
  431: 8,
  502: 14, // UNAVAILABLE
  503: 14,
  504: 4, // DEADLINE_EXCEEDED
};
/** gRPC wants `%` and everything outside printable ASCII percent-encoded. */
const TO_ENCODE = /[^ -$&-~]+/g;

/** Returns false, and sends nothing, if the request is no gRPC call. A call whose answer has begun gets trailers. */
export function refuseGrpc(response: object, { statusCode, code, message }: ErrorBody): boolean {
  if (!(response instanceof StreamResponse) || !response.req.isGrpc) return false;
  const status = {
    'grpc-status': String(GRPC_STATUSES[statusCode] ?? INTERNAL),
    'grpc-message': message.toWellFormed().replace(TO_ENCODE, encodeURIComponent),
    'x-muster-code': code,
  };
  if (!response.headersSent) response.endWithHead(200, { 'content-type': 'application/grpc', ...status });
  else if (!response.writableFinished) {
    response.addTrailers(status);
    response.end();
  }
  return true;
}
