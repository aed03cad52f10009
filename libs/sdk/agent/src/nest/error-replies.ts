/** Tells whether the error of a message handler is a deliberate refusal, like a 4xx, or a failure. */
import { errorClassOf } from '@muster/base';
import { GRPC_FAULTS } from '@muster/counting';
import { fieldsOf } from '../hooks/guards.js';
import { isFault, type Refusal, refusalWith } from '../observe/faults.js';
import type { Work } from '../observe/work.js';

/** The usual interceptor for time limits throws this status, although the handler is at fault and not its caller. */
const REQUEST_TIMEOUT = 408;

/**
 * Returns the refusal in an error, or undefined if the error is a failure. An `RpcException` or `WsException` is
 * a refusal, unless it carries the status of a fault, a bug, or the error of a failed call. Any other error is a
 * failure, except an `HttpException` below 500.
 */
export function refusalIn(error: unknown, work: Work | undefined): Refusal | undefined {
  const { getStatus, getError } = fieldsOf(error);
  if (typeof getStatus === 'function') {
    const given: unknown = getStatus.call(error);
    return given === REQUEST_TIMEOUT ? undefined : refusalWith(given, error);
  }
  if (typeof getError !== 'function') return undefined;
  const reply: unknown = getError.call(error);
  const { status, statusCode = status, code } = fieldsOf(reply);
  if (reply === error || GRPC_FAULTS.has(code)) return undefined;
  if (!(reply instanceof Error)) return refusalWith(statusCode, error);
  if ('getStatus' in reply || 'getError' in reply) return refusalIn(reply, work);
  // A `KafkaRetriableException` is a failure, because the handler asks for the record again and has not answered.
  const isRetried = errorClassOf(error) === 'KafkaRetriableException';
  return isRetried || isFault(reply, work) ? undefined : refusalWith(statusCode, reply);
}
