/** Headers of a request as they go out. Pure. */
import type { OutgoingHttpHeaders } from 'node:http';
import type { Body } from './body.js';

/** Hop-by-hop headers and headers derived from the body: the transport sets them. */
const OWN = [
  'connection',
  'keep-alive',
  'proxy-connection',
  'te',
  'transfer-encoding',
  'upgrade',
  'expect',
  'content-length',
];

/** Throws with the name of a header that HTTP cannot carry. */
export function headersOf(given: RequestInit['headers'], body: Body | null): OutgoingHttpHeaders {
  const headers = readable(given);
  const length = body?.bytes?.byteLength ?? headers.get('content-length');
  for (const name of OWN) headers.delete(name);
  // Node frames a body by itself only for some methods: without this, that of a DELETE is lost.
  if (body !== null && length !== null) headers.set('content-length', String(length));
  else if (body !== null) headers.set('transfer-encoding', 'chunked');
  if (body !== null && body.contentType !== null && !headers.has('content-type'))
    headers.set('content-type', body.contentType);
  return Object.fromEntries(headers);
}

function readable(given: RequestInit['headers']): Headers {
  try {
    return new Headers(given);
  } catch (error) {
    throw new TypeError(
      `a header cannot be sent: names are words, and values one line of Latin-1; write others with encodeURIComponent (${(error as Error).message.replaceAll(/\s+/g, ' ')})`,
      { cause: error },
    );
  }
}
