/**
 * Tolerates an unrequested `100 Continue`, which some servers send for every upload. A client may ignore it (RFC 9110,
 * 15.2.1), but the client library closes the connection.
 *
 * Inspects only the start of a response, so no byte of a body is changed.
 */
import type { Socket } from 'node:net';
import type { buildConnector } from 'undici';
import { keepEarlyAnswer } from './early-answer.js';

const CONTINUE = /^HTTP\/1\.[01] 100[ \r]/;
const CONTINUE_BEGINS = 'HTTP/1.1 100 ';
/** Where the status begins. */
const CLASS_AT = 'HTTP/1.1 '.length;
const END_OF_HEAD = '\r\n\r\n';
/** A longer `100 Continue` response is left to undici. */
const HEAD_BYTES_MAX = 16_384;

/** Wraps `connect` so that its sockets skip `100 Continue`, and keep an answer that comes during an upload. */
export function toleratingContinue(connect: buildConnector.connector): buildConnector.connector {
  return (to, callback) =>
    connect(to, (...[error, socket]) => {
      if (error !== null) return callback(error, null);
      passOverContinue(socket);
      keepEarlyAnswer(socket);
      return callback(null, socket);
    });
}

function passOverContinue(socket: Socket): void {
  const { read, write } = socket as unknown as {
    readonly read: (size?: number) => Buffer | null;
    readonly write: (chunk: unknown, encoding?: unknown, done?: unknown) => boolean;
  };
  let isHeadDue = false;
  let held: Buffer = Buffer.alloc(0);
  socket.write = (chunk: unknown, encoding?: unknown, done?: unknown): boolean => {
    if (typeof chunk === 'string' && isRequestHead(chunk)) isHeadDue = true;
    return write.call(socket, chunk, encoding, done);
  };
  socket.read = (size?: number): Buffer | null => {
    if (!isHeadDue) return read.call(socket, size);
    for (let chunk = read.call(socket, size); chunk !== null; chunk = read.call(socket, size)) {
      if (held.length === 0 && isFinalHead(chunk)) {
        isHeadDue = false;
        return chunk;
      }
      const rest = afterContinue(held.length === 0 ? chunk : Buffer.concat([held, chunk]));
      isHeadDue = rest.isUndecided;
      held = isHeadDue ? rest.bytes : Buffer.alloc(0);
      if (!isHeadDue) return rest.bytes;
    }
    return null;
  };
}

/** undici writes two kinds of strings: request heads, which begin with a capital, and lower-case chunk sizes. */
const isRequestHead = (text: string): boolean => {
  const first = text.charCodeAt(0);
  return first >= 0x41 && first <= 0x5a;
};

/** Fast path: one byte shows that the status is 2xx to 5xx. */
const isFinalHead = (bytes: Buffer): boolean => {
  const digit = bytes[CLASS_AT];
  return digit !== undefined && digit >= 0x32 && digit <= 0x35;
};

/** Strips leading `100 Continue` responses. Undecided while the remainder may be part of another. */
function afterContinue(bytes: Buffer): { readonly bytes: Buffer; readonly isUndecided: boolean } {
  const begin = bytes.toString('latin1', 0, CONTINUE_BEGINS.length);
  if (begin.length < CONTINUE_BEGINS.length)
    return { bytes, isUndecided: CONTINUE_BEGINS.startsWith(begin.replace('/1.0', '/1.1')) };
  if (!CONTINUE.test(begin)) return { bytes, isUndecided: false };
  const end = bytes.indexOf(END_OF_HEAD);
  if (end === -1) return { bytes, isUndecided: bytes.length <= HEAD_BYTES_MAX };
  return afterContinue(bytes.subarray(end + END_OF_HEAD.length));
}
