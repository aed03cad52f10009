/**
 * Keeps the raw bodies of two routes, each with its own size limit. The signature of `POST /raft/join` covers the raw
 * text. The body of `POST /raft/restore` may be very large, and is forwarded to the leader unchanged.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { Readable } from 'node:stream';
import { countJson } from '@muster/service-host';
import type { INestApplication } from '@nestjs/common';

/** Longest request to join. Bytes. */
export const JOIN_BYTES_MAX = 16 * 1024;
/** Allowance for the rest of a restore request, besides the state. Bytes. */
const AROUND_STATE_BYTES = 64 * 1024;
/** An oversized body is drained up to this multiple of the limit: some clients read the answer only after sending. */
const DRAIN_FACTOR_MAX = 4;
/** A valid state has more bytes than this per JSON value. */
const VALUE_BYTES_MIN = 12;

export const restoreBytesOf = (stateBytesMax: number): number => stateBytesMax + AROUND_STATE_BYTES;

export interface RawBodies {
  /** Longest state that is restored. Bytes. */
  readonly stateBytesMax: number;
  /** Throws unless the caller may restore, so that unauthorised bodies are never buffered. */
  readonly mayRestore: (headers: IncomingHttpHeaders) => void;
}

interface Request {
  readonly headers: IncomingHttpHeaders;
  rawText?: string;
}
type Keep = (request: Request, reply: unknown, payload: Stream) => Promise<AsyncIterable<Buffer>>;
/** The part of Fastify that is used here. */
interface Parsers {
  addHook(
    name: 'onRoute',
    hook: (route: { readonly url: string; readonly method: string | string[]; preParsing?: unknown }) => void,
  ): unknown;
}
interface Stream extends AsyncIterable<Buffer> {
  readonly receivedEncodedLength?: number;
}

/** To be called before the routes are made. */
export function keepRawBodies(app: INestApplication, { stateBytesMax, mayRestore }: RawBodies): void {
  const server = app.getHttpAdapter().getInstance() as unknown as Parsers;
  const restoreBytesMax = restoreBytesOf(stateBytesMax);
  const keepJoin: Keep = async (request, _, payload) => {
    const { body, bytes } = await collected(
      payload,
      JOIN_BYTES_MAX,
      `the body has more than ${JOIN_BYTES_MAX} bytes, which no request to join has`,
    );
    request.rawText = body.toString('utf8');
    return replayOf(body, bytes);
  };
  const keepRestore: Keep = async (request, _, payload) => {
    mayRestore(request.headers);
    const { body, bytes } = await collected(
      payload,
      restoreBytesMax,
      `the body has more than ${restoreBytesMax} bytes, and a state of at most ${stateBytesMax} is restored: raise coordinator.stateBytesMax at all coordinators, and restart them`,
    );
    try {
      countJson(body, Math.ceil(restoreBytesMax / VALUE_BYTES_MIN));
      // Unlike `toString`, the decoder drops a byte order mark.
      request.rawText = new TextDecoder().decode(body);
    } finally {
      free(body);
    }
    // Only the coordinator that restores the state parses it.
    return replayOf(Buffer.from('{}'), bytes);
  };
  server.addHook('onRoute', (route) => {
    if (route.url === '/raft/join') route.preParsing = keepJoin;
    if (route.url === '/raft/restore') route.preParsing = keepRestore;
  });
}

async function collected(
  payload: Stream,
  bytesMax: number,
  tooLong: string,
): Promise<{ readonly body: Buffer; readonly bytes: number }> {
  // Pages that are never written take no memory, and the chunks need not be kept for a second copy.
  const body = Buffer.allocUnsafeSlow(bytesMax);
  let bytes = 0;
  for await (const chunk of payload) {
    if (bytes < bytesMax) chunk.copy(body, bytes);
    bytes += chunk.length;
    if (bytes > DRAIN_FACTOR_MAX * bytesMax) break;
  }
  if (bytes <= bytesMax) return { body: body.subarray(0, bytes), bytes };
  free(body);
  throw Object.assign(new Error(tooLong), { statusCode: 413 });
}

/** Frees the memory at once. Left to the garbage collector, several bodies of the largest size pile up. */
const free = (body: Buffer): void => void (body.buffer as ArrayBuffer).transfer(0);

function replayOf(body: Buffer, receivedEncodedLength: number): AsyncIterable<Buffer> {
  return Object.assign(Readable.from([body]), { receivedEncodedLength });
}
