/** Reads from the answer to a gRPC call whether OTLP allows the export to be repeated, and when. */
import type { IncomingHttpHeaders } from 'node:http2';
import { messagesAt, numberAt } from './protobuf-fields.js';
import type { Attempt } from './sender.js';

const OK = '0';
const RESOURCE_EXHAUSTED = '8';
/** These are CANCELLED, DEADLINE_EXCEEDED, ABORTED, OUT_OF_RANGE, UNAVAILABLE and DATA_LOSS. */
const REPEATABLE = new Set(['1', '4', '10', '11', '14', '15']);
/** gRPC reads these statuses of a proxy, which sends no gRPC status, as UNAVAILABLE. */
const UNAVAILABLE_BY_HTTP = new Set([429, 502, 503, 504]);

/** `answer` holds both the headers and the trailers. */
export function attemptOf(answer: IncomingHttpHeaders): Attempt {
  const status = answer['grpc-status'];
  if (status === undefined) {
    const httpStatus = Number(answer[':status']);
    const wasCutOff = Number.isNaN(httpStatus) || httpStatus === 200;
    if (wasCutOff) return { outcome: 'repeat', reason: 'the call ended without a gRPC status' };
    return { outcome: UNAVAILABLE_BY_HTTP.has(httpStatus) ? 'repeat' : 'refused', reason: `HTTP status ${httpStatus}` };
  }
  if (status === OK) return { outcome: 'taken' };
  const code = /^\d{1,2}$/.test(String(status)) ? String(status) : 'unknown';
  const reason = `gRPC status ${code}`;
  const afterMs = retryDelayMsIn(String(answer['grpc-status-details-bin'] ?? ''));
  // Without a delay, RESOURCE_EXHAUSTED may mean that the message is too large, which no repetition mends.
  const mayRepeat = REPEATABLE.has(code) || (code === RESOURCE_EXHAUSTED && afterMs !== undefined);
  return mayRepeat ? { outcome: 'repeat', reason, afterMs } : { outcome: 'refused', reason };
}

/** Finds a `google.rpc.RetryInfo` among the details of a `google.rpc.Status`. Malformed details count as none. */
function retryDelayMsIn(base64: string): number | undefined {
  try {
    const details = messagesAt(Buffer.from(base64, 'base64'), 3);
    const retryInfo = details.find((any) => messagesAt(any, 1).some((type) => isRetryInfo(type)));
    if (retryInfo === undefined) return undefined;
    const [delay] = messagesAt(retryInfo, 2).flatMap((info) => messagesAt(info, 1));
    return delay === undefined ? 0 : numberAt(delay, 1) * 1000 + numberAt(delay, 2) / 1e6;
  } catch {
    return undefined;
  }
}

const isRetryInfo = (type: Uint8Array): boolean => Buffer.from(type).toString().endsWith('/google.rpc.RetryInfo');
