/** Answers HTTP parser errors, which never become requests, in the standard error format. */
import type { ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { errorResponse } from './error-response.js';

const REASONS: Readonly<Record<string, readonly [statusCode: number, reason: string]>> = {
  HPE_INVALID_URL: [
    400,
    'the address holds characters that must be percent-encoded, such as %C3%BC for ü; curl does it with -G --data-urlencode',
  ],
  HPE_HEADER_OVERFLOW: [431, 'the URL and headers exceed the limit of 16 KB'],
  HPE_CHUNK_EXTENSIONS_OVERFLOW: [413, 'the chunk extensions are too large'],
  ERR_HTTP_REQUEST_TIMEOUT: [408, 'the request did not arrive whole in time'],
};

/** TLS handshake failures: no response can be sent. */
const OF_TLS = /^(ERR_SSL|ERR_TLS|EPROTO)/;

const unlimited = new WeakSet<ServerResponse>();

/** Lets the request take longer than the server's limit for a whole request. The caller must set a deadline of its own. */
export const liftRequestTimeout = (response: ServerResponse): void => void unlimited.add(response);

/** Whether the caller closed or stalled within its request. Thousands do so at once when a proxy or a network fails. */
export const isUnfinished = (error: Error): boolean =>
  'code' in error && (error.code === 'HPE_INVALID_EOF_STATE' || error.code === 'ERR_HTTP_REQUEST_TIMEOUT');

/** `answering` is the connection's current response; if it has started, the socket is only destroyed. */
export function answerClientError(error: Error, socket: Duplex, answering: ServerResponse | undefined): void {
  const code = 'code' in error ? String(error.code) : '';
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT' && answering !== undefined && unlimited.has(answering)) return;
  if (code !== 'ECONNRESET' && !OF_TLS.test(code) && socket.writable && answering?.headersSent !== true) {
    const [statusCode, reason] = REASONS[code] ?? [400, `this is not an HTTP request (${error.message})`];
    const body = JSON.stringify(errorResponse(Object.assign(new Error(reason), { statusCode })).body);
    socket.write(
      [
        `HTTP/1.1 ${statusCode} `,
        'Content-Type: application/json; charset=utf-8',
        `Content-Length: ${Buffer.byteLength(body)}`,
        'Connection: close',
        '',
        body,
      ].join('\r\n'),
    );
  }
  socket.destroy();
}
