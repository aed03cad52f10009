/** The answers with which a front refuses a request before any handler sees it. */
import type { ServerResponse } from 'node:http';
import type { ErrorBody } from '@muster/contracts';
import type { AppError } from './app-error.js';
import { errorResponse } from './error-response.js';
import { refuseGrpc } from './http2/grpc-refusal.js';
import { json } from './self-answers.js';

export function sendError(response: ServerResponse, body: ErrorBody): void {
  if (!refuseGrpc(response, body)) json(response, body.statusCode, body);
}

export const refusePlain = (response: ServerResponse): void =>
  sendError(response, {
    statusCode: 400,
    code: 'HTTPS_NEEDED',
    message: 'this port speaks HTTPS, and plain HTTP came: write https:// in the address',
  });

export const refuseForeign = (response: ServerResponse, reason: string): void =>
  sendError(response, { statusCode: 403, code: 'FOREIGN_PAGE', message: `nothing was done: ${reason}` });

/** Agents read no body, so the status text gives the reason. */
export function refuseLane(response: ServerResponse, refusal: AppError): void {
  response.statusMessage = 'Local Only';
  sendError(response, errorResponse(refusal).body);
}

/** The status text is for agents too. */
export function refuseUncertified(response: ServerResponse, message: string): void {
  response.statusMessage = 'Certificate Required';
  sendError(response, { statusCode: 403, code: 'CERTIFICATE_REQUIRED', message });
}
