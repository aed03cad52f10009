/** GraphQL answers a failure with status 200, errors and no data. The body is read in this process, and not kept. */
import type { ServerResponse } from 'node:http';
import { jsonIn, pathOf } from '@muster/base';
import { before, fieldsOf } from '../hooks/guards.js';
import type { Failure } from '../vitals/result-window.js';

const GRAPHQL_PATH = /^[^?]*\/(?:graphql|gql|query)\/?(?:\?|$)/i;
/** An answer without data is short. */
const BYTES_MAX = 16_384;
const SERVER_FAULT = /INTERNAL|UNAVAILABLE|TIMEOUT|DOWNSTREAM|SUBREQUEST/;

/** Apollo's own server answers at the root. */
export const mayBeGraphql = (method: string | undefined, url: string): boolean =>
  (method === 'POST' && pathOf(url) === '/') || GRAPHQL_PATH.test(url);

/** Calls `take` if the answer is such a failure. Servers write a short answer in one piece. */
export function observeGraphql(response: ServerResponse, take: (failure: Failure) => void): void {
  const read = (_: unknown, [piece]: unknown[]): void => {
    if ((typeof piece !== 'string' && !ArrayBuffer.isView(piece)) || Buffer.byteLength(piece as string) > BYTES_MAX)
      return;
    const text = typeof piece === 'string' ? piece : Buffer.from(piece as Uint8Array).toString();
    const failure = text.includes('"errors"') ? failureIn(jsonIn(text)) : undefined;
    if (failure !== undefined) take(failure);
  };
  before(response, 'write', read);
  before(response, 'end', read);
}

function failureIn(answer: unknown): Failure | undefined {
  const { errors, data } = fieldsOf(answer);
  const hasData = Object.entries(fieldsOf(data)).some(([name, value]) => value !== null && name !== '__typename');
  if (!Array.isArray(errors) || hasData) return undefined;
  const fault: unknown = errors.find(isServerFault);
  if (fault === undefined) return undefined;
  return { code: 'graphql', error: { name: 'GraphQLError', message: fieldsOf(fault).message } };
}

/** Without a code, a path shows that a resolver has failed, and not the validation. NestJS adds an HTTP status. */
function isServerFault(error: unknown): boolean {
  const { path, locations, extensions } = fieldsOf(error);
  const { code, status, originalError } = fieldsOf(extensions);
  if (Number(status ?? fieldsOf(originalError).statusCode) < 500) return false;
  return typeof code === 'string' ? SERVER_FAULT.test(code) : Array.isArray(path) && Array.isArray(locations);
}
